// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The resource usage of processes at one moment, from Linux's {@code /proc}.
 *
 * @param cpuMicros the sum of their user and system times since their starts, in steps of 10 ms
 *     for each
 * @param residentBytes the resident memory of each, in the given order
 */
record ServerUsage(long cpuMicros, List<Long> residentBytes) {
    // USER_HZ is 100 on every Linux system with Java.
    private static final long MICROS_PER_TICK = 10_000;
    // Fields of /proc/PID/stat, counted from the one after the program's name.
    private static final int UTIME = 11;
    private static final int STIME = 12;

    ServerUsage {
        residentBytes = List.copyOf(residentBytes);
    }

    /**
     * The current usage of these processes.
     *
     * @throws IOException if a process has ended, or the system is not Linux
     */
    static ServerUsage of(List<Long> pids) throws IOException {
        long cpuMicros = 0;
        List<Long> residentBytes = new ArrayList<>();
        for (long pid : pids) {
            Path process = Path.of("/proc", Long.toString(pid));
            cpuMicros += cpuMicros(Files.readString(process.resolve("stat")));
            residentBytes.add(residentBytes(Files.readString(process.resolve("status"))));
        }
        return new ServerUsage(cpuMicros, residentBytes);
    }

    /**
     * The program's name may have spaces and parentheses, so the fields are counted after its last
     * parenthesis.
     */
    static long cpuMicros(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[UTIME]) + Long.parseLong(fields[STIME])) * MICROS_PER_TICK;
    }

    /** 0 for a process without its own memory (a zombie). */
    static long residentBytes(String status) {
        return status.lines()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
                .findFirst()
                .orElse(0);
    }
}
