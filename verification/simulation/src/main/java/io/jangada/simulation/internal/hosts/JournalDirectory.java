// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.hosts;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.DirectoryState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * A {@link Journal} as a {@link DirectoryState}. Its working copy outlives a crash, so it is often ahead of the last save. A save has two
 * names for one file.
 */
final class JournalDirectory implements DirectoryState<Journal.Sum> {
    private final long group;
    private final Map<Long, Journal.Sum> workingCopies;
    private final BiFunction<Journal.Sum, Bytes, Journal.Sum> step;

    JournalDirectory(long group, Map<Long, Journal.Sum> workingCopies,
            BiFunction<Journal.Sum, Bytes, Journal.Sum> step) {
        this.step = step;
        this.group = group;
        this.workingCopies = workingCopies;
    }

    Journal.Sum sum() {
        return workingCopies.getOrDefault(group, Journal.Sum.EMPTY);
    }

    @Override
    public Journal.Sum apply(Bytes command) {
        workingCopies.put(group, step.apply(sum(), command));
        return sum();
    }

    @Override
    public boolean hasData() {
        return sum().count() > 0;
    }

    @Override
    public void save(Path directory) throws IOException {
        if (sum().count() > 0) {
            try (OutputStream out = Files.newOutputStream(directory.resolve("file"))) {
                sum().writeTo(out);
            }
            Files.createLink(directory.resolve("link"), directory.resolve("file"));
        }
    }

    @Override
    public void load(Path directory) throws IOException {
        workingCopies.remove(group);
        if (Files.exists(directory.resolve("file"))) {
            try (InputStream in = Files.newInputStream(directory.resolve("link"))) {
                workingCopies.put(group, Journal.Sum.readFrom(in));
            }
        }
    }
}
