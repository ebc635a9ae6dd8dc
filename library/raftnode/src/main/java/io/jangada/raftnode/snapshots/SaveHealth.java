// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.status.internal.MemberProblem;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out, while a member runs, whether its directory state could restart, save, and take a snapshot. The {@link SaveWatch} calls it on one
 * background thread at a time. Any thread may read the problems.
 */
final class SaveHealth {
    static final String LINK_RULE = "A DirectoryState must not overwrite a file that save() has hard-linked, or"
            + " for which neverChanges returns true";
    private static final Logger LOGGER = System.getLogger(SaveHealth.class.getName());
    private static final long INSPECTION_NANOS = Duration.ofSeconds(10).toNanos();
    /** So long after its last command or save, a state may still change files in the background. */
    private static final long SETTLE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final Duration UNFINISHED_MAX = Duration.ofMinutes(10);

    private final Group group;
    private final WorkingState<?> working;
    private final Saves saves;
    private final AppliedIndex applied;
    private @Nullable Path inspected;
    /** The files of that save when they were last found intact. */
    private Listing intact = Listing.EMPTY;
    /** The files of that save that were no links to the state's own. The next save probably writes as much. */
    private long writtenBytes;
    private long inspectedNanos;
    private long seenIndex;
    private long activeNanos;
    private Optional<Path> unfinished = Optional.empty();
    private long unfinishedNanos;
    /** These five are written by the watch, and read by any thread. */
    private volatile @Nullable String flaw;
    private volatile @Nullable String shortage;
    private volatile boolean hangs;
    private volatile SaveSpace space = SaveSpace.NONE;
    private volatile long lastFreeBytes = Long.MAX_VALUE;

    SaveHealth(Group group, WorkingState<?> working, AppliedIndex applied) {
        this.group = group;
        this.working = working;
        this.applied = applied;
        saves = working.saves();
    }

    /** Lists the files of the last save if they may have changed, so an idle group costs nothing while space is plentiful. Blocks. */
    void maybeInspect(boolean isSpaceTight) {
        long nowNanos = group.nanos();
        checkUnfinished(nowNanos);
        StoredSave last = saves.last();
        if (last == null) {
            return;
        }
        boolean isNew = !last.set().directory().equals(inspected);
        if (isNew || applied.index() != seenIndex || flaw != null || isSpaceTight) {
            seenIndex = applied.index();
            activeNanos = nowNanos;
        }
        if (isNew) {
            inspected = last.set().directory();
            intact = last.first();
            writtenBytes = last.tree().bytes(name -> !last.first().isShared(name));
        }
        if (isNew || (nowNanos - inspectedNanos >= INSPECTION_NANOS
                && nowNanos - activeNanos < SETTLE_NANOS)) {
            inspectedNanos = nowNanos;
            inspect(last);
        }
    }

    private void checkUnfinished(long nowNanos) {
        Optional<Path> save = working.unfinishedSave();
        if (save.isEmpty() || !save.equals(unfinished)) {
            unfinished = save;
            unfinishedNanos = nowNanos;
        }
        hangs = nowNanos - unfinishedNanos > UNFINISHED_MAX.toNanos();
    }

    private void inspect(StoredSave last) {
        try {
            Listing now = last.list();
            space = SaveSpace.of(last.tree(), now, working::neverChanges);
            last.checkComplete(now);
            last.checkOwnFiles();
            last.verifyChanges(intact, now);
            intact = now;
            flaw = null;
        } catch (BadSaveException late) {
            flawed(last, late.getMessage()
                    + ". Members that received this saved state as a snapshot are missing that file");
        } catch (InvalidFilesException | NoSuchFileException damaged) {
            flawed(last, Saves.explain(damaged) + ". " + LINK_RULE
                    + ". If the running state machine's data is intact, call RaftNode.takeSnapshot to save it again");
        } catch (IOException | RuntimeException failed) { // The disk, or the application's neverChanges.
            flawed(last, failed.toString());
        }
    }

    private void flawed(StoredSave save, String why) {
        if (save.equals(saves.last())) { // Otherwise a newer save has just deleted it.
            flaw = logIfNew(flaw, Level.ERROR,
                    "the member cannot restart from its last saved state " + inspected + ": "
                            + why);
        }
    }

    SaveSpace space() {
        return space;
    }

    /** @param hostGrowthBytes the space that a restart takes for good in all groups of the host */
    void checkSpace(long freeBytes, long hostGrowthBytes) {
        lastFreeBytes = freeBytes;
        long restartBytes = space.copiedBytes() + hostGrowthBytes - space.growthBytes();
        boolean hasPeers = AppliedMembership.ids(group.status().confState()).size() > 1;
        long nextBytes = hasPeers
                ? space.bytes() + space.toLoadSuccessor(space.copiedBytes())
                : writtenBytes;
        List<String> purposes = new ArrayList<>();
        if (restartBytes > freeBytes) {
            purposes.add("restart");
        }
        if (nextBytes > freeBytes) {
            purposes.add(hasPeers ? "install a snapshot from the leader" : "save its state");
        }
        shortage = purposes.isEmpty()
                ? null
                : logIfNew(shortage, Level.WARNING,
                        SaveSpace.shortage(String.join(" or ", purposes),
                                Math.max(restartBytes, nextBytes), freeBytes)
                                + ". If your save() creates hard links, the last saved state may keep deleted"
                                + " files on disk. Calling RaftNode.takeSnapshot may then free space");
    }

    private String logIfNew(@Nullable String before, Level level, String problem) {
        if (before == null && !saves.isClosed()) {
            LOGGER.log(group.level(level, "a directory state has a problem"),
                    problem + " group=" + group.id());
        }
        return problem;
    }

    /**
     * The free space that a received save and its load need beyond the bytes of the transfer. Any thread. Blocks.
     *
     * @param manifest null for a stream of {@code bytes}, whose files are unknown
     */
    long bytesToLoad(@Nullable Manifest manifest, long bytes) throws IOException {
        long copiedBytes = bytes;
        long paddingBytes = 0;
        if (manifest != null) {
            copiedBytes = manifest.files().stream()
                    .filter(item -> !saves.isOnRealDisk()
                            || !FileTree.passes(item.name(), working::neverChanges))
                    .mapToLong(FileTree::blockBytes).sum();
            paddingBytes = manifest.files().stream().filter(item -> !item.isLink())
                    .mapToLong(item -> FileTree.blockBytes(item) - item.bytes()).sum();
        }
        StoredSave last = saves.last();
        SaveSpace now = last == null
                ? SaveSpace.NONE
                : SaveSpace.of(last.tree(), last.list(), working::neverChanges);
        return paddingBytes + now.toLoadSuccessor(copiedBytes);
    }

    /** Why a recovery in place would fail after its decision. Any thread. */
    Optional<String> obstacleToRecovery() {
        long neededBytes = space.toRecover();
        long freeBytes = lastFreeBytes;
        return neededBytes > freeBytes
                ? Optional.of(SaveSpace.shortage("recover", neededBytes, freeBytes))
                : problems().stream()
                        .filter(MemberProblem.SaveFailed.class::isInstance)
                        .map(MemberProblem::explanation).findFirst();
    }

    /** Throws if no snapshot may replace the application's data. Any thread. */
    void checkReplaceable() throws IOException {
        Optional<WorkingState.Hold> hold = working.hold();
        if (hold.isPresent() && !hold.get().yieldsToLeader().getAsBoolean()) {
            throw new IOException(hold.get().reason());
        }
    }

    List<MemberProblem> problems() {
        List<MemberProblem> problems = new ArrayList<>();
        Consumer<String> saveFailed = why -> problems
                .add(new MemberProblem.SaveFailed(false, why, why));
        Optional<WorkingState.Hold> hold = working.hold();
        if (hold.isPresent()) {
            problems.add(new MemberProblem.NoState(hold.get().reason()));
        } else if (applied.index() == 0 && !saves.reachesLog(0)) {
            saveFailed.accept("the last saved state is missing from " + saves.root()
                    + ". The member waits for a snapshot from a leader, and does not touch the working files of"
                    + " your DirectoryState until then. If there is no leader, put the saved state back, or use"
                    + " the working files as the initial state of a new group");
        }
        Optional.ofNullable(flaw).ifPresent(saveFailed);
        if (hangs) {
            saveFailed.accept(
                    "the log cannot be compacted, because DirectoryState.save, or the future of saveAsync, has not completed after "
                            + UNFINISHED_MAX.toMinutes() + " minutes");
        }
        Optional.ofNullable(shortage).ifPresent(
                why -> problems.add(new MemberProblem.DiskLow(why)));
        return problems;
    }
}
