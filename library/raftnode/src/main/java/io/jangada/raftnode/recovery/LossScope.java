// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raftnode.group.Groups;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.wal.StoredGroup;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Knows which groups existed when this member lost data. Its own disk cannot tell, so it asks each peer once for its groups.
 *
 * <p>Each vote and acknowledgement goes to a member that has stored the term of a campaign. So if no other voter had such a term after the
 * loss, this member has promised nothing in that group. A peer that may have lost its own data does not answer yet.
 *
 * <p>Belongs to the node loop, except {@link #include}.
 */
public final class LossScope {
    private final Peers peers;
    private final MemberFile file;
    private final Groups<VotingGroup> groups;
    private final PromiseLedger ledger;
    private final Supplier<List<StoredGroup>> stored;
    /** By group, the latest range of terms that existed. */
    private final Map<Long, Integer> existed = new ConcurrentHashMap<>();
    private final Set<Long> answered = new HashSet<>();

    /** @param stored the groups in this host's log, in ascending order */
    public LossScope(Peers peers, MemberFile file, Groups<VotingGroup> groups, PromiseLedger ledger,
            Supplier<List<StoredGroup>> stored) {
        this.peers = peers;
        this.file = file;
        this.groups = groups;
        this.ledger = ledger;
        this.stored = stored;
    }

    /** Asks {@code peer} for its groups, if this run needs them. */
    public void maybeAsk(long peer) {
        if (file.hasSeenLoss() && !answered.contains(peer)) {
            peers.send(peer, new PeerMessage.GroupsWanted(file.saved().run(), Long.MIN_VALUE));
        }
    }

    public void receive(PeerMessage.GroupsWanted asked, Consumer<PeerMessage> reply) {
        if (groups.stream().anyMatch(group -> group.status().votes())) {
            reply.accept(new PeerMessage.StoredGroups(asked, stored.get().stream()
                    .filter(one -> one.group() >= asked.first()
                            && Generations.hasCampaigned(one.hardState().term()))
                    .limit(PeerMessage.StoredGroups.GROUPS_MAX)
                    .collect(Collectors.toMap(StoredGroup::group, one -> one.hardState().term()))));
        }
    }

    /** Takes a part of the list of {@code peer}. Only the part before has asked for it, so the last part completes the list. */
    public void receive(long peer, PeerMessage.StoredGroups list) {
        if (!list.asked().run().equals(file.saved().run()) || answered.contains(peer)) {
            return;
        }
        list.terms().forEach(this::include);
        if (list.terms().size() < PeerMessage.StoredGroups.GROUPS_MAX) {
            answered.add(peer);
        } else {
            peers.send(peer, new PeerMessage.GroupsWanted(list.asked().run(),
                    Collections.max(list.terms().keySet())));
        }
    }

    /** Records that {@code group} existed in {@code term}. */
    public void include(long group, long term) {
        existed.merge(group, Generations.range(term), Math::max);
    }

    /** Whether the group has certainly begun after the loss. False once a leader repairs this member, because that repair must end. */
    public boolean excludes(long id) {
        VotingGroup group = groups.get(id);
        if (group == null || file.saved().losses.getOrDefault(id, false)) {
            return false;
        }
        long term = group.votingRight().startTerm();
        if (Generations.hasCampaigned(term)
                || existed.getOrDefault(id, -1) >= Generations.range(term)) {
            return false;
        }
        Set<Long> others = group.members();
        others.remove(peers.memberId());
        // The configuration of a member that joins may name hosts that never had the group.
        boolean areMembers = group.status().membership().isKnown()
                ? group.fence().isOwn(term)
                : others.stream()
                        .anyMatch(peer -> ledger.lastReport(peer, id).durable().index() > 0);
        return areMembers && !others.isEmpty() && answered.containsAll(others);
    }
}
