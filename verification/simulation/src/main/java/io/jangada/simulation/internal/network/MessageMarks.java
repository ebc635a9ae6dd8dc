// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.network;

import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.simulation.internal.kit.RarePoints;
import java.util.Optional;

/** Finds rare points in messages. Pure. */
final class MessageMarks {
    private static final int MANY = 64;

    private MessageMarks() {}

    /** Returns the kind of {@code message}; {@code NOTE} if there is none. */
    static RarePoints.Kind kind(Optional<Message> message) {
        if (message.isEmpty()) {
            return RarePoints.Kind.NOTE;
        }
        return switch (message.get()) {
            case Message.AppendRequest _ -> RarePoints.Kind.APPEND;
            case Message.AppendResponse _ -> RarePoints.Kind.APPEND_ANSWER;
            case Message.AppendReject _ -> RarePoints.Kind.REJECT;
            case Message.Heartbeat _ -> RarePoints.Kind.HEARTBEAT;
            case Message.HeartbeatResponse _ -> RarePoints.Kind.HEARTBEAT_ANSWER;
            case Message.VoteRequest _ -> RarePoints.Kind.VOTE;
            case Message.VoteResponse _ -> RarePoints.Kind.VOTE;
            case Message.PreVoteRequest _ -> RarePoints.Kind.PRE_VOTE;
            case Message.PreVoteResponse _ -> RarePoints.Kind.PRE_VOTE;
            case Message.InstallSnapshot _ -> RarePoints.Kind.SNAPSHOT;
            case Message.TransferLeader _ -> RarePoints.Kind.HAND_OVER;
            case Message.TimeoutNow _ -> RarePoints.Kind.HAND_OVER;
            case Message.Propose _ -> RarePoints.Kind.PROPOSAL;
            case Message.ReadIndexRequest _ -> RarePoints.Kind.READ;
            case Message.ReadIndexResponse _ -> RarePoints.Kind.READ;
        };
    }

    /**
     * Counts in {@code marks} the rare points that {@code message} shows as it leaves {@code by}.
     */
    static void sent(RarePoints marks, long by, Message message) {
        switch (message) {
            case Message.InstallSnapshot one when one.from() != by ->
                marks.see(RarePoints.Point.SNAPSHOT_SENT_FOR_A_LEADER);
            case Message.PreVoteResponse one -> marks.see(one.granted()
                    ? RarePoints.Point.PRE_VOTE_GRANTED
                    : RarePoints.Point.PRE_VOTE_REFUSED);
            case Message.VoteResponse one -> marks.see(
                    one.granted() ? RarePoints.Point.VOTE_GRANTED : RarePoints.Point.VOTE_REFUSED);
            case Message.VoteRequest one when one.transfer() ->
                marks.see(RarePoints.Point.VOTE_IN_A_HAND_OVER);
            case Message.AppendReject one -> marks.see(one.hint().index() > 0
                    ? RarePoints.Point.REJECT_WITH_A_HINT
                    : RarePoints.Point.REJECT_OF_AN_EMPTY_LOG);
            case Message.AppendRequest one when !one.entries().isEmpty() -> append(marks, one);
            case Message.Propose one when one.entries().getFirst().type() != EntryType.NORMAL ->
                marks.see(RarePoints.Point.CHANGE_FORWARDED);
            case Message.Heartbeat one when one.readPosition() > 0 ->
                marks.see(RarePoints.Point.READ_OF_A_QUORUM);
            default -> {
            }
        }
    }

    private static void append(RarePoints marks, Message.AppendRequest append) {
        if (append.entries().getFirst().term() < append.term()) {
            marks.see(RarePoints.Point.APPEND_OF_AN_EARLIER_TERM);
        }
        if (append.entries().size() >= MANY) {
            marks.see(RarePoints.Point.APPEND_OF_MANY);
        }
    }
}
