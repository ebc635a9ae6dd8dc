// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The resident memory of some processes, as Linux reports it (proc_pid_status(5)).
 *
 * @param anonymousMib their own memory, such as heaps, stacks and shared memory
 * @param fileMib the pages of the files that they have mapped. The kernel may evict these at any time
 */
record Memory(double anonymousMib, double fileMib) {
    static Memory of(List<ProcessHandle> processes) throws IOException {
        double anonymousMib = 0;
        double fileMib = 0;
        for (ProcessHandle process : processes) {
            List<String> status = Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"));
            anonymousMib += mib(status, "RssAnon:") + mib(status, "RssShmem:");
            fileMib += mib(status, "RssFile:");
        }
        return new Memory(anonymousMib, fileMib);
    }

    private static double mib(List<String> status, String field) {
        return status.stream().filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum() / 1024.0;
    }

    double residentMib() {
        return anonymousMib + fileMib;
    }
}
