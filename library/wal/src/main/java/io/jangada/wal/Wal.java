// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of all groups of a member, with entries, hard states and snapshot marks. It
 * consists of segment files that are allocated in advance. Belongs to one thread, the WAL loop.
 *
 * <p>{@link #append} and {@link #mark} buffer records. {@link #force} makes them all durable as one
 * batch, with one write and one force. Only then may the member acknowledge them. Recovery finds
 * either the whole batch or nothing of it. A batch is never split over segments, and is written
 * only after the force of the previous one has returned.
 *
 * <p>Each segment begins with the hard state and mark of every group. So earlier segments are only
 * needed for their entries, and {@link #purge} deletes them once the marks cover all of these.
 * If a few entries keep many segments, the next segment begins with a {@linkplain Rewrite copy} of them.
 *
 * <p>After a failed write or force, the log accepts nothing more. It is unknown whether the last
 * batch is durable, so the member never acknowledges it, and never forces it again. The member
 * stops and recovers from its disk. A full disk is no such failure: once there is room, the log
 * writes the whole batch again.
 */
public final class Wal implements Closeable {
    /** The size of a reset with its mark and hard state, for up to some thousand members. */
    private static final int RESET_BYTES = 64 << 10;

    private final WalConfig config;
    private final Segments segments;
    private final LogContent content;
    private final Map<Long, GroupTail> tails = new HashMap<>();
    private final BatchBuffer buffer = new BatchBuffer();
    private @Nullable GroupTail lastTail;

    private Wal(WalConfig config, Segments segments) {
        this.config = config;
        this.segments = segments;
        content = segments.content();
    }

    /** Like the other {@code open}, but the calling thread allocates the segments. */
    public static WalRecovery open(Disk disk, Path directory, WalConfig config,
            WalIdentity identity)
            throws IOException {
        return open(disk, directory, config, identity, Runnable::run);
    }

    /**
     * Opens the log in {@code directory}, or begins a new one there. This cuts an incomplete tail.
     * Until it has checked the whole log, it writes only the file that locks the directory. A log
     * in an older format continues in a new segment.
     *
     * @param background allocates the next segment; may run it in the calling thread
     * @throws io.jangada.wal.disk.DirectoryLockedException if another process uses the
     *     directory
     * @throws WalCorruptException if the damage may affect acknowledged data
     * @throws WalIdentityException if the log belongs to another member
     * @throws WalVersionException if this program cannot read the log's format
     */
    public static WalRecovery open(Disk disk, Path directory, WalConfig config,
            WalIdentity identity,
            Executor background) throws IOException {
        Wal wal = openLazily(disk, directory, config, identity, background);
        try {
            return new WalRecovery(wal, readAll(wal.groups()), wal.segments.cutBytes(),
                    wal.isNew());
        } catch (IOException failed) {
            wal.segments.fail(failed);
            wal.close();
            throw failed;
        }
    }

    /**
     * Like {@link #open}, but leaves the entries on the disk. So the log may be larger than the heap. {@link #groups} has what it found.
     *
     * @throws IOException as {@link #open} does
     */
    public static Wal openLazily(Disk disk, Path directory, WalConfig config, WalIdentity identity,
            Executor background) throws IOException {
        return new Wal(config, Segments.open(disk, directory, config, identity, background));
    }

    /**
     * Reads the content of the log in {@code directory}, as {@link #open} would return it, in
     * ascending order of groups. Changes nothing. Nobody may write to the log meanwhile.
     *
     * @throws IOException as {@link #open} does
     */
    public static List<WalRecovery.Group> read(Disk disk, Path directory, WalConfig config,
            WalIdentity identity) throws IOException {
        try (LogReader found = LogReader.read(disk, directory, config, identity)) {
            return readAll(found.content().groups());
        }
    }

    /**
     * Like {@link #read}, but the entries stay on the disk.
     *
     * @throws IOException as {@link #open} does
     */
    public static List<StoredGroup> readLazily(Disk disk, Path directory, WalConfig config,
            WalIdentity identity) throws IOException {
        try (LogReader found = LogReader.read(disk, directory, config, identity)) {
            return found.content().groups();
        }
    }

    /**
     * Like {@link #read}, but for one group, whose entries stay on the disk.
     *
     * @throws IOException as {@link #open} does
     */
    public static StoredGroup readLazily(Disk disk, Path directory, WalConfig config,
            WalIdentity identity, long group) throws IOException {
        try (LogReader found = LogReader.read(disk, directory, config, identity)) {
            return found.content().group(group);
        }
    }

    private static List<WalRecovery.Group> readAll(List<StoredGroup> groups) throws IOException {
        List<WalRecovery.Group> all = new ArrayList<>();
        for (StoredGroup group : groups) {
            all.add(group.readAll());
        }
        return all;
    }

    /**
     * Renames the segments of a damaged log for later analysis: {@code .damaged} is appended to
     * their names. Segments that were renamed earlier stay. The directory then has no log.
     *
     * @return the number of renamed segments
     * @throws io.jangada.wal.disk.DirectoryLockedException if another process uses the
     *     directory
     */
    public static int setAside(Disk disk, Path directory) throws IOException {
        return DamagedSegments.setAside(disk, directory);
    }

    /** Whether opening this log created it. */
    public boolean isNew() {
        return segments.isNew();
    }

    /** The groups of this log, in ascending order. Any thread. */
    public List<StoredGroup> groups() {
        return content.groups();
    }

    /** The durable part of {@code group}'s log. Later forces update the result. Any thread. */
    public StoredGroup group(long group) {
        return content.group(group);
    }

    /** The size of the segments before the one in use. */
    public long closedBytes() {
        return content.closedBytes();
    }

    /**
     * Limits the size of the closed segments. They may exceed {@code closedBytesMax} by four segments, and by four times the entries of
     * those groups that do not do what {@code listener} hears. A later call replaces both values. By default there is no limit.
     *
     * @throws IllegalArgumentException if the limit is negative
     */
    public void limit(long closedBytesMax, SpaceListener listener) {
        if (closedBytesMax < 0) {
            throw new IllegalArgumentException(
                    "closedBytesMax is " + closedBytesMax + ", must be at least 0");
        }
        segments.planner().limit(closedBytesMax, requireNonNull(listener, "listener"));
    }

    /** The size of all batches that were written since the log was opened. */
    public long writtenBytes() {
        return segments.writtenBytes();
    }

    /**
     * Buffers entries and a hard state. The entries replace those of the group from the first one's
     * index on. After a crash, recovery finds both the entries and the hard state, or neither. If
     * the append is larger than a batch, the log forces it in parts. Each part has the hard state,
     * with a commit index that does not exceed the part. So if a member recovers a second change of
     * membership, it also knows that the first one is committed.
     *
     * @param hardState {@link HardState#EMPTY} if it has not changed
     * @throws IllegalArgumentException if the entries are not consecutive, leave a gap, begin
     *     before the mark, or one is too large, or if the commit index is beyond the log; nothing
     *     is buffered then
     * @throws WalFailedException if the log has failed
     * @throws WalFullException as {@link #force} does; append the part that is not buffered
     *     again
     */
    public void append(long group, HardState hardState, List<Entry> entries) throws WalException {
        segments.checkAlive();
        GroupTail tail = tail(group);
        check(tail, hardState, entries);
        if (hardState.isEmpty() && entries.isEmpty()) {
            return;
        }
        int from = 0;
        do {
            int to = endOfPart(entries, from);
            for (int i = from; i < to; i++) {
                Entry entry = entries.get(i);
                buffer.entry(group, entry, segments.format());
                tail.appended(entry.index());
            }
            if (!hardState.isEmpty()) {
                HardState reached = upTo(tail.lastIndex(), hardState);
                buffer.hardState(group, reached, tail.lastIndex(), segments.format());
            }
            from = to;
        } while (from < entries.size());
    }

    /**
     * The end of the entries that fit into one batch from {@code from} on; at least one does. Makes
     * room for them and a hard state.
     */
    private int endOfPart(List<Entry> entries, int from) throws WalException {
        long bytes = BatchBuffer.recordBytes(BatchBuffer.HARD_STATE_BYTES);
        int to = from;
        while (to < entries.size()) {
            long more = BatchBuffer.recordBytes(entries.get(to).data().size());
            if (to > from && bytes + more > config.batchBytesMax()) {
                break;
            }
            bytes += more;
            to++;
        }
        reserve(bytes);
        return to;
    }

    private static HardState upTo(long lastIndex, HardState state) {
        return state.commit() <= lastIndex
                ? state
                : new HardState(state.term(), state.vote(), lastIndex);
    }

    /**
     * Buffers a mark. If the group's log has the mark's entry, the entries after it stay.
     * Otherwise, the mark belongs to a snapshot that replaces the group's log.
     *
     * <p>The snapshot must already be durable, because recovery drops the entries up to the mark.
     * The core starts only if the commit index reaches the mark. So after the mark of a received
     * snapshot, {@link #append} the hard state before you call {@link #force}. That append must fit
     * into {@link WalConfig#batchBytesMax}, or the log forces the mark alone first.
     *
     * @throws IllegalArgumentException if the mark is before the last one, or its membership is
     *     too large; nothing is buffered then
     * @throws WalFailedException if the log has failed
     * @throws WalFullException as {@link #append} does
     */
    public void mark(long group, SnapshotMark mark) throws WalException {
        segments.checkAlive();
        int bodyBytes = ConfStateCodec.bytes(mark.confState());
        checkRecordBytes(bodyBytes);
        GroupTail tail = tail(group);
        tail.checkMark(mark);
        reserve(BatchBuffer.recordBytes(bodyBytes));
        tail.marked(mark);
        buffer.mark(group, mark, segments.format());
    }

    /**
     * Buffers a reset of the group, which removes its mark and entries. The next mark may be before
     * the last one. The reset keeps the hard state, whose commit index may point at removed
     * entries. So the caller must append a new hard state in the same batch. This method makes room
     * for a mark and that hard state.
     *
     * @throws WalFailedException if the log has failed
     * @throws WalFullException as {@link #append} does
     */
    public void reset(long group) throws WalException {
        segments.checkAlive();
        GroupTail tail = tail(group);
        reserve(RESET_BYTES);
        tail.reset();
        buffer.reset(group, segments.format());
    }

    /**
     * Removes a group's mark and entries, durably. Its term and vote stay, because the member has
     * promised them.
     *
     * @return the remaining hard state
     * @throws WalFailedException if the log has failed
     * @throws WalFullException as {@link #append} does
     */
    public HardState discard(long group) throws WalException {
        HardState last = group(group).hardState();
        HardState promised = new HardState(last.term(), last.vote(), 0);
        reset(group);
        append(group, promised, List.of());
        force();
        purge();
        return promised;
    }

    /** The groups that prevent the deletion of the oldest closed segment, each with the index that its mark must reach. */
    public Map<Long, Long> oldestHolders() {
        return content.oldestHolders();
    }

    /**
     * Makes all buffered records durable, with one write and one force. Does nothing if there are
     * none.
     *
     * @throws WalFullException if there is no room for the next segment, or for the batch in a
     *     file with holes or on a copy-on-write file system. All records stay buffered; call this
     *     again later
     * @throws WalFailedException if a write or a force has failed, now or earlier
     */
    public void force() throws WalException {
        segments.checkAlive();
        if (!buffer.isEmpty()) {
            segments.write(buffer);
        }
    }

    /**
     * Whether more than half of the segment is used, and the last attempt to allocate the next one
     * found no room. Each call starts another attempt in the background, so the answer may be
     * outdated. Only after the first failure, the call waits for that attempt.
     */
    public boolean isLow() {
        return segments.isLow();
    }

    /**
     * Deletes the oldest segments in the background, as long as no group needs their entries. A
     * group needs the entries after its durable mark. If few entries keep the log far beyond its
     * {@linkplain #limit limit}, the call first copies them into a new segment.
     *
     * @throws WalFailedException if the log has failed, or a deletion has
     */
    public void purge() throws WalException {
        segments.checkAlive();
        segments.purge();
    }

    /**
     * Closes the log and releases the directory. Closing it again does nothing. Buffered records
     * that were not forced are dropped. If there is room, the log ends with an empty batch, which
     * tells the next start that the previous batch was durable.
     */
    @Override
    public void close() throws IOException {
        segments.close(buffer);
    }

    private void check(GroupTail tail, HardState hardState, List<Entry> entries) {
        long lastIndexThen = tail.lastIndex();
        if (!entries.isEmpty()) {
            tail.checkEntries(entries);
            lastIndexThen = entries.getLast().index();
        }
        for (int i = 0; i < entries.size(); i++) {
            checkRecordBytes(entries.get(i).data().size());
        }
        tail.checkHardState(hardState, lastIndexThen);
    }

    private void checkRecordBytes(int bodyBytes) {
        if (bodyBytes > config.recordBytesMax()) {
            throw new IllegalArgumentException(
                    "a log record of " + bodyBytes + " bytes exceeds the limit of "
                            + config.recordBytesMax() + " bytes (recordBytesMax)");
        }
    }

    /**
     * Forces the buffered records if the batch waits for room, or if {@code recordsBytes} more
     * would exceed its limit.
     */
    private void reserve(long recordsBytes) throws WalException {
        long bytes = buffer.sealedBytes() + recordsBytes;
        if (buffer.isSealed() || (bytes > config.batchBytesMax() && !buffer.isEmpty())) {
            force();
        }
    }

    private GroupTail tail(long group) {
        GroupTail last = lastTail;
        if (last == null || last.group() != group) {
            last = tails.computeIfAbsent(group, id -> new GroupTail(group(id)));
            lastTail = last;
        }
        return last;
    }
}
