// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.stopwatch;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends a line for each test class to the file that {@code -Dstopwatch.file} names: the elapsed seconds, the CPU seconds, and the class.
 * The CPU time includes the processes that the class has started and awaited. It comes from Linux, so other systems record nothing.
 * Each JVM must run one class at a time.
 */
public final class Stopwatch implements TestExecutionListener {
    private static final Path STAT = Path.of("/proc/self/stat");
    /** proc_pid_stat(5): the fields 14 to 17 count the ticks of this process and of its awaited children. Field 3 follows the name. */
    private static final int FIRST_TIME = 14 - 3;
    private static final int TIME_COUNT = 4;
    /** USER_HZ, on all architectures that Java supports. */
    private static final double TICKS_PER_SECOND = 100;

    private final String file = System.getProperty("stopwatch.file", "");
    private long begunNanos;
    private long begunTicks;

    /** JUnit finds this class as a service. */
    public Stopwatch() {}

    @Override
    public void executionStarted(TestIdentifier test) {
        if (measuredClass(test).isPresent()) {
            begunNanos = System.nanoTime();
            begunTicks = cpuTicks();
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        measuredClass(test).ifPresent(name -> append(String.format(Locale.ROOT, "%.2f\t%.2f\t%s%n",
                (System.nanoTime() - begunNanos) / 1e9,
                (cpuTicks() - begunTicks) / TICKS_PER_SECOND, name)));
    }

    /* An ID has a segment for the engine, and one for the class. A nested class has more, and counts toward its outer class. */
    private Optional<String> measuredClass(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().size() == 2
                && test.getSource().orElse(null) instanceof ClassSource source
                && !file.isEmpty() && Files.exists(STAT)
                        ? Optional.of(source.getClassName())
                        : Optional.empty();
    }

    private static long cpuTicks() {
        try {
            String stat = Files.readString(STAT);
            return Arrays.stream(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                    .skip(FIRST_TIME).limit(TIME_COUNT).mapToLong(Long::parseLong).sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /* A single write, so the lines of several JVMs do not mix. */
    private void append(String line) {
        try {
            Files.writeString(Path.of(file), line, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
