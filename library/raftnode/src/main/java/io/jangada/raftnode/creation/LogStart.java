// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.creation;

import io.jangada.raft.model.HardState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.loops.LogBursts;
import io.jangada.raftnode.protocol.internal.FirstTerm;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.raftnode.repair.FounderCheck.Choice;
import io.jangada.raftnode.repair.LossScope;
import io.jangada.raftnode.repair.MemberFile;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * Decides whether a member that starts without a log bootstraps ("founds") a new group, or joins an existing one.
 *
 * <h2>The problem</h2>
 * To bootstrap, each initial member ("founder") writes the configured member list as the start of its log, and a majority of
 * that list elects the first leader. A member that joins writes no list: it waits until a leader adds it and sends it a
 * snapshot. A group must be bootstrapped only once. Otherwise two groups with the same number and the same terms would both
 * acknowledge writes. The application asks for {@code GroupStart.NEW} or {@code JOIN}, but its word is not enough:
 * <ol>
 * <li>A, B and C run group 7. The application starts D with {@code JOIN}, and a member list that names only D.
 * <li>D crashes before the snapshot arrives, so it still has no log.
 * <li>The application restarts all its groups with {@code NEW}, which is harmless for a member that has a log.
 * <li>If D obeyed, it would be a majority of its own list, elect itself, and serve a second, empty group 7.
 * </ol>
 *
 * <p><b>The rule:</b> {@code JOIN} never bootstraps. {@code NEW} bootstraps only if neither the member's disk nor the peers that
 * respond show that the group already exists. A member that has a log continues with it, whatever the application asks for.
 *
 * <h2>First check: the member's own disk</h2>
 * A start with {@code JOIN} leaves a record on the disk before it returns. That record makes D continue to join in step
 * 4. When the application gives up a group's data, a {@link Tombstone} remains. {@code RaftHost.discard} gives up only this
 * member's copy, so the member must join again. After {@code RaftHost.destroy}, the group number may be used for a new group.
 * Groups that reuse a number are its <em>generations</em>. Each has its own range of terms, so they ignore each other.
 *
 * <pre>
 * the disk shows                                      NEW                               JOIN
 * nothing, or a join that destroy has cancelled       bootstraps generation 0           joins
 * an unfinished join                                  joins, and logs a warning         joins
 * a group destroyed before this member saw an         bootstraps that generation again  joins, needs a repair
 *   election, with the same initial members as now
 * any other destroyed group                           bootstraps the next generation    joins, needs a repair
 * a discarded group, or a destroyed one that a        joins, needs a repair             joins, needs a repair
 *   disaster recovery has continued
 * </pre>
 *
 * A member that "needs a repair" may have voted or acknowledged entries before. So it does not vote until a leader has demoted
 * it, sent it the data and promoted it again, as {@link io.jangada.raftnode.repair} explains.
 *
 * <h2>Second check: the peers</h2>
 * A wiped disk also shows nothing. So writing the list only prepares the bootstrap, which takes effect with the first election.
 * The member does not vote until a majority of its list, itself included, has responded ({@code VotingRight}). On a new directory,
 * it also waits until each initial member has responded with that list ({@code Admission}). The responses may show that:
 * <ul>
 * <li>A peer remembers an earlier start of this member. The disk was lost, and the member needs a repair ({@code LossCheck}).
 * <li>A peer runs the group without this member. The member stops with {@code AlreadyBegunException} ({@code ReportedGroup}).
 * <li>A peer bootstrapped with a different list. The two do not vote for each other, because the majorities of two lists need
 *     not overlap ({@code FirstEntries}).
 * <li>At least half of the initial members run a different generation. The member waits, because the application may be
 *     re-creating the group host by host. If their generation is newer and has committed an entry, the member stops with
 *     {@code AlreadyBegunException}, or is repaired if it merely missed an election ({@code FounderCheck}).
 * </ul>
 *
 * <h2>After a lost disk</h2>
 * A host (the process that runs the groups) that has ever lost data cannot tell a new group from one that was on the lost disk.
 * So its member needs a repair in every group that it bootstraps later ({@link LossScope}). If the other initial members form a
 * quorum, they elect a leader and repair it. Otherwise the group waits until the application ({@code RaftHost.declareNew}) or an
 * operator declares that it has never run. No timeout replaces that declaration, because silence proves nothing.
 *
 * <h2>Limits</h2>
 * The checks need evidence. A second group can still arise if all members of the list start with {@code NEW} on empty disks.
 * One empty disk is enough for a list of one member, so D must be started with {@code JOIN} after it loses its disk. A second
 * group can also arise from a false declaration, or from two lists whose common members nobody waits for.
 * The Helm chart has nobody to choose between {@code NEW} and {@code JOIN}, and adds a stricter rule: see {@code FoundingRules}.
 *
 * <p>ADR 38 has the alternatives, and docs/spec/Founding.tla the model. This class handles tombstones and losses; on a blank
 * disk, {@code GroupLoader} then writes the list or the join record. The caller holds the group's lock, and the group does not
 * run. The methods block.
 *
 * @param logIsLost whether the member has had a log, and this run has begun a new one
 */
public record LogStart(GroupData data, MemberFile memberFile, LogBursts bursts, boolean logIsLost) {

    private static final Logger LOGGER = System.getLogger(LogStart.class.getName());

    /** Replaces a tombstone, and records a loss if the member has one. */
    public Choice prepare(GroupConfig config) throws IOException {
        long group = config.group();
        StoredGroup stored = data.stored(group);
        Tombstone tombstone = Tombstone.of(stored);
        if (tombstone == Tombstone.DESTROYED && data.remains().haveDataOf(stored, 0)) {
            throw snapshotsOfDestroyed(group); // A destruction leaves no files.
        }
        boolean asksToFound = config.start() == GroupStart.NEW
                && !data.generations().of(group).reaches(stored.hardState().term());
        if (asksToFound && tombstone == Tombstone.DESTROYED) {
            return found(config, stored);
        }
        if (asksToFound && GroupData.isJoining(stored)) {
            LOGGER.log(bursts.of(Level.WARNING, "GroupStart.NEW is ignored", group),
                    "GroupStart.NEW is ignored, because the member is already joining the group, and is waiting to"
                            + " be added by a leader. If the group has never run, and only then, stop it, destroy"
                            + " it here, and start it"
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
        data.ledger().forget(config.group()); // A failed attempt to join has recorded a loss.
        data.lossScope().begin(config.group());
        data.begin(config, Generations.emptyStart(generation), null);
        return isUnused ? Choice.SAME_GENERATION : Choice.NONE;
    }

    /* The loss comes before the log. Otherwise the next start would find the new, empty log and take the group for a new one. */
    private void maybeRecordLoss(GroupConfig config, boolean wasGivenUp) throws IOException {
        long group = config.group();
        StoredGroup stored = data.stored(group);
        boolean isCorrupt = !wasGivenUp && stored.hardState().isEmpty()
                && data.remains().areOnlyCorrupt(stored);
        boolean hasRun = wasGivenUp || isCorrupt;
        boolean isGone = hasRun
                || (stored.hardState().isEmpty() && (logIsLost || memberFile.has(group)));
        if (hasRun) {
            memberFile.add(group);
            memberFile.flush();
        } else if (stored.lastIndex() == 0
                || (data.lossScope().volumes().differ() && !LossScope.hasEntries(stored))) {
            data.lossScope().begin(group);
        }
        if (isGone && memberFile.has(group) && foundsAlone(config, stored)) {
            memberFile.flush();
            throw cannotBeRepaired(group, wasGivenUp ? "" : ". " + LossScope.adviceIfNew(group));
        }
    }

    private boolean foundsAlone(GroupConfig config, StoredGroup stored) throws IOException {
        return config.start() == GroupStart.NEW && OnlyVoter.isByConfig(config)
                && !data.members().hadOthers(config.group()) && !data.remains().isDropped(stored);
    }

    private IOException cannotBeRepaired(long group, String ending) {
        return new IOException("member " + Long.toHexString(data.memberId())
                + " has run before, but its log is gone, and group " + group
                + " has no other member that could repair this one. " + LossScope.ADVICE_IF_LATE
                + "If the group runs on other hosts, start"
                + " the group here with GroupStart.JOIN. Otherwise keep the directories, and restore"
                + " the group from a backup into new directories. Without a backup, start it with GroupStart.JOIN,"
                + " and export what its state and its newest snapshot still have" + ending);
    }

    private static IOException snapshotsOfDestroyed(long group) {
        return new IOException("this host's log shows group " + group
                + " as destroyed, but the host has snapshots of it, which may be the last copy of its data. If the log"
                + " is outdated, put the right one back. If the other members commit writes, you can instead discard"
                + " the group on this host, and start it with GroupStart.JOIN. If the log is right, back up the"
                + " host's directory, and destroy the group again");
    }
}
