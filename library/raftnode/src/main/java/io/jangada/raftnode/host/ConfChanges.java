// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.peers.FormerGroups;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.repair.GroupRepair;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;
import java.util.Set;

/** Puts a new membership into force: in the core, the group's status, the network and the repair. Belongs to the node loop. */
record ConfChanges(Group group, Inbox inbox, EntryApplier<?> applier, GroupPeers peers,
        GroupRepair repair, FormerGroups formerGroups) {

    /** Gives the core the change at which the apply loop waits, and then lets that loop go on. */
    void putIntoForce(GroupEvent.ChangeCommitted committed) {
        long index = committed.id().index();
        ConfChange plain = ConfChangeEntries.plain(committed.change());
        repair.bindings().apply(committed.id(), plain);
        // The group follows within the core's run. Otherwise the core could send messages by the new membership before the group has it.
        inbox.whenAnswered(group.node().applyConfChange(committed.change()), next -> {
            follow(index, next, plain.context(), peers.isNews(index));
            repair.changed(committed.id(), plain);
            applier.inForce(committed, next);
        });
    }

    /** Takes the membership of a leader's {@code snapshot}, which the core and the state machine already have. */
    void restored(Snapshot snapshot) {
        follow(snapshot.index(), snapshot.confState(), snapshot.data(), false);
        repair.votingRight().restored();
    }

    private void follow(long index, ConfState next, Bytes addresses, boolean isNews) {
        boolean movesAway = group.membershipChanged(index, next);
        Set<Long> removed = peers.changed(next, MemberAddresses.decode(addresses), isNews);
        GroupConfig config = group.config();
        if (!removed.isEmpty()) { // They get an election timeout to learn of their removal.
            inbox.schedule(() -> peers.release(removed),
                    config.tick().toNanos() * config.electionTimeoutTicks());
        }
        if (movesAway) {
            formerGroups.add(new FormerGroups.LastMembers(config.group(),
                    new EntryId(group.core().term(), index), peers.present()));
        }
    }
}
