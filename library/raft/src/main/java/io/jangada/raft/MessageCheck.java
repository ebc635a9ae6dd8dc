// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks of messages that do not depend on the member's state. Pure functions. */
final class MessageCheck {
    private static final String OUT_OF_RANGE = "a term, index or read position in the message is out of range";

    /** No log reaches this number, and the sum of two such numbers does not overflow. */
    private static final long NUMBER_MAX = Long.MAX_VALUE / 4;

    private MessageCheck() {}

    /**
     * Whether {@code message} is a response that only storage may release: see
     * {@link LocalEvent.Released}.
     */
    static boolean isOwnResponse(Message message, long self) {
        return message.from() == self && (message instanceof Message.AppendResponse
                || message instanceof Message.VoteResponse
                || message instanceof Message.PreVoteResponse);
    }

    /** The flaw of {@code message} for the member {@code self}; null if it has none. */
    static @Nullable String flaw(Message message, long self) {
        if (message.from() == 0) {
            return "the message has no sender ID";
        }
        if (message.to() != self && message.to() != 0) {
            return "the message is addressed to a different member";
        }
        if (isOutOfRange(message.term())) {
            return OUT_OF_RANGE;
        }
        if (message.from() == self && !maySayToItself(message)) {
            return "the message names this member as its sender";
        }
        if (message instanceof Message.Ballot ballot && id(ballot.committed()) != null) {
            return OUT_OF_RANGE;
        }
        return body(message);
    }

    private static boolean maySayToItself(Message message) {
        return switch (message) {
            case Message.Propose _ -> true;
            case Message.AppendResponse _ -> true;
            case Message.VoteResponse _ -> true;
            case Message.PreVoteResponse _ -> true;
            case Message.ReadIndexRequest _ -> true;
            case Message.TransferLeader _ -> true;
            case Message.AppendRequest _ -> false;
            case Message.AppendReject _ -> false;
            case Message.VoteRequest _ -> false;
            case Message.PreVoteRequest _ -> false;
            case Message.InstallSnapshot _ -> false;
            case Message.Heartbeat _ -> false;
            case Message.HeartbeatResponse _ -> false;
            case Message.ReadIndexResponse _ -> false;
            case Message.TimeoutNow _ -> false;
        };
    }

    private static @Nullable String body(Message message) {
        return switch (message) {
            case Message.Propose m -> m.entries().isEmpty() ? "the proposal has no entries" : null;
            case Message.AppendRequest m -> isOutOfRange(m.commit()) ? OUT_OF_RANGE : entries(m);
            case Message.AppendResponse m -> number(m.index());
            case Message.AppendReject m -> isOutOfRange(m.index()) ? OUT_OF_RANGE : id(m.hint());
            case Message.VoteRequest m -> id(m.last());
            case Message.VoteResponse _ -> null;
            case Message.PreVoteRequest m -> id(m.last());
            case Message.PreVoteResponse _ -> null;
            case Message.InstallSnapshot m -> snapshot(m);
            case Message.Heartbeat m -> isOutOfRange(m.commit())
                    ? OUT_OF_RANGE
                    : number(m.readPosition());
            case Message.HeartbeatResponse m -> number(m.readPosition());
            case Message.ReadIndexRequest _ -> null;
            case Message.ReadIndexResponse m -> number(m.index());
            case Message.TransferLeader _ -> null;
            case Message.TimeoutNow _ -> null;
        };
    }

    private static @Nullable String id(EntryId id) {
        return isOutOfRange(id.term()) ? OUT_OF_RANGE : number(id.index());
    }

    private static @Nullable String number(long number) {
        return isOutOfRange(number) ? OUT_OF_RANGE : null;
    }

    private static boolean isOutOfRange(long number) {
        return number < 0 || number > NUMBER_MAX;
    }

    private static @Nullable String snapshot(Message.InstallSnapshot message) {
        if (message.snapshot().isEmpty()) {
            return "the snapshot is empty";
        }
        ConfState confState = message.snapshot().confState();
        return confState.voters().isEmpty()
                ? "the snapshot has no voters"
                : id(message.snapshot().id());
    }

    private static @Nullable String entries(Message.AppendRequest message) {
        String flaw = id(message.previous());
        if (flaw != null) {
            return flaw;
        }
        List<Entry> entries = message.entries();
        long term = message.previous().term();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.index() != message.previous().index() + 1 + i) {
                return "the entries do not have consecutive indexes";
            }
            if (entry.term() < term || entry.term() > message.term()) {
                return "an entry's term is below the previous entry's term, or above the message's term";
            }
            term = entry.term();
        }
        return null;
    }
}
