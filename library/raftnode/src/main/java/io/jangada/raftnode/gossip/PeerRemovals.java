// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.peers.FormerGroups;
import io.jangada.raftnode.peers.Heartbeats;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.Row;
import io.jangada.raftnode.reads.Reads;
import io.jangada.raftnode.repair.PromiseLedger;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Groups;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Tells peers that they were removed. A member that was down during its removal does not know of it.
 *
 * <p>The group keeps no list of removed members. But a peer that has a part of the group's log was once added by a committed change. A
 * linearizable read sees that change and all later ones. If the peer is no member after the read, it was removed. Without the read, this
 * member might not yet have applied the change that adds the peer.
 *
 * <p>If the group has moved away from this host, its {@linkplain FormerGroups last members} show the removal. The group may have added the
 * peer again since, but the peer's log would then reach beyond those members. So this host speaks only if the log ends before them, the peer
 * has not lost a longer one, and it has had no leader in two rounds.
 *
 * <p>A notice may arrive after the member was added again, so a member that has applied a later change ignores it. A leader talks only to
 * current members, so a member that hears a leader ignores all notices, even earlier ones. So does a leader, unless it is the only voter.
 *
 * <p>The library accepts connections from a removed member, which may have been added again, and may be the only voter that can lead. The
 * server never adds a removed ID again, so it refuses the member, which then exits.
 *
 * <p>Belongs to the node loop.
 */
public final class PeerRemovals {
    /** The time before this member judges a stranger. If the peer leads a rival group, its heartbeats show that meanwhile. */
    private static final Duration WAIT = Duration.ofMillis(500);

    private record Orphan(long peer, long group) {}

    private final Peers peers;
    private final Groups<ReportedGroup> groups;
    private final FormerGroups former;
    private final PromiseLedger ledger;
    private final Heartbeats heartbeats;
    private final Executor nodeLoop;
    private final Groups<Reads> reads;
    private Set<Orphan> orphans = Set.of();

    public PeerRemovals(Peers peers, Groups<ReportedGroup> groups, FormerGroups former,
            PromiseLedger ledger, Heartbeats heartbeats, Groups<Reads> reads, Executor nodeLoop) {
        this.reads = reads;
        this.nodeLoop = nodeLoop;
        this.peers = peers;
        this.groups = groups;
        this.former = former;
        this.ledger = ledger;
        this.heartbeats = heartbeats;
    }

    /**
     * Checks whether {@code peer} has the log of a group from which it was removed, and tells it if so.
     *
     * @param logs by group, the peer's term and commit index
     */
    void check(long peer, Map<Long, EntryId> logs, Consumer<PeerMessage> reply) {
        if (peers.isNewerThan(peer, WAIT)) {
            return;
        }
        new TreeMap<>(logs).forEach((id, log) -> {
            ReportedGroup group = groups.get(id);
            Reads reader = reads.get(id);
            if (group != null && reader != null && !group.members().contains(peer)
                    && canJudge(group, peer, log)) {
                CompletableFuture<?> _ = reader.read(Consistency.LINEARIZABLE)
                        .thenAcceptAsync(read -> {
                            if (read instanceof ReadResult.Ready
                                    && group.status().membership().lacks(peer)) {
                                tell(peer, group.group(), reply);
                            }
                        }, nodeLoop);
            }
        });
    }

    /* Until the peer has answered, this member cannot rule out that it has itself begun anew on an emptied directory. And a removed member
     * gets no more entries. So if the peer is ahead, this member lags or has begun alone, and cannot tell who was removed. */
    private static boolean canJudge(ReportedGroup group, long peer, EntryId log) {
        return log.index() > 0 && group.fence().isOwn(log.term())
                && group.votingRight().hasAnswerOf(peer)
                && log.index() <= group.storage().lastIndex();
    }

    private void tell(long peer, Group group, Consumer<PeerMessage> reply) {
        reply.accept(new PeerMessage.Removed(group.id(), group.status().membership().index()));
        peers.maybeRefuse(peer);
    }

    /** Makes one round over the groups that have moved away. */
    void checkFormerGroups() {
        Set<Orphan> before = orphans;
        orphans = new HashSet<>();
        List<Long> connected = peers.all().stream().filter(peers::isConnected).toList();
        for (FormerGroups.LastMembers last : former.all()) {
            for (long peer : connected) {
                if (isOrphan(peer, last)) {
                    Orphan orphan = new Orphan(peer, last.group());
                    orphans.add(orphan);
                    if (before.contains(orphan)) {
                        peers.send(peer, new PeerMessage.Removed(last.group(), last.at().index()));
                    }
                }
            }
        }
    }

    private boolean isOrphan(long peer, FormerGroups.LastMembers last) {
        ReportedGroup here = groups.get(last.group());
        boolean isAway = here == null || here.status().isRemoved()
                || here.status().isStopped();
        GroupReport report = ledger.lastReport(peer, last.group());
        boolean hasOwnLog = report.loss() == null && Generations.isPastStart(report.durable());
        return isAway && hasOwnLog && last.haveRemoved(peer, report.durable())
                && heartbeats.row(peer, last.group()).state() != Row.State.FOLLOWS;
    }
}
