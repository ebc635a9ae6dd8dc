// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.WaitResult;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.time.Duration;

/** The work that a request asks of a group. Immutable. */
public sealed interface Operation {

    /** The application's bytes. */
    Bytes body();

    /** Writes a byte for the kind, and the fields. */
    void write(FieldWriter out);

    /** Reads the bytes of {@link #write}. */
    static Operation read(FieldReader in) {
        int kind = in.int8();
        return switch (kind) {
            case 1 -> new Open();
            case 2 -> new Call(in.int64(), in.int64(), in.int64(), in.sizedBytes(),
                    in.hasMore() ? in.int32() : 1);
            case 3 ->
                new Read(Consistency.LINEARIZABLE, in.sizedBytes(), in.hasMore() ? in.int64() : 0);
            case 4 -> new Read(
                    new Consistency.Stale(in.int64(), Duration.ofSeconds(in.int64(), in.int32())),
                    in.sizedBytes(), in.hasMore() ? in.int64() : 0);
            case 5 -> new Admin(in.sizedBytes());
            case 6 -> new Wait(in.sizedBytes(), in.int64(), in.int64());
            default -> throw new MalformedFieldException(
                    "malformed request, or one from a newer client: unknown operation type "
                            + kind);
        };
    }

    /** Opens a session. */
    record Open() implements Operation {
        @Override
        public Bytes body() {
            return Bytes.EMPTY;
        }

        @Override
        public void write(FieldWriter out) {
            out.int8(1);
        }
    }

    /** Applies the command {@code number} of a session. The client will not repeat a command below {@code firstOpen}. */
    record Call(long session, long number, long firstOpen, Bytes body,
            int version) implements Operation {
        /** A command that every version of the program knows. */
        public Call(long session, long number, long firstOpen, Bytes body) {
            this(session, number, firstOpen, body, 1);
        }

        @Override
        public void write(FieldWriter out) {
            out.int8(2).int64(session);
            out.int64(number).int64(firstOpen).sizedBytes(body);
            if (version > 1) {
                out.int32(version);
            }
        }
    }

    /** Runs a query. If it has not begun after {@code patienceNanos}, the host refuses it, and never runs it. */
    record Read(Consistency how, Bytes body, long patienceNanos) implements Operation {
        /** A query that waits as long as the group lets it. */
        public Read(Consistency how, Bytes body) {
            this(how, body, 0);
        }

        @Override
        public void write(FieldWriter out) {
            switch (how) {
                case Consistency.Linearizable _ -> out.int8(3);
                case Consistency.Stale(long minIndex, Duration lag) ->
                    out.int8(4).int64(minIndex).int64(lag.toSeconds()).int32(lag.toNanosPart());
            }
            out.sizedBytes(body);
            if (patienceNanos > 0) {
                out.int64(patienceNanos);
            }
        }
    }

    /**
     * Waits up to {@code withinNanos} for a signal of the key in {@code body}. It needs {@link ClientMessage#VERSION_WITH_WAITS}. Its
     * {@link Outcome.Done} has one byte if the key may have changed, and none otherwise.
     */
    record Wait(Bytes body, long afterIndex, long withinNanos) implements Operation {
        /** No attempt waits longer. So the client finds out if a member gets no entries, and yet believes that it has a leader. */
        public static final long NANOS_MAX = Duration.ofMinutes(1).toNanos();

        private static final Bytes CHANGED = Bytes.wrap(new byte[]{1});

        public static Outcome outcome(WaitResult result) {
            return new Outcome.Done(result.index(),
                    result instanceof WaitResult.MaybeChanged ? CHANGED : Bytes.EMPTY);
        }

        /** The inverse of {@link #outcome}. */
        public static WaitResult result(long index, Bytes value) {
            return value.isEmpty()
                    ? new WaitResult.Unchanged(index)
                    : new WaitResult.MaybeChanged(index);
        }

        @Override
        public void write(FieldWriter out) {
            out.int8(6).sizedBytes(body).int64(afterIndex).int64(withinNanos);
        }
    }

    /** Runs an encoded {@link AdminCall}. So a host can refuse the call of a later release, and keep the connection. */
    record Admin(Bytes body) implements Operation {
        @Override
        public void write(FieldWriter out) {
            out.int8(5).sizedBytes(body);
        }
    }
}
