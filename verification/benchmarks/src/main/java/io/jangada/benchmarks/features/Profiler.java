// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Records the members of a Jangada cluster with JDK Flight Recorder, while they repeat a row. Main thread. */
record Profiler(Path directory, Duration span) {
    private static final String NAME = "name=features";

    /** Writes a file for each member. The CPU-time samples include native code, such as RocksDB's. */
    void record(Site site, Row row, Work work, Duration runSpan)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        List<ProcessHandle> members = site.cluster().processes();
        for (ProcessHandle member : members) {
            jcmd(site, member, "JFR.start", NAME, "settings=profile",
                    "jdk.CPUTimeSample#enabled=true", "jdk.CPUTimeSample#throttle=2ms");
        }
        long endNanos = System.nanoTime() + span.toNanos();
        do {
            Run.measure(site, work, work.countMax() == Integer.MAX_VALUE ? span : runSpan);
        } while (System.nanoTime() - endNanos < 0);
        for (int member = 0; member < members.size(); member++) {
            Path file = directory.toAbsolutePath().resolve(
                    site.name() + "-" + row.name().replace(':', '-') + "-m" + member + ".jfr");
            Files.deleteIfExists(file);
            String output = jcmd(site, members.get(member), "JFR.stop", NAME, "filename=" + file);
            if (!Files.exists(file)) {
                throw new IOException("jcmd has written no profile: " + output);
            }
        }
    }

    private static String jcmd(Site site, ProcessHandle member, String... words)
            throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        return site.tools()
                .run(List.of(List.of(jcmd, Long.toString(member.pid())), List.of(words)));
    }
}
