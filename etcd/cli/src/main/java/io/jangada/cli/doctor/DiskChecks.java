// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.paths.RealPaths;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Checks the disks for a member's data and log: access, file system, room, and the time to force a write. Blocks.
 *
 * @param config of the member
 */
record DiskChecks(ServerConfig config) {
    /** A member refuses writes when it gets near a full disk. */
    private static final long ROOM_BYTES_MIN = 128L << 20;
    private static final long LOG_BYTES = 512L << 20;
    /** A member that catches up by snapshot holds the state so many times. */
    private static final int STATE_COPIES = 3;
    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
    private static final Set<String> REMOTE = Set.of("nfs", "nfs4", "cifs", "smb3", "9p");
    /** etcd's advice for the 99th percentile (etcd: FAQ, "failed to send out heartbeat on time"). */
    private static final Duration FORCE_TIME_MAX = Duration.ofMillis(10);
    private static final int FORCES = 200;
    private static final Duration PROBE_TIME_MAX = Duration.ofSeconds(3);
    private static final int WRITE_BYTES = 4_096;

    List<Finding> run() {
        List<Finding> found = new ArrayList<>();
        Path data = existing(config.dataDir());
        Path log = existing(config.walDir());
        try {
            for (Path directory : List.of(data, log)) {
                if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
                    return List.of(Finding.problem("directory",
                            directory + " is not a directory that this user may write to",
                            "Create the directory, and give ownership to the user that runs the member."));
                }
            }
            FileStore store = Files.getFileStore(data);
            found.add(fileSystem(data, store.type()));
            if (!Files.getFileStore(log).equals(store)) {
                found.add(fileSystem(log, Files.getFileStore(log).type()));
            }
            found.add(room(store.getUsableSpace(), config.quotaBackendBytes()));
            found.add(forces(probe(log), Duration.ofMillis(config.electionTimeoutMillis())));
        } catch (IOException failed) {
            found.add(Finding.problem("directory", "the disk test failed: " + failed.getMessage(),
                    "Check the kernel log for I/O errors, and check whether the disk is full or read-only."));
        }
        return List.copyOf(found);
    }

    /** A problem if the member could neither append to the audit log's {@code file} nor create it. */
    static Optional<Finding> auditLog(Path file) {
        Path nearest = existing(RealPaths.of(file));
        boolean needsDirectory = !Files.exists(file);
        return Files.isWritable(nearest) && Files.isDirectory(nearest) == needsDirectory
                ? Optional.empty()
                : Optional.of(Finding.problem("audit log",
                        nearest + " is not a " + (needsDirectory ? "directory" : "file")
                                + " that this user may write to",
                        "Correct --audit-log, or give ownership to the user that runs the member."));
    }

    /** The nearest of {@code path} and its parents that exists. A start would create the rest. */
    private static Path existing(Path path) {
        Path absolute = path.toAbsolutePath();
        Path parent = absolute.getParent();
        return Files.exists(absolute) || parent == null ? absolute : existing(parent);
    }

    static Finding fileSystem(Path directory, String type) {
        String fact = directory + " is on " + type;
        if (IN_MEMORY.contains(type)) {
            return Finding.warning("directory", fact + ", so a reboot erases the data",
                    "Use a disk, unless this is a test.");
        }
        return REMOTE.contains(type)
                ? Finding.warning("directory", fact + ", so each write waits for the network",
                        "Use a local disk.")
                : Finding.ok("directory", fact);
    }

    static Finding room(long freeBytes, long quotaBytes) {
        String fact = GoText.size(freeBytes) + " of disk space is free";
        if (freeBytes < ROOM_BYTES_MIN) {
            return Finding.problem("space", fact, "Free some space, or use a larger disk.");
        }
        long wantedBytes = (long) (STATE_COPIES * (double) Math.max(0, quotaBytes) + LOG_BYTES);
        return freeBytes < wantedBytes
                ? Finding.warning("space",
                        fact + ", but the member may need up to " + GoText.size(wantedBytes),
                        "Use a larger disk, or lower --quota-backend-bytes.")
                : Finding.ok("space", fact);
    }

    /** Appends to a temporary file, and returns how long each write took with its force. */
    private static List<Duration> probe(Path directory) throws IOException {
        List<Duration> times = new ArrayList<>();
        long endNanos = System.nanoTime() + PROBE_TIME_MAX.toNanos();
        try (FileChannel file = FileChannel.open(directory.resolve("doctor-" + UUID.randomUUID()),
                StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            do {
                long begunNanos = System.nanoTime();
                file.write(ByteBuffer.allocate(WRITE_BYTES));
                file.force(false);
                times.add(Duration.ofNanos(System.nanoTime() - begunNanos));
            } while (times.size() < FORCES && System.nanoTime() - endNanos < 0);
        }
        return times;
    }

    static Finding forces(List<Duration> times, Duration electionTimeout) {
        List<Duration> sorted = times.stream().sorted().toList();
        Duration slow = sorted.get(Math.ceilDiv(sorted.size() * 99, 100) - 1);
        String fact = String.format(Locale.ROOT,
                "fsync latency over %d test writes: p50 %.1f ms, p99 %.1f ms",
                sorted.size(), sorted.get(sorted.size() / 2).toNanos() / 1e6, slow.toNanos() / 1e6);
        String advice = "Every write waits for an fsync. Use an SSD, or give the log its own disk with"
                + " --wal-dir; aim for a p99 of at most " + FORCE_TIME_MAX.toMillis() + " ms.";
        if (slow.compareTo(electionTimeout) >= 0) {
            return Finding.problem("fsync", fact, advice);
        }
        return slow.compareTo(FORCE_TIME_MAX) > 0
                ? Finding.warning("fsync", fact, advice)
                : Finding.ok("fsync", fact);
    }
}
