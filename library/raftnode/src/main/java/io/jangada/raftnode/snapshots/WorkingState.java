// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.loops.Interrupts;
import io.jangada.wal.disk.FileDisk;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link DirectoryState} with the rows of its sessions. This class moves both to and from the group's {@link Saves} (ADR 36).
 *
 * <p>The application needs paths of the real file system. If the host has another {@code Disk}, as in the test kit, the files pass through
 * a temporary directory. Belongs to the thread that calls the state machine.
 */
public final class WorkingState {
    /** Finds a state behind wrappers, in the way of {@code SessionSearch}. */
    private static final ThreadLocal<@Nullable List<WorkingState>> FOUND = new ThreadLocal<>();

    private final DirectoryState<?> state;
    /** Sorted, so that equal tables give equal files. */
    private final Map<Bytes, Bytes> rows = new TreeMap<>(
            Comparator.comparing(Bytes::asByteBuffer));
    private @Nullable Saves saves;

    public WorkingState(DirectoryState<?> state) {
        this.state = state;
    }

    /** The state that {@link StateMachine#isPersistent} of {@code machine} reaches. */
    static Optional<WorkingState> in(StateMachine<?> machine) {
        List<WorkingState> outer = FOUND.get();
        List<WorkingState> found = new ArrayList<>();
        FOUND.set(found);
        try {
            return machine.isPersistent() ? found.stream().findFirst() : Optional.empty();
        } finally {
            FOUND.set(outer);
        }
    }

    /** Reports this state to the search of this thread, if there is one. */
    public void reached() {
        List<WorkingState> found = FOUND.get();
        if (found != null) {
            found.add(this);
        }
    }

    void attach(Saves next) {
        if (saves != null && !saves.sets.root.equals(next.sets.root)) {
            throw new IllegalArgumentException(
                    "this DirectoryStateMachine already saves into " + saves.sets.root
                            + ": create one for each group and host");
        }
        saves = next;
    }

    private Saves saves() {
        if (saves == null) {
            throw new IllegalStateException(
                    "no host has found the DirectoryStateMachine: let a state machine around it"
                            + " forward each call of isPersistent, on the caller's thread");
        }
        return saves;
    }

    /** Loads the last save, and returns its position. Without one, the application's data stays until the group has a state for it. */
    public AppliedState recover() throws IOException {
        AppliedState at = saves().open();
        if (at.index() > 0) {
            load();
        }
        return at;
    }

    /** Begins with an empty save. So a start always has one to go back to, however far the application's own files have come. */
    public void initialize(AppliedState first) throws IOException {
        saves().replace(first, FileTree::createEmpty);
        load();
    }

    public void restore(AppliedState at, InputStream in) throws IOException {
        saves().replace(at, (disk, directory) -> FileTree.readFrom(in, disk, directory));
        load();
    }

    /** Writes an application's {@code directory} as {@link #restore} reads it. */
    public static void writeAsStream(Path directory, OutputStream out) throws IOException {
        FileTree.scan(directory.toRealPath(), 0).withChecksums(() -> false).writeTo(out);
    }

    /** Loads the last save. The application gets a copy: through a hard link, it could change the only durable state. */
    public void load() throws IOException {
        Path scratch = newScratch();
        try {
            FileTree copy = saves().copyLastTo(scratch);
            loadRows(scratch.resolve(FileTree.SESSIONS));
            try {
                state.load(copy.state());
            } catch (Exception own) {
                throw new IOException("the state machine's load() has failed"
                        + (copy.isEmpty()
                                ? " for an empty directory, which stands for the first state: "
                                : ": ")
                        + own, own);
            }
        } finally {
            Interrupts.clear();
            FileSets.deleteOrLog(FileTree.REAL_DISK, scratch);
        }
    }

    /** Lets the application save, and notes the sizes of its files before the next command can append to them. */
    public StateSnapshot save(AppliedState at) throws IOException {
        Path scratch = newScratch();
        boolean isKept = false;
        try {
            Path directory = Files.createDirectories(scratch.resolve(FileTree.STATE));
            callSave(directory);
            FileTree tree = FileTree.scan(directory, saveRows(scratch.resolve(FileTree.SESSIONS)));
            isKept = isOnRealDisk();
            return isKept ? new Save(saves(), scratch, at, tree) : saves().begin(at, tree::copyTo);
        } finally {
            if (!isKept) {
                FileSets.deleteOrLog(FileTree.REAL_DISK, scratch);
            }
        }
    }

    private void callSave(Path directory) throws IOException {
        try {
            state.save(directory);
        } catch (Exception own) {
            throw new IOException("the state machine's save() has failed: " + own, own);
        } finally {
            Interrupts.clear();
        }
    }

    private Path newScratch() throws IOException {
        return isOnRealDisk() ? saves().newDirectory() : Files.createTempDirectory("jangada-state");
    }

    private boolean isOnRealDisk() {
        return saves().sets.disk instanceof FileDisk;
    }

    public void changeRows(Map<Bytes, Bytes> put, Set<Bytes> deleted) {
        rows.putAll(put);
        deleted.forEach(rows::remove);
    }

    public void readRows(BiConsumer<Bytes, Bytes> reader) {
        rows.forEach(reader);
    }

    /** Returns the size of the file; 0 if it needs none. The manifest has its version and its checksum. */
    private long saveRows(Path file) throws IOException {
        if (rows.isEmpty()) {
            return 0;
        }
        try (var out = new DataOutputStream(
                new BufferedOutputStream(Files.newOutputStream(file)))) {
            out.writeInt(rows.size());
            for (Map.Entry<Bytes, Bytes> row : rows.entrySet()) {
                for (Bytes field : List.of(row.getKey(), row.getValue())) {
                    out.writeInt(field.size());
                    out.write(field.toByteArray());
                }
            }
        }
        return Files.size(file);
    }

    private void loadRows(Path file) throws IOException {
        rows.clear();
        if (FileTree.REAL_DISK.exists(file)) {
            try (var in = new DataInputStream(
                    new BufferedInputStream(Files.newInputStream(file)))) {
                for (int left = in.readInt(); left > 0; left--) {
                    rows.put(readField(in), readField(in));
                }
            }
        }
    }

    private static Bytes readField(DataInputStream in) throws IOException {
        int size = in.readInt();
        byte[] field = in.readNBytes(Math.max(0, size));
        if (field.length != size) {
            throw new InvalidFilesException(
                    "a row of sessions has " + field.length + " bytes, not " + size);
        }
        return Bytes.wrap(field);
    }
}
