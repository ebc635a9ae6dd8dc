// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.wal.SlotFile;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Keeps the {@link MemberRecord} on the disk. Thread-safe: the WAL loop makes all changes. */
public final class MemberFile implements Losses {
    private static final Logger LOGGER = System.getLogger(MemberFile.class.getName());
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final SlotFile file;
    private final EventLoop walLoop;
    private final Executor nodeLoop;
    private final Consumer<Throwable> failed;
    /** The record with all changes, including those that are not durable yet. */
    private final MemberRecord next;
    /** The callbacks that wait until {@link #next} is durable. */
    private final List<Runnable> waiting = new ArrayList<>();
    /** The groups that have lost data, even if the record on the disk does not say so yet. Not those that only lack a volume. */
    private final Set<Long> lost = ConcurrentHashMap.newKeySet();
    private final Set<Long> recovered = ConcurrentHashMap.newKeySet();
    /** The changes that wait for the WAL loop. They share one write. */
    private final Queue<Runnable> changes = new ConcurrentLinkedQueue<>();
    /** Written by the WAL loop, read by any thread. */
    private volatile OnDisk disk;
    /** False if the record is surely not provisional after the waiting changes. Belongs to the node loop. */
    private boolean mayBeProvisional;

    private record OnDisk(MemberRecord saved, boolean isFull) {}

    /**
     * Reads the record and adds a new run. Blocks until that is durable. The caller holds the directory's lock, and closes {@code file}.
     *
     * @param failed called if a later write fails
     * @throws IOException if the disk fails, or the record is another member's
     */
    public MemberFile(SlotFile file, WalIdentity identity, long nonce, EventLoop walLoop,
            Executor nodeLoop, Consumer<Throwable> failed) throws IOException {
        this.file = file;
        this.walLoop = walLoop;
        this.nodeLoop = nodeLoop;
        this.failed = failed;
        next = read(file, identity);
        requireOwner(identity, next, file.path());
        next.addRun(next.nextNonce(nonce));
        file.write(next.encode());
        disk = new OnDisk(new MemberRecord(next.encode()), false);
        readLosses();
        mayBeProvisional = next.isProvisional;
    }

    /**
     * Whether the record in {@code path} has a loss in {@code group}. For a host that does not run. Blocks, and changes nothing.
     *
     * @throws IOException if the disk fails, or the record is another member's
     */
    public static boolean hasStoredLoss(Disk disk, Path path, WalIdentity identity, long group)
            throws IOException {
        MemberRecord stored = readStored(disk, path, identity);
        requireOwner(identity, stored, path);
        return stored.losses.containsKey(group);
    }

    /** The record at {@code path}, which may be another member's. */
    static MemberRecord readStored(Disk disk, Path path, WalIdentity identity) throws IOException {
        try {
            return new MemberRecord(
                    SlotFile.read(disk, path, MemberRecord.VERSION, MemberRecord.SLOT_BYTES)
                            .orElse(Bytes.EMPTY));
        } catch (MalformedFieldException _) { // A start begins with an empty record too.
            return MemberRecord.blank(identity);
        }
    }

    private static void requireOwner(WalIdentity identity, MemberRecord stored, Path path)
            throws IOException {
        if (!stored.identity.equals(identity)) {
            throw new IOException(path + " belongs to " + stored.identity + ", not to " + identity
                    + ": check the data directory, the cluster ID and the member ID");
        }
    }

    private static MemberRecord read(SlotFile file, WalIdentity identity) throws IOException {
        try {
            return new MemberRecord(file.content().orElse(Bytes.EMPTY));
        } catch (MalformedFieldException _) {
            if (file.isDamaged() || file.content().isPresent()) {
                HostFile.MEMBER.ifDamaged().handle(file.path(), "neither copy is intact");
            }
            return MemberRecord.blank(identity);
        }
    }

    Path path() {
        return file.path();
    }

    /** The record as it is on the disk. Callers must not change it. */
    public MemberRecord saved() {
        return disk.saved();
    }

    /** Whether changes wait for room on the disk. Meanwhile, callers skip the changes that they can repeat later. */
    boolean isFull() {
        return disk.isFull();
    }

    /** Changes the record; {@code then} runs on the node loop once the change is durable. */
    void update(Consumer<MemberRecord> change, Runnable then) {
        changes.add(() -> {
            change.accept(next);
            waiting.add(then);
        });
        walLoop.execute(this::applyChanges);
    }

    /** Like {@link #update}, while the host opens and no loop uses this object yet. Blocks until the change is durable. */
    void updateAtOpen(Consumer<MemberRecord> change) throws IOException {
        change.accept(next);
        write();
        readLosses();
    }

    private void readLosses() {
        next.losses.keySet().stream().filter(next::needsRepair).forEach(lost::add);
    }

    /** Runs {@code then} on the node loop once all earlier changes are durable. */
    public void afterSave(Runnable then) {
        update(_ -> {}, then);
    }

    /** Writes the waiting changes, ahead of the caller's next write to the log. Blocks; not for the loops. */
    public void flush() {
        walLoop.executeAndWait(this::applyChanges);
    }

    private void applyChanges() {
        if (changes.isEmpty()) {
            return;
        }
        for (Runnable change = changes.poll(); change != null; change = changes.poll()) {
            change.run();
        }
        if (!isFull()) { // On a full disk, a retry is already scheduled.
            save();
        }
    }

    private void save() {
        try {
            write();
            waiting.forEach(nodeLoop::execute);
            waiting.clear();
        } catch (DiskFullException noRoom) {
            LOGGER.log(isFull() ? Level.DEBUG : Level.WARNING,
                    "cannot write " + file.path()
                            + " because the disk is full; retrying every second: "
                            + noRoom.getMessage());
            disk = new OnDisk(saved(), true);
            walLoop.schedule(this::save, RETRY_NANOS);
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    private void write() throws IOException {
        Bytes content = next.encode();
        if (isFull() || !file.content().orElse(Bytes.EMPTY).equals(content)) {
            file.write(content);
            disk = new OnDisk(new MemberRecord(content), false);
        }
    }

    /** Whether the record has no room for a further loss. After a restart, any group may then have one. */
    boolean mayLackLosses() {
        return saved().losses.size() == MemberRecord.LOSSES_MAX;
    }

    @Override
    public boolean has(long group) {
        return lost.contains(group);
    }

    @Override
    public boolean isQueued(long group) {
        Map<Long, Boolean> recorded = saved().losses;
        return recorded.size() == MemberRecord.LOSSES_MAX && has(group)
                && !recorded.containsKey(group);
    }

    @Override
    public boolean hasRecovered(long group) {
        return recovered.contains(group);
    }

    @Override
    public void add(long group) {
        recovered.remove(group);
        lost.add(group);
        update(record -> record.addLoss(group), () -> {});
    }

    @Override
    public void remove(long group, Runnable then) {
        recovered.add(group);
        lost.remove(group);
        update(record -> record.removeLoss(group), then);
    }

    /**
     * Stores a lost {@code run}, unless the record has it. Node loop.
     *
     * @param before makes further changes in the same write
     */
    void addLostRun(Run run, boolean isProvisional, Runnable before, Runnable then) {
        mayBeProvisional |= isProvisional;
        update(record -> {
            if (!record.lostRuns.contains(run)) {
                before.run();
                record.addLostRun(run);
                record.isProvisional = isProvisional;
            }
        }, then);
    }

    @Override
    public void votesBesidePeer() {
        if (mayBeProvisional) {
            mayBeProvisional = false;
            update(record -> record.isProvisional = false, () -> {});
        }
    }

    /** Forgets which groups have recovered in this run. */
    void forgetRecoveries() {
        recovered.clear();
    }

    /** Drops the loss and the peers' logs of a group that is destroyed, or new. */
    void forget(long group) {
        recovered.remove(group);
        lost.remove(group);
        update(record -> record.forget(group), () -> {});
    }
}
