// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.benchmarks.load.ClosedLoop;
import io.jangada.benchmarks.load.Directories;
import io.jangada.raft.model.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Measures one library in this process. Each input line is a {@link Case}, and gets the line of a {@link Sample}. Main thread. */
final class LibraryRun {
    /** No command and no answer is larger. */
    static final int CALL_BYTES_MAX = 8 << 10;
    private static final int IN_FLIGHT = 64;
    private static final long AGREE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_MILLIS = 2;

    private final Cluster cluster;
    private final Bytes value;
    private final long windowMillis;

    private LibraryRun(Case first, Path directory, long seed, long windowMillis)
            throws IOException {
        byte[] random = new byte[valueBytes(first)];
        new SplittableRandom(seed).nextBytes(random);
        value = Bytes.wrap(random);
        this.windowMillis = windowMillis;
        cluster = switch (first.library()) {
            case JANGADA ->
                new JangadaCluster(directory, value, first.operation().isAboutSnapshots());
            case JRAFT -> new JraftCluster(directory, value);
        };
    }

    private static int valueBytes(Case what) {
        return what.operation().isAboutSnapshots() ? what.bytes() : CALL_BYTES_MAX;
    }

    /** The arguments are the directory, the seed, and the milliseconds of a window. Ends the process, because SOFAJRaft leaves threads running. */
    public static void main(String[] arguments) {
        Logger.getLogger("").setLevel(Level.SEVERE);
        try (var in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (Case next = read(in); next != null;) {
                Path directory = Path.of(arguments[0], "state" + valueBytes(next));
                next = new LibraryRun(next, directory, Long.parseLong(arguments[1]),
                        Long.parseLong(arguments[2])).run(next, in);
                Directories.remove(directory);
            }
            System.exit(0);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            failed.printStackTrace(System.err);
            System.exit(1);
        }
    }

    private static @Nullable Case read(BufferedReader in) throws IOException {
        String line = in.readLine();
        return line == null ? null : Case.parse(line);
    }

    /** Measures {@code first} and the following cases. Returns the first one that needs a state of another size. */
    private @Nullable Case run(Case first, BufferedReader in)
            throws IOException, InterruptedException {
        Case next = first;
        for (; next != null && valueBytes(next) == value.size(); next = read(in)) {
            Sample sample = next.operation() == Case.Operation.CATCH_UP
                    ? catchUp(next)
                    : repeat(next, windowMillis);
            awaitAgreement();
            System.out.println(sample.line());
        }
        cluster.close();
        return next;
    }

    private Sample repeat(Case what, long millis) throws IOException, InterruptedException {
        boolean isSnapshot = what.operation().isAboutSnapshots();
        Cluster.Load load = cluster.prepare(what, value.slice(0, isSnapshot ? 0 : what.bytes()));
        ClosedLoop loop = new ClosedLoop(load);
        System.gc(); // Otherwise the window would pay for promoting the objects of its preparation, such as 10,000 waits.
        Meter meter = Meter.start();
        loop.start(isSnapshot ? 1 : IN_FLIGHT);
        TimeUnit.MILLISECONDS.sleep(millis);
        loop.stop();
        Histogram nanos = loop.latencyNanos();
        Sample sample = meter.stop(loop.completed(), nanos.getValueAtPercentile(50),
                nanos.getValueAtPercentile(99));
        load.finish();
        return sample;
    }

    /* SOFAJRaft keeps its log back to the snapshot before the last, so a member must miss two. */
    private Sample catchUp(Case what) throws IOException, InterruptedException {
        int member = cluster.stopFollower();
        long countBefore = cluster.acknowledgedCount();
        while (cluster.acknowledgedCount() < countBefore + 2) {
            var _ = repeat(what, 0);
        }
        Meter meter = Meter.start();
        long begunNanos = System.nanoTime();
        cluster.start(member);
        awaitAgreement();
        long nanos = System.nanoTime() - begunNanos;
        Sample sample = meter.stop(1, nanos, nanos);
        if (cluster.registers().get(member).getFirst().loadedCount() <= countBefore) {
            throw new IOException("the member has caught up without a snapshot");
        }
        return sample;
    }

    /** Throws unless each member counts exactly the commands and firings that the callers have seen. */
    private void awaitAgreement() throws IOException, InterruptedException {
        long begunNanos = System.nanoTime();
        while (!counts().stream().allMatch(count -> count == cluster.acknowledgedCount())) {
            if (System.nanoTime() - begunNanos > AGREE_NANOS) {
                throw new IOException("callers have seen " + cluster.acknowledgedCount()
                        + " commands and firings, but the members count " + counts());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private List<Long> counts() {
        return cluster.registers().stream()
                .map(groups -> groups.stream().mapToLong(Register::count).sum()).toList();
    }
}
