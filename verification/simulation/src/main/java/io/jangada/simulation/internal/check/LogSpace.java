// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes of the log's files on the disk of one process, and checks them against the live
 * entries and the limit (ADR 15). The log frees space only when it begins a segment, so it may
 * exceed a bound while it fills a few segments.
 */
public final class LogSpace {
    private static final String SEGMENT_SUFFIX = ".wal";
    private static final int SEQUENCE_DIGITS = 16;
    /** The log copies entries only if that frees four times their size. */
    private static final int LIVE_FACTOR = 4;
    /**
     * The segments allowed on top of the live entries: the active one, the one before it, a
     * prepared one, a spare one, and two whose entries wait to be copied.
     */
    private static final int EXTRA_SEGMENTS = 6;
    private static final int GRACE_SEGMENTS = 4;
    /** The header and the padding of a record. */
    public static final int RECORD_BYTES = 56;

    /** Detects that the log stays above a bound while it adds several segments and deletes none. */
    private static final class Excess {
        private @Nullable Files since;

        boolean lasts(boolean exceeds, Files now) {
            if (!exceeds || since == null || since.oldestSegment() != now.oldestSegment()) {
                since = exceeds ? now : null;
                return false;
            }
            return now.newestSegment() - since.newestSegment() >= GRACE_SEGMENTS;
        }
    }

    private record Files(long bytes, long largestBytes, long oldestSegment, long newestSegment) {}

    private final Scenario scenario;
    private final LogLimits limits;
    private final Excess overLive = new Excess();
    private final Excess overLimit = new Excess();
    private long lookedSegment;

    public LogSpace(Scenario scenario, LogLimits limits) {
        this.scenario = scenario;
        this.limits = limits;
    }

    /** Whether {@code path} names a segment of a log. */
    public static boolean isSegment(Path path) {
        return path.toString().endsWith(SEGMENT_SUFFIX);
    }

    /** Checks {@code disk}, a copy of the disk of {@code member}. */
    public void check(RunningMember member, MemoryDisk disk) throws IOException {
        Files files = files(disk);
        if (files.newestSegment() == lookedSegment) {
            return;
        }
        lookedSegment = files.newestSegment();
        long extraBytes = EXTRA_SEGMENTS * files.largestBytes();
        long liveBytes = 0;
        long appliedBytes = 0;
        if (files.bytes() > extraBytes) {
            long applied = member.node().status().applied();
            for (WalRecovery.Group group : MemberFiles.readLog(scenario, member.id(), disk)) {
                liveBytes += bytes(group, Long.MAX_VALUE);
                appliedBytes += group.group() == MemberFiles.GROUP ? bytes(group, applied) : 0;
            }
        }
        if (overLive.lasts(files.bytes() > LIVE_FACTOR * liveBytes + extraBytes, files)) {
            throw violation(member, files.bytes() + " bytes of files for " + liveBytes
                    + " bytes of live entries");
        }
        // Only a snapshot frees applied entries, and it waits for the state machine.
        if (overLimit.lasts(appliedBytes > limits.diskBytes() + files.largestBytes()
                && !member.loops().isHeldUp(), files)) {
            throw violation(member, appliedBytes + " bytes of applied entries, with a limit of "
                    + limits.diskBytes());
        }
    }

    private static Files files(MemoryDisk disk) throws IOException {
        long bytes = 0;
        long largestBytes = 0;
        long oldest = Long.MAX_VALUE;
        long newest = 0;
        for (String name : disk.list(MemberFiles.LOG)) {
            Path path = MemberFiles.LOG.resolve(name);
            if (isSegment(path)) {
                long sequence = HexFormat.fromHexDigitsToLong(name, 0, SEQUENCE_DIGITS);
                oldest = Math.min(oldest, sequence);
                newest = Math.max(newest, sequence);
            } else if (!name.endsWith(".tmp")) {
                continue;
            }
            try (DiskFile file = disk.open(path)) {
                bytes += file.bytes();
                largestBytes = Math.max(largestBytes, file.bytes());
            }
        }
        return new Files(bytes, largestBytes, oldest, newest);
    }

    private static long bytes(WalRecovery.Group group, long indexMax) {
        return group.entries().stream().filter(entry -> entry.index() <= indexMax)
                .mapToLong(entry -> RECORD_BYTES + entry.data().size()).sum();
    }

    private static BrokenPromise violation(RunningMember member, String what) {
        return new BrokenPromise("log space stays within its limits",
                "member " + member.id() + " keeps " + what);
    }
}
