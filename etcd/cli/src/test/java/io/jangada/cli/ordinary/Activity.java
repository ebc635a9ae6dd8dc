// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.ordinary;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tells from {@code /proc} whether some processes have work left. A thread that waits for a CPU counts as running, so a busy machine
 * makes the wait longer and does not end it early. Only the platform thread that creates it may use it.
 */
final class Activity {
    /** One scan can miss work that moves to a thread which it has already passed. */
    private static final int IDLE_SCAN_COUNT = 3;
    private static final long PAUSE_NANOS = Duration.ofMillis(2).toNanos();

    private final List<File> taskFolders;
    private final String ownThread;
    private final byte[] buffer = new byte[40];

    Activity(Stream<ProcessHandle> processes) throws IOException {
        taskFolders = processes.map(one -> new File("/proc/" + one.pid() + "/task")).toList();
        ownThread = Path.of("/proc/thread-self").toRealPath().getFileName().toString();
    }

    /** Waits until all other threads sleep. */
    void awaitIdle() throws InterruptedException {
        int idleScanCount = 0;
        while (idleScanCount < IDLE_SCAN_COUNT) {
            idleScanCount++;
            for (File folder : taskFolders) {
                for (String thread : Objects.requireNonNullElse(folder.list(), new String[0])) {
                    while (!thread.equals(ownThread)
                            && isWorking(new File(folder, thread + "/stat"))) {
                        idleScanCount = 0;
                        TimeUnit.NANOSECONDS.sleep(PAUSE_NANOS);
                    }
                }
            }
        }
    }

    /** The file begins with {@code ID (NAME) STATE}. No request waits for the JIT compiler. */
    private boolean isWorking(File stat) {
        try (var in = new FileInputStream(stat)) {
            var line = new String(buffer, 0, in.readNBytes(buffer, 0, buffer.length),
                    StandardCharsets.ISO_8859_1);
            return (line.contains(") R ") || line.contains(") D ")) && !line.contains("Compiler");
        } catch (IOException _) {
            return false;
        }
    }
}
