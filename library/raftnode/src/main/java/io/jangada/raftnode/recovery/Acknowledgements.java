// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.Report;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which acknowledgements of entries and heartbeats count in a group. A voter's acknowledgements do not count while it checks for
 * lost data, or recovers. It may have voted in a later term and lost that vote, and must not help an earlier leader. Thread-safe:
 * concurrent maps.
 */
public final class Acknowledgements {
    /** By peer, the highest term and index in its votes and acknowledgements since {@link #takePromise}. */
    private final Map<Long, EntryId> promised = new ConcurrentHashMap<>();
    /** By peer, the token of the last loss from which it has recovered. */
    private final Map<Long, Long> promotions = new ConcurrentHashMap<>();

    /**
     * Returns whether {@code message} counts, given its sender's {@code last} report. Only acknowledgements can fail to count. If the
     * message counts and is a vote or acknowledges entries, records it as a promise.
     */
    public boolean counts(Message message, GroupReport last, ConfState conf) {
        long peer = message.from();
        if (message instanceof Message.AppendResponse
                || message instanceof Message.HeartbeatResponse) {
            boolean isVoter = conf.voters().contains(peer) || conf.votersOutgoing().contains(peer);
            if (isVoter && !isIntact(peer, last)) {
                return false;
            }
        }
        if (message instanceof Message.AppendResponse answer) {
            promised.merge(peer, new EntryId(answer.term(), answer.index()),
                    Acknowledgements::later);
        } else if (message instanceof Message.VoteResponse answer && answer.granted()) {
            promised.merge(peer, new EntryId(answer.term(), 0), Acknowledgements::later);
        }
        return true;
    }

    /**
     * Whether {@code peer} has checked that it lost no data, or has recovered. This member may learn of the recovery before the peer does.
     */
    public boolean isIntact(long peer, GroupReport last) {
        Report.Loss loss = last.loss();
        return loss == null
                ? last.votes()
                : Long.valueOf(loss.token()).equals(promotions.get(peer));
    }

    /** Records that {@code peer} has recovered from the loss {@code token}. Called just before its promotion takes effect. */
    void promoted(long peer, long token) {
        promotions.put(peer, token);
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
