// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.HardState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.raftnode.recovery.FounderCheck.Choice;
import io.jangada.raftnode.recovery.LossScope;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * Decides whether a start without a log founds the group or joins it (docs/spec/Founding.tla).
 *
 * <pre>
 * the disk has                                  NEW                    JOIN
 * nothing, or a cancelled join                  generation 0           joins
 * a join                                        joins                  joins
 * a rolled-back creation with these founders    that generation again  joins with a loss
 * another destroyed group                       the next generation    joins with a loss
 * a discarded group, or one that was recovered  joins with a loss      joins with a loss
 * </pre>
 *
 * <p>The caller holds the group's lock, and the group does not run. The methods block.
 *
 * @param logIsLost whether the member has run before, and its log is new
 */
record LogStart(OpenHost host, GroupData data, boolean logIsLost) {

    private static final Logger LOGGER = Loggers.named("RaftHost");

    /** Replaces a tombstone, and records a loss if the member has one. */
    Choice prepare(GroupConfig config) throws IOException {
        long group = config.group();
        StoredGroup stored = data.stored(group);
        Tombstone tombstone = Tombstone.of(stored);
        boolean asksToFound = config.start() == GroupStart.NEW
                && !host.generations.of(group).reaches(stored.hardState().term());
        if (asksToFound && tombstone == Tombstone.DESTROYED) {
            return found(config, stored);
        }
        if (asksToFound && GroupData.isJoining(stored)) {
            LOGGER.log(host.bursts.of(Level.WARNING, "the member goes on joining", group),
                    "the member is joining the group, so GroupStart.NEW begins none: it waits until a leader"
                            + " adds it. Only if the group has never run: stop it, destroy it here, and start it"
                            + " with GroupStart.NEW group=" + group);
        }
        maybeRecordLoss(config, tombstone != Tombstone.NONE && !GroupData.isBlank(stored));
        if (tombstone != Tombstone.NONE) {
            data.revive(group);
        }
        return Choice.NONE;
    }

    private Choice found(GroupConfig config, StoredGroup stored) throws IOException {
        HardState left = stored.hardState();
        boolean isUnused = GroupData.isBlank(stored)
                || left.equals(FirstTerm.rolledBack(left.term(),
                        config.members().stream().map(Member::id).toList()));
        int generation = Generations.of(left.term()) + (isUnused ? 0 : 1);
        host.ledger.forget(config.group()); // A failed attempt to join has recorded a loss.
        host.lossScope.begin(config.group());
        data.begin(config, Generations.emptyStart(generation), null);
        return isUnused ? Choice.SAME_GENERATION : Choice.NONE;
    }

    /* The loss comes before the log. Otherwise the next start would find the new, empty log and take the group for a new one. */
    private void maybeRecordLoss(GroupConfig config, boolean wasGivenUp) throws IOException {
        long group = config.group();
        StoredGroup stored = data.stored(group);
        boolean isGone = wasGivenUp
                || (stored.hardState().isEmpty() && (logIsLost || host.memberFile.has(group)));
        if (wasGivenUp) {
            host.memberFile.add(group);
            host.memberFile.flush();
        } else if (stored.lastIndex() == 0) {
            host.lossScope.begin(group);
        }
        boolean foundsAlone = config.start() == GroupStart.NEW && OnlyVoter.isByConfig(config);
        if (isGone && host.memberFile.has(group) && foundsAlone
                && !host.storedMembers.hadOthers(group) && !data.remains().isDropped(stored)) {
            host.memberFile.flush();
            throw new IOException("member " + Long.toHexString(host.settings.memberId())
                    + " has run before, but its log is gone, and group " + group
                    + " has no other member to repair it. If it runs on other hosts, start it with"
                    + " GroupStart.JOIN. Otherwise keep the directories, and restore"
                    + " the group from a backup into new ones"
                    + (wasGivenUp ? "" : ". " + LossScope.adviceIfNew(group)));
        }
    }
}
