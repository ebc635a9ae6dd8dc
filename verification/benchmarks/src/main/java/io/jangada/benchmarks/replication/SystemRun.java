// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import io.jangada.benchmarks.load.ClosedLoop;
import io.jangada.benchmarks.load.Directories;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Measures one system in this process. Each input line is a point, and for each it prints a line of
 * results, see {@link Figures#line}. One group handles all proposals with the same payload, until a
 * point has another one. At the end of each group, its members must have applied the same number of
 * commands. Main thread.
 */
final class SystemRun {
    private static final long AGREE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_MILLIS = 5;
    private static final int SETTLE_IN_FLIGHT = 256;

    private final ReplicationSystem system;
    private final Caller caller;
    private final Path directory;
    private final Windows windows;
    private boolean settled;

    /**
     * The durations of a measurement.
     *
     * @param settleSeconds the time of load on the first group before the first measurement, so
     *     that the JVM can compile the code
     * @param warmUpSeconds the time of load before each window
     * @param seconds the length of a window, at least 1
     */
    record Windows(int settleSeconds, int warmUpSeconds, int seconds) {
        Windows {
            if (settleSeconds < 0 || warmUpSeconds < 0 || seconds < 1) {
                throw new IllegalArgumentException("seconds to settle, warm up and measure: "
                        + settleSeconds + ", " + warmUpSeconds + ", " + seconds);
            }
        }
    }

    private SystemRun(ReplicationSystem system, Caller caller, Path directory, Windows windows) {
        this.system = system;
        this.caller = caller;
        this.directory = directory;
        this.windows = windows;
    }

    /**
     * Runs the program. Its arguments are the system, the caller, the directory, and the seconds to settle, to
     * warm up and to measure. An input line has the payload and the number of open proposals, with
     * a space between. Ends the process explicitly, because some systems leave threads running.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        // Otherwise, each new group would log its start and stop.
        Logger.getLogger("").setLevel(Level.SEVERE);
        Windows windows = new Windows(Integer.parseInt(arguments[3]),
                Integer.parseInt(arguments[4]), Integer.parseInt(arguments[5]));
        BufferedReader in = new BufferedReader(
                new InputStreamReader(System.in, StandardCharsets.UTF_8));
        new SystemRun(ReplicationSystem.valueOf(arguments[0]), Caller.valueOf(arguments[1]),
                Path.of(arguments[2]), windows)
                .run(in);
        System.exit(0);
    }

    /** Measures points until the input ends. */
    private void run(BufferedReader in) throws IOException, InterruptedException {
        for (Point next = read(in); next != null;) {
            next = runGroup(next, in);
        }
    }

    /**
     * Measures {@code first} and all following points with the same payload. Returns the first
     * point with another one.
     */
    private @Nullable Point runGroup(Point first, BufferedReader in)
            throws IOException, InterruptedException {
        Path home = directory.resolve("payload" + first.payloadBytes());
        try (ReplicatedGroup group = system.open(home, first.payloadBytes(), caller)) {
            long applied = 0;
            if (!settled) {
                applied += load(group, SETTLE_IN_FLIGHT, windows.settleSeconds());
                settled = true;
            }
            Point point = first;
            while (point != null && point.payloadBytes() == first.payloadBytes()) {
                applied += measure(group, point);
                point = read(in);
            }
            awaitAgreement(group, applied);
            return point;
        } finally {
            Directories.remove(directory);
        }
    }

    private static @Nullable Point read(BufferedReader in) throws IOException {
        String line = in.readLine();
        if (line == null) {
            return null;
        }
        String[] words = line.split(" ", 2);
        return new Point(Integer.parseInt(words[0]), Integer.parseInt(words[1]));
    }

    private static long load(ReplicatedGroup group, int inFlight, int seconds)
            throws IOException, InterruptedException {
        ClosedLoop loop = new ClosedLoop(group);
        loop.start(inFlight);
        TimeUnit.SECONDS.sleep(seconds);
        loop.stop();
        return loop.completed();
    }

    private long measure(ReplicatedGroup group, Point point)
            throws IOException, InterruptedException {
        ClosedLoop loop = new ClosedLoop(group);
        loop.start(point.inFlight());
        TimeUnit.SECONDS.sleep(windows.warmUpSeconds());
        Usage before = Usage.now();
        long completedBefore = loop.completed();
        Histogram _ = loop.latencyNanos();
        TimeUnit.SECONDS.sleep(windows.seconds());
        Histogram latencyNanos = loop.latencyNanos();
        long count = loop.completed() - completedBefore;
        Usage after = Usage.now();
        loop.stop();
        if (count == 0) {
            throw new IOException("nothing was applied in " + windows.seconds() + " s at " + point);
        }
        System.out.println(new Figures(count * 1e9 / (after.nanos() - before.nanos()),
                latencyNanos.getValueAtPercentile(50) / 1e3,
                latencyNanos.getValueAtPercentile(99) / 1e3,
                (after.cpuNanos() - before.cpuNanos()) / 1e3 / count,
                (double) (after.allocatedBytes() - before.allocatedBytes()) / count).line(point));
        return loop.completed();
    }

    /**
     * Throws unless all members apply all answered proposals. If a system answers before that is
     * certain, or loses proposals, its results are invalid.
     */
    static void awaitAgreement(ReplicatedGroup group, long applied)
            throws IOException, InterruptedException {
        long begunNanos = System.nanoTime();
        while (!Arrays.stream(group.applied()).allMatch(count -> count == applied)) {
            if (System.nanoTime() - begunNanos > AGREE_NANOS) {
                throw new IOException(
                        applied + " proposals were answered, the members have applied "
                                + Arrays.toString(group.applied()));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
