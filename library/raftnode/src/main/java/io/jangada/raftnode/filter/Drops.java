// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.filter;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.gossip.LossDetection;
import io.jangada.raftnode.gossip.RecoveryNotices;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.proposals.Forwarded;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.trace.Instruments;
import java.util.Set;

/** Counts the messages that the {@link MessageFilter} drops or rewrites, and reacts to them. Any thread. */
public record Drops(ReportedGroup own, Forwarded forwarded, Peers peers, LossDetection losses,
        RecoveryNotices recoveries, Instruments instruments) {

    /** For some reasons, the sender or this group must learn what has happened. */
    void actOn(Reason reason, Message sent, GroupStatus status) {
        count(reason);
        long sender = sent.from();
        if (reason == Reason.OTHER_GENERATION) {
            recoveries.tell(Set.of(own.id()),
                    notice -> peers.send(sender, notice));
        } else if ((reason == Reason.OTHER_HISTORY || reason == Reason.UNPROVEN_HISTORY)
                && MessageFilter.isFromLeader(sent)) {
            losses.rivalHeard(own, sender);
        } else if (reason == Reason.UNCHECKED_MEMBER_LIST) {
            own.firstEntries().maybeAskAgain(sender);
        } else if (reason == Reason.DISK_FULL && sent instanceof Message.Propose proposed) {
            forwarded.refuseCommands(proposed, status.refusal().orElseThrow());
        }
    }

    void count(Reason reason) {
        instruments.messageFiltered(own.id(), reason.label());
    }
}
