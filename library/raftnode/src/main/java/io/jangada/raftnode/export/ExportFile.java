// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.export;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.log.LogTail;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The file of an export. Numbers are big-endian, and a list begins with its length as an int. For one thread, which it blocks.
 *
 * <pre>
 * long        magic number
 * int         version of the format
 * long        ID of the cluster
 * long        group
 * 2 longs     term and index of the state
 * 4 lists     voters, learners, outgoing voters and next learners there, as longs
 * byte        whether that configuration is left automatically
 * list        later entries: term, index, type as a byte, size as an int, data
 * bytes       the state, as the state machine writes it
 * int         CRC-32C of all the above
 * </pre>
 */
record ExportFile(Disk disk, Path path) {

    private static final long MAGIC = 0x4a4e474445585054L; // JNGDEXPT
    private static final int VERSION = 1;
    private static final int BUFFER_BYTES = 1 << 16;
    /** In the order of their numbers in the file. */
    private static final List<EntryType> TYPES = List.of(EntryType.NORMAL, EntryType.CONF_CHANGE,
            EntryType.CONF_CHANGE_V2);

    /** Everything before the state. */
    record Head(long clusterId, long group, LogTail tail) {}

    /** Receives the content of an intact file. */
    interface Reader<T> {
        T read(Head head, InputStream state) throws IOException;
    }

    /**
     * Writes or replaces the file. It gets its name only when it is complete and durable.
     *
     * @param stopped whether to give up; asked before each write
     */
    void write(Head head, StateWriter state, BooleanSupplier stopped) throws IOException {
        Path part = path.resolveSibling(path.getFileName() + ".part");
        disk.delete(part);
        try {
            try (DiskFile file = disk.create(part)) {
                CRC32C crc = new CRC32C();
                var out = new DataOutputStream(new CheckedOutputStream(
                        new BufferedOutputStream(new Output(file, stopped), BUFFER_BYTES), crc));
                writeHead(head, out);
                state.writeTo(out);
                out.writeInt((int) crc.getValue());
                out.flush();
                file.force();
            }
            disk.rename(part, path);
        } finally {
            disk.delete(part);
        }
        // On Windows, an absolute path gains a drive letter, which a disk in memory does not know.
        Path withParent = path.getParent() == null ? path.toAbsolutePath() : path;
        disk.syncDirectory(Objects.requireNonNull(withParent.getParent()));
    }

    private static void writeHead(Head head, DataOutputStream out) throws IOException {
        out.writeLong(MAGIC);
        out.writeInt(VERSION);
        out.writeLong(head.clusterId());
        out.writeLong(head.group());
        AppliedState base = head.tail().base();
        out.writeLong(base.last().term());
        out.writeLong(base.index());
        ConfState members = base.confState();
        for (List<Long> ids : List.of(members.voters(), members.learners(),
                members.votersOutgoing(), members.learnersNext())) {
            out.writeInt(ids.size());
            for (long id : ids) {
                out.writeLong(id);
            }
        }
        out.writeBoolean(members.autoLeave());
        out.writeInt(head.tail().entries().size());
        for (Entry entry : head.tail().entries()) {
            out.writeLong(entry.term());
            out.writeLong(entry.index());
            out.writeByte(TYPES.indexOf(entry.type()));
            out.writeInt(entry.data().size());
            out.write(entry.data().toByteArray());
        }
    }

    /**
     * Checks the whole file, and then gives it to {@code reader}.
     *
     * @throws IOException if the file is no export, is damaged, or has a newer format
     */
    <T> T read(Reader<T> reader) throws IOException {
        try (DiskFile file = disk.open(path)) {
            check(file);
            DataInputStream in = input(file, 0, file.bytes() - Integer.BYTES);
            in.skipNBytes(Long.BYTES);
            int version = in.readInt();
            if (version != VERSION) {
                throw new IOException(path + " has format version " + version
                        + ", but this program reads version " + VERSION
                        + ": use the release that wrote the export");
            }
            return reader.read(readHead(in), in);
        }
    }

    private void check(DiskFile file) throws IOException {
        long end = file.bytes() - Integer.BYTES;
        if (end < Long.BYTES + Integer.BYTES || input(file, 0, Long.BYTES).readLong() != MAGIC) {
            throw new IOException(
                    path + " is not a group export: use a file that RaftNode.export or jangada"
                            + " groups export wrote");
        }
        CRC32C crc = new CRC32C();
        new CheckedInputStream(input(file, 0, end), crc)
                .transferTo(OutputStream.nullOutputStream());
        if (input(file, end, file.bytes()).readInt() != (int) crc.getValue()) {
            throw new IOException(
                    path + " is corrupt or truncated: its checksum does not match. Use an intact"
                            + " copy of the export");
        }
    }

    private static Head readHead(DataInputStream in) throws IOException {
        long clusterId = in.readLong();
        long group = in.readLong();
        AppliedState base = new AppliedState(new EntryId(in.readLong(), in.readLong()),
                new ConfState(ids(in), ids(in), ids(in), ids(in), in.readBoolean()));
        List<Entry> entries = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            entries.add(new Entry(in.readLong(), in.readLong(), TYPES.get(in.readByte()),
                    Bytes.wrap(in.readNBytes(in.readInt()))));
        }
        return new Head(clusterId, group, new LogTail(base, entries));
    }

    private static List<Long> ids(DataInputStream in) throws IOException {
        List<Long> ids = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            ids.add(in.readLong());
        }
        return ids;
    }

    private static DataInputStream input(DiskFile file, long from, long to) {
        return new DataInputStream(
                new BufferedInputStream(new Input(file, from, to), BUFFER_BYTES));
    }

    /** Appends to an empty file. Closing leaves the file open. */
    private static final class Output extends OutputStream {
        private final DiskFile file;
        private final BooleanSupplier stopped;
        private long position;

        Output(DiskFile file, BooleanSupplier stopped) {
            this.file = file;
            this.stopped = stopped;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[]{(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int from, int count) throws IOException {
            if (stopped.getAsBoolean()) {
                throw new InterruptedIOException(
                        "the export was cancelled, because the group has stopped");
            }
            file.write(ByteBuffer.wrap(source, from, count), position);
            position += count;
        }
    }

    /** Reads a part of a file. Closing leaves the file open. */
    private static final class Input extends InputStream {
        private final DiskFile file;
        private final long end;
        private long position;

        Input(DiskFile file, long position, long end) {
            this.file = file;
            this.position = position;
            this.end = end;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int from, int count) throws IOException {
            int read = file.read(
                    ByteBuffer.wrap(target, from, (int) Math.min(count, end - position)), position);
            position += read;
            return read == 0 && count > 0 ? -1 : read;
        }
    }
}
