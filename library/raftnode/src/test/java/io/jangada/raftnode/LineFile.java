// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Lines in a file that only grows. A save links that file, and a load moves it. So a command that is applied twice shows. */
final class LineFile implements DirectoryState<Integer> {
    static final String NAME = "a b/-c=%d/NUL.lines";

    interface Hook {
        void run(Path directory) throws Exception;
    }

    final Path file;
    Hook afterSave = _ -> {};
    Hook beforeLoad = _ -> {};
    /** The result of each save. */
    Future<?> saved = CompletableFuture.completedFuture(null);
    /** Whether an empty state saves no file, and whether it says so. */
    boolean skipsEmptyFile;
    boolean maySaveNothing;
    final List<EntryId> entries = new ArrayList<>();
    int saveCount;
    boolean isComparable;
    /** If false, {@link #hasData} acts as the default does. */
    boolean tellsOfData = true;
    boolean countsEmptyFile;

    LineFile(Path file) {
        this.file = file;
    }

    @Override
    public Integer apply(Bytes command) throws IOException {
        Files.writeString(file, command.toUtf8() + "\n", StandardOpenOption.APPEND);
        if (command.toUtf8().equals("clear")) {
            Files.delete(file);
            Files.createFile(file);
        }
        if (command.toUtf8().equals("fail")) {
            throw new IOException("as asked");
        }
        return lines().size();
    }

    @Override
    public void save(Path directory) throws Exception {
        saveCount++;
        if (!skipsEmptyFile || !lines().isEmpty()) {
            link(directory);
        }
        afterSave.run(directory);
    }

    @Override
    public Future<?> saveAsync(Path directory) throws Exception {
        save(directory);
        return saved;
    }

    @Override
    public boolean maySaveNothing() {
        return maySaveNothing;
    }

    @Override
    public boolean neverChanges(Path path) {
        return path.toString().endsWith(".table");
    }

    @Override
    public void beforeApply(EntryId entry) {
        entries.add(entry);
    }

    void link(Path directory) throws IOException {
        Files.createDirectories(directory.resolve(NAME).resolveSibling("empty"));
        Files.createLink(directory.resolve(NAME), file);
    }

    @Override
    public void load(Path directory) throws Exception {
        beforeLoad.run(directory);
        Files.deleteIfExists(file);
        if (Files.exists(directory.resolve(NAME))) {
            assertThat(directory.resolve(NAME).resolveSibling("empty")).isEmptyDirectory();
            Files.move(directory.resolve(NAME), file);
        } else {
            assertThat(directory).isEmptyDirectory();
            Files.createFile(file);
        }
    }

    @Override
    public boolean hasData() throws Exception {
        if (!tellsOfData) {
            return DirectoryState.super.hasData();
        }
        return countsEmptyFile ? Files.exists(file) : !lines().isEmpty();
    }

    @Override
    public boolean isComparable() {
        return isComparable;
    }

    List<String> lines() {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
