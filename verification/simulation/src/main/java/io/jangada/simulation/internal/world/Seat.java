// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.wal.disk.MemoryDisk;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The machine of a member. It keeps the disk and the store while the member's processes start and end. */
public final class Seat {

    private final long id;
    private final double rate;
    private final GroupStart how;
    private final List<Member> members;
    private final DiskTrouble trouble;
    private final QuietGroup quietGroup;
    private final Origin emptyOrigin;
    private List<Member> founders;
    private Origin origin;
    private MemoryDisk disk = MemoryDisk.withWindowsRules();
    private MemoryBackend backend = new MemoryBackend();
    private @Nullable ServerProcess process;
    private @Nullable Copy copy;
    private @Nullable Copy copyOfALoss;
    private int runs;
    private int version = Applier.VERSION;
    private boolean wasUpgraded;
    private boolean retired;
    private boolean hadDiskFault;
    private long recoversAt;

    /** A copy of the disk and of the store, taken during process number {@code run}. */
    private record Copy(MemoryDisk disk, MemoryBackend backend, Origin origin, int run) {}

    /**
     * Creates a machine with an empty disk.
     *
     * @param rate the rate of its clock
     * @param how how its process starts if the disk is empty
     * @param members the members in its configuration
     * @param trouble the faults of its disk, also after the disk is replaced
     * @param quietGroup the second group of its host
     * @param emptyOrigin the origin of an empty disk
     */
    Seat(long id, double rate, GroupStart how, List<Member> members, DiskTrouble trouble,
            QuietGroup quietGroup, Origin emptyOrigin) {
        this.quietGroup = quietGroup;
        this.emptyOrigin = emptyOrigin;
        origin = emptyOrigin;
        this.id = id;
        this.rate = rate;
        this.how = how;
        this.members = List.copyOf(members);
        founders = this.members;
        this.trouble = trouble;
    }

    public long id() {
        return id;
    }

    double rate() {
        return rate;
    }

    GroupStart how() {
        return how;
    }

    public List<Member> members() {
        return members;
    }

    /** The members with which the state begins. A server stores them at its first start, and keeps them when it is forced. */
    public List<Member> founders() {
        return founders;
    }

    public void founders(List<Member> stored) {
        founders = List.copyOf(stored);
    }

    public MemoryDisk disk() {
        return disk;
    }

    public DiskTrouble trouble() {
        return trouble;
    }

    public QuietGroup quietGroup() {
        return quietGroup;
    }

    /** Notes that the disk is full, fails a call, or loses data. */
    public void noteDiskFault() {
        hadDiskFault = true;
    }

    public boolean hadDiskFault() {
        return hadDiskFault;
    }

    public MemoryBackend backend() {
        return backend;
    }

    /** The origin that the member has stored. */
    public Origin origin() {
        return origin;
    }

    public void origin(Origin stored) {
        origin = stored;
    }

    /** Gives the machine a disk and a store that were prepared elsewhere. */
    public void insert(MemoryDisk withLog, MemoryBackend withState, Origin stored) {
        putBack(new Copy(withLog, withState, stored, runs));
    }

    public Optional<ServerProcess> process() {
        return Optional.ofNullable(process);
    }

    void process(ServerProcess started) {
        process = started;
        runs++;
    }

    /** The program version of the next process. */
    public int version() {
        return version;
    }

    /** Makes the next process run the next program version. */
    public void upgrade() {
        version = MemberFiles.NEXT_VERSION;
        wasUpgraded = true;
    }

    /** Makes the next process run the current program version again. */
    public void goBack() {
        version = Applier.VERSION;
    }

    /**
     * Whether the machine was upgraded, and has the older program again. The cluster's version may be too new for that
     * program.
     */
    boolean wentBack() {
        return wasUpgraded && version != MemberFiles.NEXT_VERSION;
    }

    /** The process has ended. The store loses everything that was not durable. */
    void ended() {
        process = null;
        backend = backend.afterCrash();
    }

    /**
     * Keeps a copy of the disk, unless it was restored and the member has not drawn its number yet. Such a copy is the same as a second
     * restore, which the peers must refuse (ADR 14).
     */
    public void copy() {
        if (origin.entered(id, 1).equals(origin)) {
            copy = new Copy(disk.copy(), backend.afterCrash(), origin, runs);
        }
    }

    public boolean hasCopy() {
        return copy != null;
    }

    /** Whether a process has started since the copy was made. Then the peers may know a run that the copy does not remember. */
    public boolean hasCopyOfAnEarlierRun() {
        return copy != null && copy.run() < runs;
    }

    /** Returns the copied disk, if there is a copy. */
    public Optional<MemoryDisk> olderDisk() {
        return Optional.ofNullable(copy).map(Copy::disk);
    }

    /** Replaces the disk by the copy. */
    public void rollBack() {
        if (copy != null) {
            putBack(copy);
        }
    }

    private void putBack(Copy old) {
        disk = old.disk().copy();
        backend = old.backend().afterCrash();
        origin = old.origin();
    }

    /** Keeps a copy for {@link #relapse}. Call it while the member recovers, so that the copy records the loss. */
    public void copyOfALoss() {
        copyOfALoss = new Copy(disk.copy(), backend.afterCrash(), origin, runs);
    }

    public boolean hasCopyOfALoss() {
        return copyOfALoss != null;
    }

    /** Replaces the disk by the copy that records a loss. */
    public void relapse() {
        if (copyOfALoss != null) {
            putBack(copyOfALoss);
            copyOfALoss = null;
        }
    }

    /** Replaces the disk by an empty one. */
    public void wipe() {
        quietGroup.lost();
        disk = MemoryDisk.withWindowsRules();
        backend = new MemoryBackend();
        origin = emptyOrigin;
        dropCopies();
    }

    public void dropCopies() {
        copy = null;
        copyOfALoss = null;
    }

    /** RarePoints the member as removed, so that it never starts again. */
    void retire() {
        retired = true;
    }

    boolean isRetired() {
        return retired;
    }

    /**
     * Notes that the member has lost data. It must apply {@code index} to recover. An
     * index of 0 counts as 1.
     */
    void recoversAt(long index) {
        noteDiskFault();
        quietGroup.lost();
        recoversAt = Math.max(recoversAt, Math.max(1, index));
    }

    /**
     * Checks whether the member has recovered. Call it often, because the process may end at any
     * time.
     */
    void look() {
        if (recoversAt > 0 && process != null
                && Witnesses.hasRecovered(process.node(), recoversAt)) {
            recoversAt = 0;
        }
    }

    /** Whether the member lost data and has not recovered it. */
    public boolean isRecovering() {
        look();
        return recoversAt > 0;
    }
}
