// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * A state machine with its own storage, which keeps only the promises that it must. Like a database without a log, it loses all commits
 * since the last flush in a crash. It has two files, which never change: its state, and a bulk of constant bytes. A result is the number of
 * lines.
 */
class DiskJournal implements StagedStateMachine<Integer> {
    static final Path DIRECTORY = Path.of("/state");
    static final Bytes BULK = Bytes.utf8("0123456789".repeat(30_000));
    private static final Path STATE_FILE = DIRECTORY.resolve("state");
    private static final Path BULK_FILE = DIRECTORY.resolve("bulk");

    final List<String> lines = new ArrayList<>();
    final Map<Bytes, Bytes> rows = new TreeMap<>(
            Comparator.comparing(Bytes::toByteArray, Arrays::compare));
    /** The calls of restore and restoreFiles. */
    final List<String> restores = new ArrayList<>();
    boolean takesFiles = true;
    Runnable beforeRestore = () -> {};
    AppliedState at = AppliedState.NONE;
    private final List<String> staged = new ArrayList<>();
    private final Disk disk;

    DiskJournal(Disk disk) {
        this.disk = disk;
    }

    @Override
    public boolean hasFileSnapshots() {
        return takesFiles;
    }

    @Override
    public AppliedState recover() throws IOException {
        staged.clear();
        if (disk.exists(STATE_FILE)) {
            load(read(STATE_FILE));
            assertThat(read(BULK_FILE)).isEqualTo(BULK);
        }
        return at;
    }

    @Override
    public void initialize(AppliedState first) {
        at = first;
    }

    @Override
    public Integer stage(Command command) throws IOException {
        staged.add(command.data().toUtf8());
        if (staged.getLast().equals("fail")) {
            throw new IOException("as asked");
        }
        return lines.size() + staged.size();
    }

    @Override
    public void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows) {
        lines.addAll(staged);
        staged.clear();
        rows.putAll(putRows);
        deletedRows.forEach(rows::remove);
        at = new AppliedState(last, at.confState());
    }

    @Override
    public void readSessionRows(BiConsumer<Bytes, Bytes> receiver) {
        rows.forEach(receiver);
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        at = new AppliedState(id, result);
    }

    @Override
    public StateSnapshot snapshot() {
        AppliedState then = at;
        Bytes saved = save();
        return new StateSnapshot() {
            @Override
            public AppliedState at() {
                return then;
            }

            @Override
            public void persist() throws IOException {
                flush();
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(saved.toByteArray());
            }

            @Override
            public AppliedState writeFiles(Path directory) throws IOException {
                return checkpoint(directory);
            }

            @Override
            public void close() {}
        };
    }

    void flush() throws IOException {
        if (!disk.exists(BULK_FILE)) {
            write(BULK_FILE, BULK);
        }
        write(STATE_FILE, save());
    }

    AppliedState checkpoint(Path directory) throws IOException {
        flush();
        disk.createDirectories(directory);
        disk.link(BULK_FILE, directory.resolve("bulk"));
        disk.link(STATE_FILE, directory.resolve("state"));
        return at;
    }

    @Override
    public void restore(AppliedState restored, InputStream in) throws IOException {
        beforeRestore.run();
        restores.add("stream");
        load(Bytes.wrap(in.readAllBytes()));
        at = restored;
        flush();
    }

    /** Has no state for a while, and takes the files away from the host one by one. */
    @Override
    public void restoreFiles(AppliedState restored, Path directory) throws IOException {
        beforeRestore.run();
        restores.add("files");
        disk.delete(STATE_FILE);
        disk.delete(BULK_FILE);
        for (String name : List.of("bulk", "state")) {
            disk.link(directory.resolve(name), DIRECTORY.resolve(name));
            disk.delete(directory.resolve(name));
            disk.syncDirectory(directory);
            disk.syncDirectory(DIRECTORY);
        }
        assertThat(recover()).isEqualTo(restored);
    }

    private Bytes save() {
        FieldWriter out = new FieldWriter().sizedBytes(at.encode());
        out.list(lines, line -> out.sizedBytes(Bytes.utf8(line)));
        out.list(rows.entrySet(), row -> out.sizedBytes(row.getKey()).sizedBytes(row.getValue()));
        return out.toBytes();
    }

    private void load(Bytes saved) {
        FieldReader in = new FieldReader(saved);
        at = AppliedState.decode(in.sizedBytes());
        lines.clear();
        lines.addAll(in.list(Integer.MAX_VALUE, () -> in.sizedBytes().toUtf8()));
        rows.clear();
        in.list(Integer.MAX_VALUE, () -> Map.entry(in.sizedBytes(), in.sizedBytes()))
                .forEach(row -> rows.put(row.getKey(), row.getValue()));
    }

    private void write(Path path, Bytes content) throws IOException {
        Path part = DIRECTORY.resolve("part");
        disk.delete(part);
        try (DiskFile file = disk.create(part)) {
            file.write(content.asByteBuffer(), 0);
            file.force();
        }
        disk.rename(part, path);
        disk.syncDirectory(DIRECTORY);
    }

    private Bytes read(Path path) throws IOException {
        try (DiskFile file = disk.open(path)) {
            byte[] content = new byte[(int) file.bytes()];
            file.read(ByteBuffer.wrap(content), 0);
            return Bytes.wrap(content);
        }
    }
}
