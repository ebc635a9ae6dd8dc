// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.peers.Heartbeats;
import io.jangada.raftnode.protocol.internal.Row;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells the peers this member's {@link Row} in one group. The other members get the real row. A peer that runs the group but is no member,
 * as far as this one knows, gets {@link Row#WAITS}: it may be a leader that this member has not heard yet. Belongs to the node loop.
 */
final class OwnRows {
    private final Group group;
    private final Heartbeats heartbeats;
    private Row told = Row.ABSENT;
    /** The membership from which the two lists were made; null if they are out of date. */
    private @Nullable ConfState listed;
    private List<Long> members = List.of();
    private List<Long> recipients = List.of();

    OwnRows(Group group, Heartbeats heartbeats) {
        this.group = group;
        this.heartbeats = heartbeats;
    }

    /** The other members, as of the last {@link #tell}. */
    List<Long> members() {
        return members;
    }

    /** The other members, and the other peers that run the group. */
    List<Long> recipients() {
        return recipients;
    }

    /** Sends {@code row} to the peers that do not have it yet. */
    void tell(Row row) {
        if (!group.status().confState().equals(listed)) {
            list();
        } else if (row.equals(told)) {
            return;
        }
        told = row;
        for (long peer : recipients) {
            heartbeats.tell(peer, group.config(), members.contains(peer) ? row : Row.WAITS);
        }
    }

    private void list() {
        listed = group.status().confState();
        Set<Long> peers = group.members();
        peers.remove(group.memberId());
        members = List.copyOf(peers);
        peers.addAll(heartbeats.peersWith(group.id()));
        for (long peer : recipients) {
            if (!peers.contains(peer)) {
                heartbeats.tell(peer, group.config(), Row.ABSENT);
            }
        }
        recipients = List.copyOf(peers);
    }

    /** Records that the row of {@code peer} has changed. */
    void peerChanged(long peer) {
        if (!members.contains(peer)) {
            listed = null;
        }
    }

    /** Tells the peers that the group has stopped here. */
    void withdraw() {
        recipients.forEach(peer -> heartbeats.tell(peer, group.config(), Row.ABSENT));
    }
}
