// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Measures the time in which all threads of a process sleep. The time in which a thread runs, or waits for a processor or the disk, does
 * not count. So a slow or busy machine does not raise the result. Without Linux's {@code /proc}, the result is zero.
 */
final class IdleTime {
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(20);
    private static final int SAMPLES_MAX = 3_000;

    private IdleTime() {}

    /** Blocks until {@code member} has ended, or for about a minute. */
    static Duration untilExit(MemberProcess member) throws InterruptedException {
        Duration idle = Duration.ZERO;
        for (int i = 0; i < SAMPLES_MAX && !member.endsWithin(SAMPLE_INTERVAL); i++) {
            if (allThreadsSleep(member.pid())) {
                idle = idle.plus(SAMPLE_INTERVAL); // The real interval may include a pause of this JVM.
            }
        }
        return idle;
    }

    private static boolean allThreadsSleep(long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads.toList()) {
                if (!Files.readString(thread.resolve("stat")).contains(") S ")) { // proc_pid_stat(5): state
                    return false;
                }
            }
            return true;
        } catch (IOException | UncheckedIOException _) {
            return false;
        }
    }
}
