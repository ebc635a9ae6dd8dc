// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toList;

import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the data of {@link Volumes} with different markers apart, on an open host.
 *
 * <p>The host cannot tell which volume is the wrong one, and all members may lack a volume at once. So it changes no marker, and records no
 * loss in a log that has entries. Such a log is only {@linkplain #separates kept from the state}, and its member does not vote. If the right
 * volumes come back, the member is whole again.
 *
 * <p>When the first repair begins to change files, the host {@linkplain #tie ties} the directories with a new marker. It records a loss
 * for each group first, because the other groups' logs still do not belong to their states. The empty file {@code mixed-volumes} says so
 * until the last loss is repaired.
 *
 * <p>A group whose repair has not begun still has its log, and its state on the hidden volume. So its loss names the marker that it
 * {@linkplain MemberRecord#awaited awaits}. If the states with that marker return, the host takes the marker back, and the group is whole
 * again. The repaired groups then lack their volume in turn. Any other volume that returns is foreign.
 *
 * <p>Thread-safe: {@link #tie} takes a lock, and the other methods read volatile flags.
 */
public final class MixedVolumes {
    private static final Logger LOGGER = System.getLogger(MixedVolumes.class.getName());
    private static final String FILE = "mixed-volumes";

    private final Volumes volumes;
    private final long random;
    private final MemberFile file;
    private final Supplier<List<StoredGroup>> stored;
    /* Written under the lock, read by any thread. */
    private volatile boolean differ;
    private volatile boolean haveMixedLogs;
    /** Whether the directories wait for their first marker. Guarded by the lock. */
    private boolean isMarkerDue;

    /**
     * Compares the markers, and marks directories that have none. Blocks.
     *
     * @param random becomes the new marker
     * @param stored the groups in this host's log
     */
    public MixedVolumes(Volumes volumes, long random, MemberFile file,
            Supplier<List<StoredGroup>> stored) throws IOException {
        this.volumes = volumes;
        this.random = random;
        this.file = file;
        this.stored = stored;
        maybeTakeBack();
        // The first start after an upgrade may lack a volume. Then the other directories stay unmarked, as that volume is.
        isMarkerDue = volumes.areUnmarked()
                && (stored.get().stream().anyMatch(LossScope::hasEntries)
                        ? !volumes.haveHostFiles()
                        : new LossMark(volumes.disk(), volumes.walDirectory()).isSet());
        if (!isMarkerDue) {
            volumes.maybeMark(random);
        }
        Optional<String> mismatch = volumes.mismatch();
        differ = mismatch.isPresent();
        mismatch.ifPresent(why -> LOGGER.log(Level.ERROR,
                why + ". This member does not vote until a leader has repaired it. If the other members cannot"
                        + " elect one, stop this member. " + Volumes.ADVICE));
        haveMixedLogs = haveMixedLogs(volumes);
    }

    /* Each step may be repeated after a crash. A loss ends only once all directories have the awaited marker, or none has any. */
    private void maybeTakeBack() throws IOException {
        boolean isOverridden = volumes.haveNoMarkerFile();
        Optional<String> found = volumes.stateMarker();
        List<Long> whole = file.saved().awaited.entrySet().stream()
                .filter(loss -> isOverridden || found.map(Volumes::hash)
                        .filter(loss.getValue()::equals).isPresent())
                .map(Map.Entry::getKey).toList();
        if (!whole.isEmpty() && !file.mayLackLosses()) {
            if (found.isPresent() && volumes.mismatch().isPresent()) {
                file.updateAtOpen(losses(logs()));
                raiseFlag();
                volumes.replaceMarker(found.get());
            }
            if (!file.mayLackLosses()) { // Only a full record tells of the losses that it has no room for.
                file.updateAtOpen(record -> whole.forEach(record::removeLoss));
            }
        }
        if (volumes.disk().exists(flag(volumes))
                && (isOverridden || file.saved().losses.isEmpty())) {
            volumes.disk().delete(flag(volumes));
            volumes.disk().syncDirectory(volumes.walDirectory());
        }
    }

    /** Whether the log of a group with a loss may come from another volume than its state, although the markers match. Blocks. */
    public static boolean haveMixedLogs(Volumes volumes) throws IOException {
        return volumes.disk().exists(flag(volumes)) && !volumes.haveNoMarkerFile();
    }

    private static Path flag(Volumes volumes) {
        return volumes.walDirectory().resolve(FILE);
    }

    /** Whether the markers differ. */
    public boolean differ() {
        return differ;
    }

    /** Whether {@code log} has entries that may not belong to the group's snapshots and state. Then neither may be loaded. */
    public boolean separates(StoredGroup log) {
        return LossScope.hasEntries(log) && (differ || file.saved().awaited.containsKey(log.group())
                || (haveMixedLogs && file.has(log.group())));
    }

    /**
     * Gives up the missing volumes, if there are any. Call this before a repair or a new group changes a file. Blocks; not for the loops.
     *
     * @throws IOException if the disk fails or is full; the call may be repeated
     */
    public synchronized void tie() throws IOException {
        if (isMarkerDue) {
            volumes.maybeMark(random);
            isMarkerDue = false;
        }
        if (!differ) {
            return;
        }
        List<StoredGroup> logs = logs();
        logs.stream().filter(log -> !LossScope.hasEntries(log))
                .forEach(log -> file.add(log.group()));
        file.update(losses(logs), () -> {});
        file.flush();
        if (!file.mayLackLosses()
                && !logs.stream().allMatch(log -> file.saved().losses.containsKey(log.group()))) {
            throw new IOException("cannot record the loss of a volume in " + file.path()
                    + ": check the disk and its free space");
        }
        raiseFlag();
        haveMixedLogs = haveMixedLogs(volumes);
        volumes.replaceMarker(random);
        differ = false;
    }

    private List<StoredGroup> logs() {
        return stored.get().stream().filter(log -> log.lastIndex() > 0).toList();
    }

    /** The change that gives each of {@code logs} a loss. A log with entries awaits the states with its present marker. */
    private Consumer<MemberRecord> losses(List<StoredGroup> logs) throws IOException {
        int marker = volumes.logMarker().map(Volumes::hash).orElse(0);
        Map<Boolean, List<Long>> byEntries = logs.stream().collect(
                partitioningBy(LossScope::hasEntries, mapping(StoredGroup::group, toList())));
        return record -> {
            byEntries.getOrDefault(true, List.of()).forEach(group -> record.await(group, marker));
            byEntries.getOrDefault(false, List.of()).forEach(record::addLoss);
        };
    }

    private void raiseFlag() throws IOException {
        Disk disk = volumes.disk();
        if (logs().stream().anyMatch(LossScope::hasEntries) && !disk.exists(flag(volumes))) {
            disk.create(flag(volumes)).close();
        }
        new LossMark(disk, volumes.walDirectory()).set(); // This makes both names durable.
    }
}
