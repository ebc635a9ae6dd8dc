// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.util.List;

/**
 * The leader's result of a forwarded {@link ChangeRequest}. Immutable.
 *
 * @param index the index of the leader's membership after the call
 */
public record ChangeAnswer(long index, ChangeResult result) {
    /** The answer of a host that does not run the group. */
    public static final ChangeAnswer NOT_HERE = new ChangeAnswer(0,
            new ChangeResult.Refused(ChangeRefusal.NOT_LEADER, 0,
                    "the group has stopped on its leader: retry when a new leader is elected"));

    private static final ChangeAnswer UNKNOWN = new ChangeAnswer(0,
            new ChangeResult.Unknown(UnknownCause.TIMED_OUT, 0));
    private static final int DONE = 1;
    private static final int REFUSED = 2;

    /** An unknown result has no bytes. A result that does not fit into a message counts as unknown. */
    public Bytes encode() {
        FieldWriter out = new FieldWriter();
        switch (result) {
            case ChangeResult.Done(ConfState now) ->
                out.int8(DONE).int64(index).list(now.voters(), out::int64)
                        .list(now.learners(), out::int64).list(now.votersOutgoing(), out::int64)
                        .list(now.learnersNext(), out::int64).flag(now.autoLeave());
            case ChangeResult.Refused(ChangeRefusal reason, long leader, String explanation) ->
                out.int8(REFUSED).sizedBytes(Bytes.utf8(reason.name())).int64(leader)
                        .sizedBytes(Bytes.utf8(explanation));
            case ChangeResult.Unknown _ -> {
            }
        }
        return out.size() <= PeerMessage.Question.BODY_BYTES_MAX ? out.toBytes() : Bytes.EMPTY;
    }

    /** Decodes the result for the member that has asked. Unreadable bytes mean that it is unknown. */
    public static ChangeAnswer decode(Bytes bytes) {
        FieldReader in = new FieldReader(bytes);
        try {
            return switch (in.int8()) {
                case DONE -> new ChangeAnswer(in.int64(),
                        new ChangeResult.Done(
                                new ConfState(ids(in), ids(in), ids(in), ids(in), in.flag())));
                case REFUSED -> refusal(in);
                default -> UNKNOWN;
            };
        } catch (IllegalArgumentException | MalformedFieldException _) {
            return UNKNOWN;
        }
    }

    /* STOPPED would tell the caller that its own member has stopped, and that a retry is useless. */
    private static ChangeAnswer refusal(FieldReader in) {
        ChangeRefusal reason = ChangeRefusal.valueOf(in.sizedBytes().toUtf8());
        return reason == ChangeRefusal.STOPPED
                ? NOT_HERE
                : new ChangeAnswer(0,
                        new ChangeResult.Refused(reason, in.int64(), in.sizedBytes().toUtf8()));
    }

    private static List<Long> ids(FieldReader in) {
        return in.list(Network.NOTE_BYTES_MAX / Long.BYTES, in::int64);
    }
}
