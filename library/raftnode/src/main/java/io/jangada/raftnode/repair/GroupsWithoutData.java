// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.state.Groups;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Stops a group that started with {@code NEW}, after 10 s in which none of its configured members has had its data. The exception names the
 * remedies. Belongs to the node loop.
 */
public final class GroupsWithoutData {
    /** How many ticks of 100 ms a leader has to show that the members in a configuration are outdated. */
    private static final int NO_DATA_TICKS = 100;

    private final MemberFile file;
    private final Groups<ReportedGroup> groups;
    private final PromiseLedger ledger;
    /** By group, for how many ticks none of its members has had data. */
    private final Map<Long, Integer> withoutDataTicks = new HashMap<>();

    public GroupsWithoutData(MemberFile file, Groups<ReportedGroup> groups, PromiseLedger ledger) {
        this.file = file;
        this.groups = groups;
        this.ledger = ledger;
    }

    /** Lets 100 ms pass. */
    public void tick() {
        Set<Long> lost = file.saved().losses.keySet();
        withoutDataTicks.keySet().retainAll(lost);
        for (long id : lost) {
            ReportedGroup group = groups.get(id);
            if (group != null) {
                failIfNobodyHasData(group);
            }
        }
    }

    /*
     * Only a leader ends a loss, and only members without one elect it. A start with NEW has no log only after a discard. Any other member
     * waits, because its group may have moved to hosts that it does not know.
     */
    private void failIfNobodyHasData(ReportedGroup group) {
        boolean isHopeless = group.group().config().start() == GroupStart.NEW
                && !group.status().isStopped() && group.status().leader() == 0
                && group.storage().lastIndex() == 0 && !group.votingRight().keepsUnusedLog()
                && group.members().stream().filter(id -> id != group.group().memberId())
                        .map(peer -> ledger.lastReport(peer, group.id()))
                        .allMatch(report -> report.loss() != null
                                && !Generations.isPastStart(report.durable()))
                && group.members().size() > 1 && !group.fence().followsRecovery();
        if (!isHopeless) {
            withoutDataTicks.remove(group.id());
        } else if (withoutDataTicks.merge(group.id(), 1, Integer::sum) >= NO_DATA_TICKS) {
            group.inbox().fail(new IllegalStateException("group " + group.id()
                    + " can never elect a leader among the configured members, because all of them have discarded"
                    + " or lost the group's data. Choose one remedy. (1) If only the state machines' files are"
                    + " missing, put them back, and export the group."
                    + " (2) If the group has moved to other hosts, start it with GroupStart.JOIN. (3) To start"
                    + " over with an empty group, destroy it on each host, and then start it with GroupStart.NEW"));
        }
    }
}
