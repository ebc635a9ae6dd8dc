// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.protocol.internal.FirstTerm;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides which groups a loss of data covers (docs/spec/LossScope.tla). The lost disk may have had any group, and no peer can rule that
 * out. So the loss covers each group on the disk, and each group that begins here later. Two things prove that a group is new: its
 * creator {@linkplain #declareNew says so}, or a parent without a loss {@linkplain #split splits}.
 *
 * <p>Thread-safe: a concurrent set, and a value that only rises.
 */
public final class LossScope {
    /** The first advice for a member without a log, because any other may give that log up. */
    public static final String ADVICE_IF_LATE = "If a volume is not mounted, mount it, and restart the host. ";

    private static final Logger LOGGER = System.getLogger(LossScope.class.getName());

    private final MemberFile file;
    private final SmallFile mark;
    private final MixedVolumes volumes;
    private final Executor walLoop;
    private final Supplier<List<StoredGroup>> stored;
    private final Predicate<StoredGroup> votesAlone;
    /** The groups that did not exist before this run. */
    private final Set<Long> newGroups = ConcurrentHashMap.newKeySet();

    /** Written by the thread that opens the host and then by the node loop, read by any thread. */
    private volatile Found lastLoss = Found.NEVER;

    private enum Found {
        NEVER, EARLIER, IN_THIS_RUN
    }

    /**
     * @param mark the {@link HostFile#LOSS_MARK}
     * @param stored the groups in this host's log
     * @param votesAlone whether this member is the only voter of a stored group; may block
     */
    public LossScope(MemberFile file, SmallFile mark, MixedVolumes volumes, Executor walLoop,
            Supplier<List<StoredGroup>> stored, Predicate<StoredGroup> votesAlone) {
        this.file = file;
        this.mark = mark;
        this.volumes = volumes;
        this.walLoop = walLoop;
        this.stored = stored;
        this.votesAlone = votesAlone;
    }

    /** The host's volumes. If their markers differ, that is a loss too. */
    public MixedVolumes volumes() {
        return volumes;
    }

    /** Reads what the disk says of earlier losses. Called once, before any group starts. Blocks. */
    public void open() throws IOException {
        boolean isMarked = mark.exists();
        boolean hasEverLostData = isMarked
                || HostFile.DAMAGED_SEGMENT.isIn(mark.disk(), mark.directory())
                || !file.saved().lostRuns.isEmpty();
        lastLoss = hasEverLostData ? Found.EARLIER : Found.NEVER;
        if (hasEverLostData && !isMarked) {
            restoreWithdrawnLosses();
            file.update(_ -> {}, this::setMark);
        }
        if (file.mayLackLosses()) {
            coverAllGroups();
            coverStoredGroups(Set.of());
        }
    }

    /* Release 0.4.0 set no mark, and ended a loss if no founder remembered the group. */
    private void restoreWithdrawnLosses() {
        List<StoredGroup> logs = stored.get().stream().filter(log -> log.lastIndex() > 0).toList();
        logs.stream().filter(log -> !hasEntries(log)).forEach(log -> file.add(log.group()));
        if (!logs.isEmpty()) {
            LOGGER.log(Level.WARNING,
                    "this host has lost data before the upgrade. In a group whose initial members had been replaced,"
                            + " the earlier release could let this member vote before its repair. Check such groups"
                            + " for lost writes (docs/upgrading.md)");
        }
    }

    /** Whether this run has found a loss that covers {@code group}, which has not recovered since. */
    public boolean covers(long group) {
        return hasFoundLoss() && !isCleared(group);
    }

    /** Whether this run has found a loss. */
    boolean hasFoundLoss() {
        return lastLoss == Found.IN_THIS_RUN;
    }

    private boolean isCleared(long group) {
        return newGroups.contains(group) || file.hasRecovered(group);
    }

    /** Called when another process has run as this member after this one. It may have written to new and repaired groups too. */
    void superseded() {
        newGroups.clear();
        file.forgetRecoveries();
    }

    /** Called when a peer names a run or a promise that the disk lacks. The lost writes may belong to any group. */
    void coverAllGroups() {
        lastLoss = Found.IN_THIS_RUN;
    }

    /**
     * Stores the lost {@code run}, together with a loss for each group on the disk. Those that have {@code started} record their own.
     *
     * @param isProvisional false if a group that the loss does not cover votes beside a peer
     */
    void record(Run run, Set<Long> started, boolean isProvisional) {
        file.addLostRun(run, isProvisional, () -> coverStoredGroups(started), this::setMark);
    }

    /* No other member could repair an only voter. But a log without entries may come from a split that this run has replayed. */
    private void coverStoredGroups(Set<Long> started) {
        stored.get().stream().filter(log -> log.lastIndex() > 0 && !started.contains(log.group())
                && covers(log.group()) && !file.has(log.group())
                && !(hasEntries(log) && votesAlone.test(log)))
                .map(StoredGroup::group)
                .forEach(file::add);
    }

    private void setMark() {
        walLoop.execute(() -> {
            try {
                mark.mark();
            } catch (IOException failed) { // The next start finds the lost run or the damaged log, and tries again.
                LOGGER.log(Level.WARNING,
                        "cannot create the file lost-data, which records that this host lost"
                                + " data; retrying at the next start: " + failed);
            }
        });
    }

    /** Called before {@code group} begins or joins without a log. */
    public void begin(long group) {
        if (coversBeginning(group)) {
            file.add(group);
        }
    }

    /** Whether this member has lost data of {@code group}, and waits for its repair. */
    public boolean hasLoss(long group) {
        return file.has(group);
    }

    /** Whether {@code group} has a loss that {@link #begin} would not record again. */
    public boolean hasOwnLoss(long group) {
        return file.has(group) && !coversBeginning(group);
    }

    /** Whether this host has ever lost data, and nothing proves that {@code group} was not among it. */
    public boolean coversBeginning(long group) {
        return (lastLoss != Found.NEVER || volumes.differ()) && !newGroups.contains(group);
    }

    /**
     * Like {@link #begin}, for a group that a command of {@code parent} creates. If the parent has no loss, that command follows its repair
     * in the log. So the child did not exist when this host lost data.
     */
    public void split(long parent, long child) {
        if (file.has(parent) || covers(parent)) {
            begin(child);
        } else if (isCleared(parent)) {
            newGroups.add(child);
        }
    }

    /** Whether the disk shows that the group of {@code log} has run: by an entry, a vote, or a leader that has begun the repair. */
    public boolean hasRun(StoredGroup log) {
        HardState promised = log.hardState();
        return hasEntries(log) || (promised.vote() != 0 && !FirstTerm.isCreated(promised))
                || (log.lastIndex() == 0 && Generations.hasCampaigned(promised.term()))
                || file.saved().losses.getOrDefault(log.group(), false);
    }

    /** Whether {@code log} has more than the start of its group. */
    public static boolean hasEntries(StoredGroup log) {
        return Generations.isPastStart(new EntryId(log.mark().id().term(), log.lastIndex()));
    }

    /**
     * Takes the word of the program, or of a recovery in place, that this generation of {@code group} has never run. A peer that remembers
     * a promise in it still proves a loss. The caller has {@linkplain MixedVolumes#tie tied} the volumes.
     */
    public void declareNew(long group) {
        newGroups.add(group);
        if (file.has(group)) {
            file.forget(group);
        }
    }

    /** What the user can do for a member that has a loss and no entries, after {@link #ADVICE_IF_LATE}. */
    public static String adviceIfNew(long group) {
        return ("If you are sure that group %s has never run, stop it on each host, call RaftHost.declareNew(%<s),"
                + " and start it again. Alternatively, use the command jangada groups"
                + " declare-new %<s").formatted(group);
    }
}
