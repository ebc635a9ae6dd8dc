// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives each member a cgroup without swap, below the cgroup of this process. The limit includes the page cache. For one thread at a time. */
final class MemoryLimits implements AutoCloseable {
    private final long limitMib;
    private final Report report;
    private final Map<String, List<String>> wrappers = new HashMap<>();
    private final List<Path> groups = new ArrayList<>();
    private final List<Path> limitFiles = new ArrayList<>();

    MemoryLimits(long limitMib, Report report) {
        this.limitMib = limitMib;
        this.report = report;
    }

    /** The words that run a command within the limit of {@code member}. */
    List<String> wrapper(String member) {
        return wrappers.computeIfAbsent(member, this::create);
    }

    private List<String> create(String member) {
        try {
            Path group = Files.createTempDirectory(ownGroup(), "jangada-large-");
            groups.add(group);
            boolean isV2 = Files.exists(group.resolve("cgroup.controllers"));
            Path limitFile = Files.writeString(
                    group.resolve(isV2 ? "memory.max" : "memory.limit_in_bytes"),
                    limitMib + "M");
            Path swap = group.resolve(isV2 ? "memory.swap.max" : "memory.swappiness");
            if (Files.exists(swap)) {
                Files.writeString(swap, "0");
            }
            limitFiles.add(limitFile);
            report.say(member + " runs in a cgroup of " + limitMib + " MiB");
            return List.of("sh", "-c", "echo $$ >\"$0/cgroup.procs\" && exec \"$@\"",
                    group.toString());
        } catch (IOException refused) {
            report.say(member + " gets no cgroup, so its page cache has no limit: " + refused);
            return List.of("env", "JANGADA_JAVA_OPTS=-XX:MaxRAM=" + limitMib + "m "
                    + System.getenv().getOrDefault("JANGADA_JAVA_OPTS", ""));
        }
    }

    /** Whether a member has a cgroup. */
    boolean isInForce() {
        return !limitFiles.isEmpty();
    }

    /** Lets the running members use all RAM as page cache. They keep the sizes of their heaps and caches. */
    void lift() throws IOException {
        for (Path file : limitFiles) {
            Files.writeString(file, file.endsWith("memory.max") ? "max" : "-1");
        }
        limitFiles.clear();
    }

    /* Each line has a number, the controllers and a path. The line of cgroup v2 names no controllers (cgroups(7)). */
    private static Path ownGroup() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                .map(line -> line.split(":", 3))
                .filter(fields -> fields[1].equals("memory") || fields[1].isEmpty())
                .max(Comparator.comparing(fields -> fields[1]))
                .map(fields -> Path.of("/sys/fs/cgroup", fields[1], fields[2]))
                .orElseThrow(() -> new IOException("no memory controller"));
    }

    /** Removes the cgroups, whose processes must have exited. */
    @Override
    public void close() {
        for (Path group : groups) {
            if (!group.toFile().delete()) {
                report.say("cannot remove the cgroup " + group);
            }
        }
    }
}
