// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the files of etcd's log. Each file is a sequence of records (etcd: server/storage/wal, decoder.go and wal.go). A record has its
 * length, a type, a checksum of all contents so far, and its content. For one thread; use it once.
 */
final class EtcdLogReader {
    static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.wal");

    /**
     * The maximum total length of the entries, which an import holds in memory twice. etcd's database is seldom far behind its log, since
     * etcd writes it every 100 ms or 10,000 requests.
     */
    private static final long ENTRY_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;
    private static final String ALTERNATIVE = ". If this blocks the migration, migrate with a snapshot instead:"
            + " see docs/server/moving.md#by-a-snapshot";
    private static final int SECTOR_BYTES = 512;
    private static final long LENGTH_MASK = 0x00ff_ffff_ffff_ffffL;

    private static final int METADATA = 1;
    private static final int ENTRY = 2;
    private static final int STATE = 3;
    private static final int CHECKSUM = 4;
    private static final int SNAPSHOT = 5;

    private final long applied;
    private final Predicate<Entry> filter;
    private final List<Entry> entries = new ArrayList<>();
    /** The term of the entries from each index on, also for those that are not wanted. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>();
    private final long entryBytesMax;
    private final ChainedCrc crc = new ChainedCrc();
    private long entryBytes;
    private long lastIndex;
    private long clusterId;
    private long memberId;
    private long term;
    private long vote;
    private long commit;
    private long snapshotIndex;

    EtcdLogReader(long applied, Predicate<Entry> filter) {
        this(applied, filter, ENTRY_BYTES_MAX);
    }

    EtcdLogReader(long applied, Predicate<Entry> filter, long entryBytesMax) {
        this.applied = applied;
        this.filter = filter;
        this.lastIndex = applied;
        this.entryBytesMax = entryBytesMax;
    }

    EtcdLog read(Path directory) throws IOException {
        List<Path> files = files(directory);
        for (int i = 0; i < files.size(); i++) {
            read(files.get(i), i == files.size() - 1);
        }
        if (memberId == 0) {
            throw new SnapshotRefusedException(
                    "etcd's write-ahead log in " + directory
                            + " is incomplete: it has no member ID" + ALTERNATIVE);
        }
        if (commit > lastIndex) {
            throw new SnapshotRefusedException("etcd's write-ahead log in " + directory
                    + " is incomplete: it ends with index " + lastIndex + ", but index " + commit
                    + " is committed" + ALTERNATIVE);
        }
        return new EtcdLog(clusterId, memberId, term, vote, commit, snapshotIndex, entries);
    }

    /* All files from the one that has the first wanted entry. */
    private List<Path> files(Path directory) throws IOException {
        List<Path> all;
        try (Stream<Path> listed = Files.isDirectory(directory)
                ? Files.list(directory)
                : Stream.empty()) {
            all = listed.filter(file -> NAME.matcher(name(file)).matches()).sorted().toList();
        }
        int first = all.size() - 1;
        while (first >= 0 && number(all.get(first), 17) > applied + 1) {
            first--;
        }
        if (first < 0) {
            throw new SnapshotRefusedException(all.isEmpty()
                    ? "etcd's write-ahead log is not in " + directory
                            + ": set --wal-dir to the directory that contains it"
                    : "etcd's write-ahead log in " + directory
                            + " is missing the entries that follow index " + applied
                            + ", the last one applied to etcd's database" + ALTERNATIVE);
        }
        List<Path> wanted = all.subList(first, all.size());
        for (int i = 1; i < wanted.size(); i++) {
            if (number(wanted.get(i), 0) != number(wanted.get(i - 1), 0) + 1) {
                throw new SnapshotRefusedException(
                        "etcd's write-ahead log is incomplete: a file is missing before "
                                + wanted.get(i) + ALTERNATIVE);
            }
        }
        return wanted;
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static long number(Path file, int from) {
        return HexFormat.fromHexDigitsToLong(name(file), from, from + 16);
    }

    private void read(Path file, boolean isLast) throws IOException {
        long size = Files.size(file);
        try (DataInputStream in = new DataInputStream(
                new BufferedInputStream(Files.newInputStream(file), 1 << 16))) {
            long at = 0;
            while (size - at >= Long.BYTES) {
                long frame = Long.reverseBytes(in.readLong());
                if (frame == 0) {
                    return; // The rest of the file was preallocated.
                }
                long bytes = frame & LENGTH_MASK;
                long padding = frame < 0 ? (frame >>> 56) & 7 : 0;
                at += Long.BYTES;
                boolean isWhole = bytes + padding <= size - at;
                byte[] record = isWhole
                        ? in.readNBytes(Math.toIntExact(bytes + padding))
                        : new byte[0];
                if (!isWhole || !isRead(record, (int) bytes)) {
                    if (isLast && (!isWhole || isTorn(record, at))) {
                        return;
                    }
                    throw new SnapshotRefusedException(
                            "etcd's write-ahead log is corrupt: " + file + " at offset " + at
                                    + ALTERNATIVE);
                }
                at += bytes + padding;
            }
        }
    }

    /** Whether a sector was never written (etcd: isTornEntry). */
    private static boolean isTorn(byte[] record, long at) {
        int from = 0;
        while (from < record.length) {
            int left = SECTOR_BYTES - (int) ((at + from) % SECTOR_BYTES);
            int end = Math.min(record.length, from + left);
            boolean isBlank = true;
            for (int i = from; i < end; i++) {
                isBlank &= record[i] == 0;
            }
            if (isBlank) {
                return true;
            }
            from = end;
        }
        return false;
    }

    private boolean isRead(byte[] frame, int bytes) throws IOException {
        UnknownFieldSet record;
        try {
            record = parse(UnsafeByteOperations.unsafeWrap(frame, 0, bytes));
        } catch (InvalidProtocolBufferException _) {
            return false;
        }
        int type = (int) number(record, 1);
        int expectedCrc = (int) number(record, 2);
        if (type == CHECKSUM) { // The first record of a file has the checksum at the end of the previous file.
            boolean fits = crc.value() == 0 || crc.value() == expectedCrc;
            crc.continueFrom(expectedCrc);
            return fits;
        }
        ByteString content = bytes(record, 3);
        crc.update(content);
        if (crc.value() != expectedCrc) {
            return false;
        }
        content(type, parse(content));
        return true;
    }

    private void content(int type, UnknownFieldSet content) throws IOException {
        switch (type) {
            case METADATA -> {
                memberId = number(content, 1);
                clusterId = number(content, 2);
            }
            case ENTRY -> entry(content);
            case STATE -> {
                term = number(content, 1);
                vote = number(content, 2);
                commit = number(content, 3);
            }
            case SNAPSHOT -> snapshot(number(content, 1), number(content, 2));
            default -> throw new SnapshotRefusedException(
                    "etcd's write-ahead log has a record of type " + type
                            + ", which this release of Jangada cannot import" + ALTERNATIVE);
        }
    }

    /* A snapshot from the leader replaces a log that conflicts with it, but the old entries stay in the file (Raft thesis 5.1). */
    private void snapshot(long index, long snapshotTerm) {
        snapshotIndex = index;
        Map.Entry<Long, Long> logged = terms.floorEntry(index);
        if (logged != null && logged.getValue() != snapshotTerm) {
            truncateTo(applied);
            terms.clear();
        }
    }

    private void truncateTo(long index) {
        lastIndex = index;
        while (!entries.isEmpty() && entries.getLast().index() > index) {
            entryBytes -= entries.removeLast().data().size();
        }
    }

    /* An entry replaces an earlier one with the same index, and all entries after it. */
    private void entry(UnknownFieldSet content) throws IOException {
        long index = number(content, 3);
        long entryTerm = number(content, 2);
        terms.tailMap(index, true).clear();
        if (terms.isEmpty() || terms.lastEntry().getValue() != entryTerm) {
            terms.put(index, entryTerm);
        }
        if (index <= applied) {
            truncateTo(applied);
            return;
        }
        if (index > lastIndex + 1) {
            throw new SnapshotRefusedException("etcd's write-ahead log has a gap: entry " + index
                    + " follows entry " + lastIndex + ALTERNATIVE);
        }
        truncateTo(index - 1);
        lastIndex = index;
        Entry entry = new Entry(entryTerm, index, type(number(content, 1)),
                Bytes.wrap(bytes(content, 4).toByteArray()));
        if (filter.test(entry)) {
            keep(entry);
        }
    }

    private void keep(Entry entry) throws SnapshotRefusedException {
        entryBytes += entry.data().size();
        if (entryBytes > entryBytesMax) {
            throw new SnapshotRefusedException("etcd's write-ahead log has more than "
                    + entryBytesMax
                    + " bytes of entries that its database lacks, a quarter of the heap. The import holds these"
                    + " entries in memory, and may use at most that quarter. Start this"
                    + " member with a larger heap");
        }
        entries.add(entry);
    }

    private static EntryType type(long number) {
        if (number == 0) {
            return EntryType.NORMAL;
        }
        return number == 1 ? EntryType.CONF_CHANGE : EntryType.CONF_CHANGE_V2;
    }

    private static UnknownFieldSet parse(ByteString message)
            throws InvalidProtocolBufferException {
        return UnknownFieldSet.parseFrom(message);
    }

    private static long number(UnknownFieldSet message, int field) {
        List<Long> found = message.getField(field).getVarintList();
        return found.isEmpty() ? 0 : found.getLast();
    }

    private static ByteString bytes(UnknownFieldSet message, int field) {
        List<ByteString> found = message.getField(field).getLengthDelimitedList();
        return found.isEmpty() ? ByteString.EMPTY : found.getLast();
    }
}
