// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toList;

import io.jangada.raftnode.files.HostFile;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the data of {@link Volumes} with different markers apart, on an open host (docs/spec/Volumes.tla).
 *
 * <p>The host cannot tell which volume is the wrong one, and all members may lack a volume at once. So it changes no marker, and records no
 * loss in a log that has entries. Such a log is only {@linkplain #separates kept from the state}, and its member does not vote. If the right
 * volumes come back, the member is whole again.
 *
 * <p>When the first repair begins to change files, the host {@linkplain #tie ties} the directories with a new marker. It records a loss
 * for each group first, which keeps the group's log from the state until its own repair.
 *
 * <p>A group whose repair has not begun still has its log, and its state on the hidden volume. So its loss names the marker that it
 * {@linkplain MemberRecord#awaited awaits}. If the states with that marker return, the host takes the marker back, and the group is whole
 * again. The repaired groups then lack their volume in turn. A hidden log has no such cure: the peers have seen another log vote, and
 * nothing tells the returning one in which groups.
 *
 * <p>Thread-safe: {@link #tie} takes a lock, and the other methods read volatile fields.
 */
public final class MixedVolumes {
    private static final Logger LOGGER = System.getLogger(MixedVolumes.class.getName());

    private final Volumes volumes;
    private final long random;
    private final MemberFile file;
    private final Supplier<List<StoredGroup>> stored;
    /** Why the markers differ. Written under the lock, read by any thread. */
    private volatile Optional<String> mismatch;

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
        volumes.maybeMark(random);
        mismatch = volumes.mismatch();
        mismatch.ifPresent(why -> LOGGER.log(Level.ERROR,
                why + ". This member does not vote until a leader has repaired it. If the other members cannot"
                        + " elect one, stop this member. " + Volumes.ADVICE));
    }

    /* Each step may be repeated after a crash. A loss ends only once all directories have the awaited marker, or none has any. */
    private void maybeTakeBack() throws IOException {
        Map<Long, Integer> awaited = file.saved().awaited;
        if (awaited.isEmpty()) {
            return;
        }
        if (volumes.areUnmarked()) { // The operator has deleted the markers.
            file.updateAtOpen(record -> {
                record.endWaits(
                        marker -> marker != MemberRecord.NO_VOLUME && !file.mayLackLosses());
                record.awaited.clear();
            });
            return;
        }
        Optional<String> found = volumes.stateMarker()
                .filter(marker -> awaited.containsValue(Volumes.hash(marker)));
        if (found.isPresent() && !file.mayLackLosses() && volumes.mismatch().isPresent()) {
            file.updateAtOpen(losses(logs()));
        }
        if (found.isPresent() && !file.mayLackLosses()) { // Only a full record tells of the losses that it has no room for.
            volumes.lossMark().mark();
            volumes.replaceMarker(found.get());
            file.updateAtOpen(
                    record -> record.endWaits(marker -> marker == Volumes.hash(found.get())));
        }
    }

    /** Whether the log of {@code group} may come from another volume than its state, although the markers match. Changes nothing; blocks. */
    public static boolean hasMixedLog(Volumes volumes, long group) throws IOException {
        return !volumes.areUnmarked() && MemberFile.readStored(volumes.disk(),
                HostFile.MEMBER.in(volumes.walDirectory()), volumes.identity()).awaited
                .containsKey(group);
    }

    /** Whether the markers differ. */
    public boolean differ() {
        return mismatch.isPresent();
    }

    /** Says why {@code group} lacks a volume; empty if it does not, or if its repair has begun. */
    public Optional<String> explain(long group) {
        return mismatch.or(() -> file.saved().awaited.containsKey(group) && !file.has(group)
                ? Optional.of("the log of group " + group
                        + " belongs to a volume with another marker than "
                        + volumes.snapshotDirectory())
                : Optional.empty());
    }

    /** Whether {@code log} has entries that may not belong to the group's snapshots and state. Then neither may be loaded. */
    public boolean separates(StoredGroup log) {
        // In the order in which a group moves on, because another thread may tie the volumes or save the record.
        return LossScope.hasEntries(log) && (differ()
                || (file.isQueued(log.group()) && !file.saved().awaited.isEmpty())
                || file.saved().awaited.containsKey(log.group()));
    }

    /**
     * Gives up the missing volumes, if there are any. Call this before a repair or a new group changes a file. Blocks; not for the loops.
     *
     * @throws IOException if the disk fails or is full; the call may be repeated
     */
    public synchronized void tie() throws IOException {
        if (!differ()) {
            return;
        }
        List<StoredGroup> logs = logs();
        file.update(losses(logs), () -> {});
        file.flush();
        // No volume cures a log without entries, or a group that the record has no room for.
        logs.stream().filter(log -> !LossScope.hasEntries(log) || file.mayLackLosses())
                .forEach(log -> file.add(log.group()));
        if (!file.mayLackLosses()
                && !logs.stream().allMatch(log -> file.saved().losses.containsKey(log.group()))) {
            throw new IOException("cannot record the loss of a volume in " + file.path()
                    + ": check the disk and its free space");
        }
        volumes.lossMark().mark();
        volumes.replaceMarker(random);
        mismatch = Optional.empty();
    }

    private List<StoredGroup> logs() {
        return stored.get().stream().filter(log -> log.lastIndex() > 0).toList();
    }

    /** The change that gives each of {@code logs} a loss. A log with entries awaits the states with its present marker. */
    private Consumer<MemberRecord> losses(List<StoredGroup> logs) throws IOException {
        int marker = volumes.logMarker().map(Volumes::hash).orElse(MemberRecord.NO_VOLUME);
        Map<Boolean, List<Long>> byEntries = logs.stream().collect(
                partitioningBy(LossScope::hasEntries, mapping(StoredGroup::group, toList())));
        return record -> {
            byEntries.getOrDefault(false, List.of()).forEach(record::addLoss);
            record.await(byEntries.getOrDefault(true, List.of()), marker);
        };
    }
}
