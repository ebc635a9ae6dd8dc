// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.membership.Standing;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which acknowledgements of entries and heartbeats count in a group. Those of a voter do not count while it asks, or has lost data: it may
 * have promised a later leader not to give them. Thread-safe: concurrent maps.
 */
public final class Acknowledgements {
    private final long group;
    private final Standing standing;
    /** By peer, the highest term and index that it has promised since {@link #take}. */
    private final Map<Long, EntryId> promised = new ConcurrentHashMap<>();
    /** By peer, the token of the last loss that a change has ended. */
    private final Map<Long, Long> promotions = new ConcurrentHashMap<>();

    public Acknowledgements(long group, Standing standing) {
        this.group = group;
        this.standing = standing;
    }

    /** Whether {@code message} counts, after its sender's {@code last} report. A message that acknowledges nothing always does. */
    public boolean counts(Message message, Report last) {
        long peer = message.from();
        if (message instanceof Message.AppendResponse
                || message instanceof Message.HeartbeatResponse) {
            ConfState conf = standing.confState();
            boolean isVoter = conf.voters().contains(peer) || conf.votersOutgoing().contains(peer);
            if (isVoter && !isWhole(peer, last)) {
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

    /** Whether {@code peer} has lost nothing, or has recovered. It may not know of its recovery yet. */
    public boolean isWhole(long peer, Report last) {
        Report.Loss loss = last.losses().get(group);
        return loss == null
                ? last.votes(group)
                : Long.valueOf(loss.token()).equals(promotions.get(peer));
    }

    /** A change is about to be in force that ends the recovery of {@code peer} from the loss {@code token}. */
    void promoted(long peer, long token) {
        promotions.put(peer, token);
    }

    /** Takes what {@code peer} has promised since the last call; {@link EntryId#ZERO} if nothing. */
    EntryId take(long peer) {
        EntryId taken = promised.remove(peer);
        return taken == null ? EntryId.ZERO : taken;
    }

    static EntryId later(EntryId one, EntryId other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
