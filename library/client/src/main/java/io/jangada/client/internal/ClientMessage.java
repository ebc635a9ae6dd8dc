// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;

/**
 * A message between a client and a host. A client has one TCP connection to each host, for all groups, and sends each message in one of
 * the {@link Frames}. It begins with a {@link Hello}, and the host picks a version or rejects the client.
 *
 * <p>A later version may add fields at the end of each kind. Immutable.
 */
public sealed interface ClientMessage {
    /** The oldest version that clients and hosts speak: that of releases 0.4.0 to 0.7.0. Release 0.3.0 speaks version 1. */
    int VERSION_MIN = 2;
    /** The first version with {@link Operation.Wait} and {@link Cancel}. */
    int VERSION_WITH_WAITS = 3;
    /** The newest version. */
    int VERSION = 3;

    /** Writes the fields that follow the tag. */
    void write(FieldWriter out);

    /** The client's first message, with the range of versions that it speaks. */
    record Hello(int versionMin, int versionMax, long clusterId) implements ClientMessage {
        @Override
        public void write(FieldWriter out) {
            out.int32(versionMin).int32(versionMax).int64(clusterId);
        }
    }

    /** The host accepts the client, which may now send commands and queries of up to {@code messageBytesMax}. */
    record Welcome(int version, long memberId, int messageBytesMax) implements ClientMessage {
        @Override
        public void write(FieldWriter out) {
            out.int32(version).int64(memberId).int32(messageBytesMax);
        }
    }

    /** The host rejects the client, and closes the connection. */
    record Rejection(String reason) implements ClientMessage {
        @Override
        public void write(FieldWriter out) {
            out.sizedBytes(Bytes.utf8(reason));
        }
    }

    /** The host still receives a request, or works on one. A ping of the client could not show that: it would wait behind a long request. */
    record Working() implements ClientMessage {
        /** The host looks this often whether to send the message. */
        public static final long INTERVAL_MILLIS = 100;

        @Override
        public void write(FieldWriter out) {}
    }

    /**
     * One attempt of an operation.
     *
     * @param id unique on its connection
     * @param stamp the {@link Placement#stamp} of the members that the client knows; 0 for none
     */
    record Request(long id, long group, long stamp, Operation operation) implements ClientMessage {
        @Override
        public void write(FieldWriter out) {
            operation.write(out.int64(id).int64(group).int64(stamp));
        }
    }

    /** The client no longer needs the {@link Operation.Wait} of the request {@code id}. The host drops the wait, and still replies. */
    record Cancel(long id) implements ClientMessage {
        @Override
        public void write(FieldWriter out) {
            out.int64(id);
        }
    }

    /** The answer to the request with this {@code id}. Replies come in any order. */
    record Reply(long id, Placement placement, Outcome outcome) implements ClientMessage {
        static Reply read(FieldReader in) {
            long id = in.int64();
            Placement placement = Placement.read(in);
            Outcome outcome = Outcome.read(in);
            if (in.hasMore()) {
                placement = new Placement(placement.leader(), placement.stamp(), placement.hosts(),
                        in.set(Placement.HOSTS_MAX, in::int64));
            }
            return new Reply(id, placement, outcome);
        }

        @Override
        public void write(FieldWriter out) {
            placement.write(out.int64(id));
            outcome.write(out);
            if (!placement.retired().isEmpty()) {
                out.set(placement.retired(), out::int64);
            }
        }
    }
}
