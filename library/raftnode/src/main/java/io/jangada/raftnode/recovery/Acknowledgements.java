// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.state.Bindings;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * Decides whose votes and acknowledgements count in a group (docs/spec/Binding.tla). A peer's last report tells which log has sent them.
 *
 * <ul>
 * <li>A log that a {@link Binding} has replaced never counts. Its successor counts only once this member has applied that binding.
 * <li>A voter does not count while it checks for lost data, or has a loss. It may have voted in a later term, and lost that vote.
 * </ul>
 *
 * <p>Thread-safe: a concurrent map.
 */
public final class Acknowledgements {
    private final Bindings bindings;
    private final LongPredicate lacksBindings;
    /** By peer, the highest term and index in its votes and acknowledgements since {@link #takePromise}. */
    private final Map<Long, EntryId> promised = new ConcurrentHashMap<>();

    /** @param lacksBindings whether a peer runs a release that cannot name its log */
    public Acknowledgements(Bindings bindings, LongPredicate lacksBindings) {
        this.bindings = bindings;
        this.lacksBindings = lacksBindings;
    }

    /**
     * Returns whether {@code message} counts, given its sender's {@code last} report. Only responses can fail to count. If the message
     * counts and is a vote or acknowledges entries, records it as a promise.
     */
    public boolean counts(Message message, GroupReport last, AppliedMembership members) {
        long peer = message.from();
        return switch (message) {
            case Message.AppendResponse answer -> follows(peer, last, members)
                    && promised(peer, new EntryId(answer.term(), answer.index()));
            case Message.HeartbeatResponse ignored -> follows(peer, last, members);
            // Without its refusals, a voter with a loss gets no entries. So a false alarm changes nothing on its disk.
            case Message.AppendReject ignored -> follows(peer, last, members);
            case Message.VoteResponse answer when answer.granted() -> isBound(peer, last, members)
                    && promised(peer, new EntryId(answer.term(), 0));
            case Message.PreVoteResponse answer when answer.granted() -> !isReplaced(peer, last);
            default -> true;
        };
    }

    /** Whether {@code peer} itself reports that it lacks no data, and its log counts. */
    public boolean isIntact(long peer, GroupReport last, AppliedMembership members) {
        return last.votes() && isBound(peer, last, members);
    }

    /* A learner's progress stays after its promotion, so it too must come from the bound log. */
    private boolean follows(long peer, GroupReport last, AppliedMembership members) {
        if (last.votes()) {
            return isBound(peer, last, members);
        }
        boolean isVoter = members.electorate().voters().contains(peer);
        if (last.loss() == null) {
            return !isVoter && isBound(peer, last, members);
        }
        return isBound(peer, last, members) || (!isVoter && bindings.of(peer).logId() == 0);
    }

    private boolean isBound(long peer, GroupReport last, AppliedMembership members) {
        Report.Loss loss = last.loss();
        return loss == null
                ? last.logId() <= members.index() && !isReplaced(peer, last)
                : bindings.of(peer).ends(loss.token(), members.index());
    }

    /** Whether the group has bound {@code peer} to a later log than the one that it reports. */
    boolean isReplaced(long peer, GroupReport last) {
        return last.logId() < bindings.of(peer).logId() && !lacksBindings.test(peer);
    }

    private boolean promised(long peer, EntryId promise) {
        promised.merge(peer, promise, Acknowledgements::later);
        return true;
    }

    /** Returns and clears the highest promise of {@code peer}; {@link EntryId#ZERO} if it made none since the last call. */
    EntryId takePromise(long peer) {
        EntryId taken = promised.remove(peer);
        return taken == null ? EntryId.ZERO : taken;
    }

    static EntryId later(EntryId one, EntryId other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
