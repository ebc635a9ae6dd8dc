// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.DirectoryState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A {@link Tally} as a {@link DirectoryState}. Its working copy outlives a crash, so it is often ahead of the last save. A save has two
 * names for one file.
 */
final class TallyDirectory implements DirectoryState<Tally.Sum> {
    private static final Tally.Sum EMPTY = Tally.Saved.EMPTY.sum();

    private final long group;
    private final Map<Long, Tally.Sum> workingCopies;

    TallyDirectory(long group, Map<Long, Tally.Sum> workingCopies) {
        this.group = group;
        this.workingCopies = workingCopies;
    }

    Tally.Sum sum() {
        return workingCopies.getOrDefault(group, EMPTY);
    }

    @Override
    public Tally.Sum apply(Bytes command) {
        workingCopies.put(group, sum().plus(command));
        return sum();
    }

    @Override
    public void save(Path directory) throws IOException {
        if (sum().count() > 0) {
            Files.createLink(directory.resolve("link"), Files.writeString(directory.resolve("file"),
                    sum().count() + " " + sum().hash()));
        }
    }

    @Override
    public void load(Path directory) throws IOException {
        workingCopies.remove(group);
        if (Files.exists(directory.resolve("file"))) {
            String[] fields = Files.readString(directory.resolve("link")).split(" ", -1);
            workingCopies.put(group,
                    new Tally.Sum(Long.parseLong(fields[0]), Long.parseLong(fields[1])));
        }
    }
}
