// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A control group with a memory limit and no swap. It lies below the group of this process, whose limits still apply. */
public final class Cgroup implements AutoCloseable {

    private static final String MOUNT = "/sys/fs/cgroup";

    private final Path folder;

    private Cgroup(Path folder) {
        this.folder = folder;
    }

    /** Creates a group, or prints why it cannot. That takes root, and with cgroup v2 a parent that delegates the memory controller. */
    public static Optional<Cgroup> maybeCreate(long limitBytes) {
        try {
            var group = new Cgroup(Files.createTempDirectory(parent(), "jangada-load-"));
            try {
                group.limitTo(limitBytes);
            } catch (IOException refused) {
                group.close();
                throw refused;
            }
            return Optional.of(group);
        } catch (IOException refused) {
            System.out.println(
                    "no cgroup, so the test sets the budget and checks the peak memory: "
                            + refused);
            return Optional.empty();
        }
    }

    private static Path parent() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("/proc/self/cgroup"));
        return pathAfter(":memory:", lines).map(path -> Path.of(MOUNT, "memory", path))
                .or(() -> pathAfter("0::", lines).map(path -> Path.of(MOUNT, path)))
                .orElseThrow(() -> new IOException("no memory controller in " + lines));
    }

    private static Optional<String> pathAfter(String mark, List<String> lines) {
        return lines.stream().filter(line -> line.contains(mark)).map(line -> line.split(":", 3)[2])
                .findFirst();
    }

    private void limitTo(long bytes) throws IOException {
        if (!maybeSet("memory.limit_in_bytes", bytes) && !maybeSet("memory.max", bytes)) {
            throw new IOException("no memory controller in " + folder);
        }
        maybeSet("memory.swappiness", 0);
        maybeSet("memory.swap.max", 0);
    }

    private boolean maybeSet(String name, long value) throws IOException {
        boolean exists = Files.exists(folder.resolve(name));
        if (exists) {
            Files.writeString(folder.resolve(name), Long.toString(value));
        }
        return exists;
    }

    /** The words before a command that is to run in this group. */
    public List<String> wrapper() {
        return List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"",
                folder.resolve("cgroup.procs").toString());
    }

    /** Removes the group. The kernel refuses that until the last thread of its processes is gone. */
    @Override
    public void close() {
        Polling.until(() -> "the removal of " + folder, Polling.PATIENCE,
                () -> folder.toFile().delete() || !Files.exists(folder));
    }
}
