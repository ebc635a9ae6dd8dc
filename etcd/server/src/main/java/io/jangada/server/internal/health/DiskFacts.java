// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.text.ByteSizes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a member knows of its disks. Immutable.
 *
 * @param rooms the file systems of its directories
 * @param forcing the duration of the log's current force so far
 * @param slowForce the latest slow force within {@link History#MEMORY}; zero if there was none
 * @param setAside the files and directories that it has set aside
 */
record DiskFacts(List<Room> rooms, Duration forcing, Duration slowForce, List<Path> setAside) {

    /** The member logs a force that takes so long. */
    static final Duration SLOW_FORCE = Duration.ofMillis(500);
    /** Writes time out after about this time. */
    static final Duration HANGING_FORCE = Duration.ofSeconds(5);
    private static final long ROOM_BYTES_MIN = 1L << 30;
    private static final int ROOM_PERCENT_MIN = 5;
    private static final int LISTED_MAX = 5;
    private static final String MAKE_ROOM = "Free up disk space, but do not delete the member's log or database"
            + " files. Check usage with df, df -i and quota.";

    /** The file system of {@code directory}. */
    record Room(Path directory, long usableBytes, long totalBytes) {
        boolean isLow() {
            return usableBytes < ROOM_BYTES_MIN
                    && 100.0 * usableBytes < (double) ROOM_PERCENT_MIN * totalBytes;
        }
    }

    /** @param isFull whether the member is reported as {@link #full} */
    List<Finding> judge(String name, boolean isFull) {
        return Stream.of(isFull ? List.<Finding>of() : room(name), speed(name), damage(name))
                .flatMap(List::stream).toList();
    }

    static Finding full(String name) {
        return Finding.problem(Check.DISK,
                "the disk of " + name + " is full, and the member refuses writes",
                MAKE_ROOM + " The member resumes automatically once there is space.");
    }

    static Finding low(String name, String shortage) {
        return Finding.warning(Check.DISK, "the disk of " + name + " is nearly full: " + shortage,
                MAKE_ROOM);
    }

    static Finding unreadable(String name) {
        return Finding.warning(Check.DATA, name + " cannot read old entries of its log",
                "Check the disk. The member keeps running, and sends a snapshot to any follower that needs those entries.");
    }

    private List<Finding> room(String name) {
        return rooms.stream().filter(Room::isLow).map(room -> Finding.warning(Check.DISK,
                "the disk of " + name + " is nearly full: " + ByteSizes.text(room.usableBytes())
                        + " are free in "
                        + room.directory(),
                MAKE_ROOM)).toList();
    }

    private List<Finding> speed(String name) {
        if (forcing.compareTo(HANGING_FORCE) >= 0) {
            return List.of(Finding.problem(Check.FSYNC,
                    "the disk of " + name + " hangs: an fsync of the log has not completed after "
                            + Spans.text(forcing),
                    "Check the kernel log for I/O errors. The member resumes when the fsync completes."));
        }
        return slowForce.isZero()
                ? List.of()
                : List.of(Finding.warning(Check.FSYNC,
                        "the disk of " + name + " is slow: an fsync of the log took at least "
                                + Spans.text(slowForce) + " in the last minute",
                        "Look for other processes that use the disk, or put --wal-dir on a faster disk."));
    }

    private List<Finding> damage(String name) {
        return setAside.isEmpty()
                ? List.of()
                : List.of(Finding.warning(Check.DATA, name
                        + " has set aside corrupt or outdated data: "
                        + setAside.stream().limit(LISTED_MAX).map(Path::toString)
                                .collect(Collectors.joining(", "))
                        + (setAside.size() <= LISTED_MAX
                                ? ""
                                : " and " + (setAside.size() - LISTED_MAX) + " more"),
                        "See the member's log for the reason, and check the disk. Once the member votes again and you"
                                + " have confirmed that no writes are missing, delete *.corrupt, *.damaged and member/snap/set-aside."));
    }
}
