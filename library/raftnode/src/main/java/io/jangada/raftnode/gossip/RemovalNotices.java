// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.state.Groups;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Decides for which groups a refused connection reports a removal. An application may destroy its data on such a report, so a doubtful one
 * does not count. Thread-safe: concurrent collections.
 *
 * <p>If removals are final, one refusal is proof. Otherwise it comes from a host of an earlier release. It names no group, and only says that
 * the peer has once applied a removal of this member. So the member counts as removed only when the hosts that have not refused it are too
 * few for a quorum.
 */
public final class RemovalNotices {
    private final Peers peers;
    private final Executor nodeLoop;
    private final Groups<ReportedGroup> groups;
    private final Set<Long> refusing = ConcurrentHashMap.newKeySet();

    public RemovalNotices(Peers peers, Executor nodeLoop, Groups<ReportedGroup> groups) {
        this.peers = peers;
        this.nodeLoop = nodeLoop;
        this.groups = groups;
    }

    /** Records that {@code peer} talks to this member. */
    public void heard(long peer) {
        refusing.remove(peer);
    }

    /** Handles the refusal of a connection by {@code peer}. */
    public void refusedBy(long peer) {
        refusing.add(peer);
        if (peers.areRemovalsFinal()) { // The peer need not be a known member: it may have joined after the removal.
            groups.stream().forEach(group -> group.inbox().post(new GroupEvent.RemovedBy(peer)));
        } else {
            nodeLoop.execute(() -> groups.stream().filter(group -> isShutOut(group, peer))
                    .forEach(group -> group.inbox().post(new GroupEvent.RemovalReported(peer, 0))));
        }
    }

    /*
     * If the group has committed an entry, a quorum has run it. If every quorum has a refusing member, one of those has run this group.
     * That member may only lag, unless the leader has given this member up too.
     */
    private boolean isShutOut(ReportedGroup group, long peer) {
        GroupStatus status = group.status();
        return (status.isRemoved()
                || ((status.leader() == 0 || refusing.contains(status.leader()))
                        && Generations.isPastStart(group.storage().durable())
                        && !status.isMajority(voter -> !refusing.contains(voter))))
                && group.members().contains(peer);
    }
}
