// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    private static final Logger LOGGER = System.getLogger(Wal.class.getName());
    /** The size of the first segment. A new member waits until it is allocated. */
    private static final long FIRST_SEGMENT_BYTES = 8L << 20;
    private static final int SEGMENTS_PER_GROUP = 4;
    /** The size of a reset with its mark and hard state, for up to some thousand members. */
    private static final int RESET_BYTES = 64 << 10;

    private final Disk disk;
    private final Path directory;
    private final WalConfig config;
    private final DirectoryLock lock;
    private final SegmentPreparer preparer;
    private final LogContent content;
    private final boolean isNew;
    private final long cutBytes;
    private final Map<Long, GroupTail> tails = new HashMap<>();
    private final BatchBuffer buffer = new BatchBuffer();
    private @Nullable GroupTail lastTail;
    private ActiveSegment active;
    private long nextBatch;
    private boolean lastBatchIsEmpty;
    private long writtenBytes;
    /** Whether the last write found no room, and may have written a part of the batch. */
    private boolean waitsForRoom;
    /**
     * Whether the next segment may already have its name. Its header tells where the active segment
     * ends, so the log must write nothing more to the active one.
     */
    private boolean mustRoll;
    private @Nullable IOException failure;
    private boolean closed;

    /** The segment in use; {@code end} is the position of the next batch. */
    record ActiveSegment(Segment segment, DiskFile file, RecordFormat format, long end) {

        ActiveSegment endingAt(long newEnd) {
            return new ActiveSegment(segment, file, format, newEnd);
        }

        SegmentHeader header() {
            return segment.header();
        }

        Path path() {
            return segment.path();
        }

        long fileBytes() {
            return header().fileBytes();
        }
    }

    private Wal(Disk disk, WalConfig config, DirectoryLock lock, SegmentPreparer preparer,
            LogReader found, boolean isNew) {
        this.disk = disk;
        this.directory = preparer.directory();
        this.config = config;
        this.lock = lock;
        this.preparer = preparer;
        this.active = found.active();
        this.nextBatch = found.nextBatch();
        this.lastBatchIsEmpty = found.lastBatchIsEmpty();
        this.mustRoll = found.hasUnusedSegment();
        this.content = found.content();
        this.cutBytes = found.cutBytes();
        this.isNew = isNew;
    }

    /** Like the other {@code open}, but the calling thread allocates the segments. */
    public static WalRecovery open(Disk disk, Path directory, WalConfig config,
            WalIdentity identity)
            throws IOException {
        return open(disk, directory, config, identity, Runnable::run);
    }

    /**
     * Opens the log in {@code directory}, or begins a new one there. This cuts an incomplete tail.
     * Before everything is checked, it writes only the file that locks the directory. A log in an
     * older format continues in a new segment.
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
            return new WalRecovery(wal, readAll(wal.groups()), wal.cutBytes, wal.isNew);
        } catch (IOException failed) {
            wal.failure = failed;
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
        disk.createDirectories(directory);
        DirectoryLock lock = disk.lock(directory);
        boolean opened = false;
        try {
            protect(disk, directory);
            var preparer = new SegmentPreparer(disk, directory, config.segmentBytes(), background);
            try (LogReader found = LogReader.read(disk, directory, config, identity)) {
                preparer.discard();
                boolean isNew = found.isEmpty();
                if (isNew) {
                    var header = new SegmentHeader(SegmentHeader.VERSION, identity,
                            found.nextSequence(), 0, 1,
                            Math.min(config.segmentBytes(), FIRST_SEGMENT_BYTES));
                    try (var first = new SegmentDraft(disk, preparer, header)) {
                        first.write(new BatchBuffer());
                        found.begin(first.name());
                    }
                } else {
                    found.cut();
                }
                Wal wal = new Wal(disk, config, lock, preparer, found, isNew);
                wal.leaveOldFormat();
                found.keepActiveOpen();
                opened = true;
                return wal;
            }
        } finally {
            if (!opened) {
                lock.close();
            }
        }
    }

    private static void protect(Disk disk, Path directory) throws IOException {
        for (String name : disk.list(directory)) {
            if (name.contains(SegmentHeader.SUFFIX)) { // This includes segments of damaged logs.
                disk.protect(directory.resolve(name));
            }
        }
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
     * their names. Segments that were renamed earlier are deleted. The directory then has no log.
     *
     * @return the number of renamed segments
     * @throws io.jangada.wal.disk.DirectoryLockedException if another process uses the
     *     directory
     */
    public static int setAside(Disk disk, Path directory) throws IOException {
        return DamagedSegments.setAside(disk, directory);
    }

    /** Whether this log was begun when it was opened. */
    public boolean isNew() {
        return isNew;
    }

    /** The groups of this log, in ascending order. Any thread. */
    public List<StoredGroup> groups() {
        return content.groups();
    }

    /** What this log durably has of {@code group}, now and after later forces. Any thread. */
    public StoredGroup group(long group) {
        return content.group(group);
    }

    /** The size of the segments before the one in use. */
    public long closedBytes() {
        return content.closedBytes();
    }

    /** The size of all batches that were written since the log was opened. */
    public long writtenBytes() {
        return writtenBytes;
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
        checkAlive();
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
                buffer.entry(group, entry, active.format());
                tail.appended(entry.index());
            }
            if (!hardState.isEmpty()) {
                HardState reached = upTo(tail.lastIndex(), hardState);
                buffer.hardState(group, reached, tail.lastIndex(), active.format());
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
     * @throws IllegalArgumentException if the mark is before the last one, or its membership is
     *     too large; nothing is buffered then
     * @throws WalFailedException if the log has failed
     * @throws WalFullException as {@link #append} does
     */
    public void mark(long group, SnapshotMark mark) throws WalException {
        checkAlive();
        int bodyBytes = ConfStateCodec.bytes(mark.confState());
        checkRecordBytes(bodyBytes);
        GroupTail tail = tail(group);
        tail.checkMark(mark);
        reserve(BatchBuffer.recordBytes(bodyBytes));
        tail.marked(mark);
        buffer.mark(group, mark, active.format());
    }

    /**
     * Buffers a reset of the group, which removes its mark and entries. The next mark may be before
     * the last one. The group's hard state stays until the next one. That one must follow in the
     * same batch, because the old one may commit removed entries. This method makes room for a mark
     * and that hard state.
     *
     * @throws WalFailedException if the log has failed
     * @throws WalFullException as {@link #append} does
     */
    public void reset(long group) throws WalException {
        checkAlive();
        GroupTail tail = tail(group);
        reserve(RESET_BYTES);
        tail.reset();
        buffer.reset(group, active.format());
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

    /**
     * The groups that prevent the deletion of the oldest segment. Empty while there are at most
     * {@value #SEGMENTS_PER_GROUP} segments for each group.
     *
     * @deprecated the log now rewrites the entries of such groups; to limit its size, use {@link #oldestHolders}
     */
    @Deprecated
    public Set<Long> holders() {
        return content.closedSegments().size() <= SEGMENTS_PER_GROUP * groups().size()
                ? Set.of()
                : oldestHolders().keySet();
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
        checkAlive();
        if (buffer.isEmpty()) {
            return;
        }
        waitsForRoom = true;
        if (!buffer.isSealed() && !fitsActiveSegment()) {
            roll(Rewrite.choose(content, config.segmentBytes()));
        }
        writeBatch();
        waitsForRoom = false;
        // This begins early, because a busy log may fill a segment faster than the next one can be
        // prepared. But a rarely used log should have only one segment.
        if (active.end() > active.fileBytes() / 16) {
            preparer.prepare();
        }
    }

    /**
     * Whether more than half of the segment is used, and the last attempt to allocate the next one
     * found no room. Each call starts another attempt in the background, so the answer may be
     * outdated.
     */
    public boolean isLow() {
        return active.end() > active.fileBytes() / 2 && preparer.isFull();
    }

    /**
     * Deletes the oldest segments in the background, as long as no group needs their entries. A
     * group needs the entries after its durable mark.
     *
     * @throws WalFailedException if the log has failed, or a deletion has
     */
    public void purge() throws WalException {
        checkAlive();
        try {
            content.takeUnneeded().forEach(segment -> preparer.remove(segment.path()));
            preparer.checkRemoved();
        } catch (IOException e) {
            throw failed("deleting old segments in " + directory, e);
        }
    }

    /**
     * Closes the log and releases the directory. Closing it again does nothing. Buffered records
     * that were not forced are dropped. If there is room, the log ends with an empty batch, which
     * tells the next start that the previous batch was durable.
     */
    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        buffer.clear();
        try {
            if (failure == null) {
                preparer.discard();
                if (!waitsForRoom) {
                    endCleanly();
                }
            } else {
                preparer.abandon();
            }
        } finally {
            try {
                active.file().close();
            } finally {
                lock.close();
            }
        }
    }

    private void endCleanly() throws WalFailedException {
        buffer.padding(active.format());
        if (!lastBatchIsEmpty && fitsActiveSegment()) {
            try {
                writeBatch();
            } catch (WalFullException ignored) {
                // The next start cuts an incomplete empty batch.
            }
        }
    }

    /** Whether the active segment can take the buffered records. */
    private boolean fitsActiveSegment() {
        return !mustRoll && active.end() + buffer.sealedBytes() <= active.fileBytes();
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
                    "a record of " + bodyBytes + " bytes, above the limit of "
                            + config.recordBytesMax());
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

    /*
     * If there was no room, this writes the same bytes again, all of them, and then forces them. So
     * each sector has either its old or its new content, whatever an earlier attempt has written,
     * and the next force covers everything that a failed one has dropped.
     */
    private void writeBatch() throws WalFailedException, WalFullException {
        int bytes = buffer.seal(active.format(), active.end(), nextBatch).remaining();
        ByteBuffer batch = buffer.withBlanks(active.format(), active.end(), active.fileBytes());
        long end = active.end() + bytes;
        try {
            active.file().write(batch, active.end());
            active.file().force();
        } catch (DiskFullException e) {
            throw new WalFullException("no room for the log in " + directory, e);
        } catch (IOException e) {
            throw failed("writing to " + active.path() + " at byte " + active.end(), e);
        }
        buffer.replay(content, active.segment(), active.end());
        active = active.endingAt(end);
        writtenBytes += bytes;
        nextBatch++;
        lastBatchIsEmpty = false;
        buffer.clear();
    }

    /** Continues in a segment with the current format, if there is room for one. */
    private void leaveOldFormat() throws WalException {
        if (active.header().version() < SegmentHeader.VERSION) {
            try {
                roll(Rewrite.NONE);
            } catch (WalFullException ignored) {
                // The next force tries again, if the old segment cannot take its batch.
            }
        }
    }

    private void roll(Rewrite rewrite) throws WalException {
        try {
            try {
                beginSegment(rewrite);
            } catch (DiskFullException | WalCorruptException notCopied) {
                if (rewrite.groups().isEmpty()) {
                    throw notCopied;
                }
                LOGGER.log(Level.WARNING,
                        "old entries not rewritten, the log keeps their segments: "
                                + notCopied.getMessage());
                beginSegment(Rewrite.NONE);
            }
        } catch (DiskFullException e) {
            throw new WalFullException("no room for the next segment in " + directory, e);
        } catch (IOException e) {
            throw failed("beginning a segment in " + directory, e);
        }
    }

    private void beginSegment(Rewrite rewrite) throws IOException {
        BatchBuffer checkpoint = new BatchBuffer();
        for (StoredGroup group : groups()) {
            if (!group.isEmpty()) {
                checkpoint.mark(group.group(), group.mark(), active.format());
                checkpoint.hardState(group.group(), group.hardState(), group.lastIndex(),
                        active.format());
            }
        }
        long needed = SegmentHeader.BYTES + rewrite.bytes() + checkpoint.sealedBytes()
                + buffer.sealedBytes();
        var header = new SegmentHeader(SegmentHeader.VERSION, active.header().identity(),
                active.header().sequence() + 1, active.end(), nextBatch,
                Math.max(needed, config.segmentBytes()));
        try (var draft = new SegmentDraft(disk, preparer, header)) {
            mustRoll = true;
            LogContent copies = new LogContent(disk);
            draft.write(checkpoint);
            rewrite.writeTo(draft, copies);
            ActiveSegment next = draft.name();
            active.file().close();
            content.endSegment(active.segment());
            content.rewritten(copies);
            active = next;
            nextBatch = draft.nextBatch();
            mustRoll = false;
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

    private void checkAlive() throws WalFailedException {
        if (failure != null) {
            throw new WalFailedException("the log in " + directory + " has failed before", failure);
        }
        if (closed) {
            throw new IllegalStateException("the log in " + directory + " is closed");
        }
    }

    private WalFailedException failed(String attempt, IOException cause) {
        failure = cause;
        return new WalFailedException(attempt + " failed: " + cause.getMessage()
                + "; the member must stop and recover from its disk", cause);
    }
}
