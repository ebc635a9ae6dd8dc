// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A member's process under a memory limit. Thread-safe: its lock hides a planned restart from the threads that observe it. */
final class LimitedMember implements AutoCloseable {

    private final MemberUrls urls;
    private final Path dataDir;
    private final LoggedProcess process;
    private final @Nullable Cgroup cgroup;
    private final List<String> command = new ArrayList<>();
    private Duration earlierCpuTime = Duration.ZERO;

    /** Does not start the member. */
    LimitedMember(MemberUrls urls, Path dataDir, Plan plan, List<String> command) {
        this.urls = urls;
        this.dataDir = dataDir;
        process = new LoggedProcess(dataDir.resolveSibling(urls.name() + ".log"));
        cgroup = Cgroup.maybeCreate((long) plan.memoryMib() << 20).orElse(null);
        String options = plan.javaOptions() + " " + System.getProperty("jangada.load.options", "");
        if (cgroup == null) {
            options += " -XX:MaxRAM=" + plan.memoryMib() + "m";
        } else {
            this.command.addAll(cgroup.wrapper());
        }
        this.command.addAll(command);
        process.environment().put("JANGADA_JAVA_OPTS", options);
    }

    synchronized void start() throws IOException {
        process.start(command, List.of());
    }

    void awaitReady() {
        process.awaitReady();
    }

    /** Stops the member with SIGTERM, and starts it again. A member that has exited by itself stays down. */
    synchronized void restart() throws IOException {
        if (process.isAlive()) {
            earlierCpuTime = cpuTime();
            // etcd raises the signal again after it has closed its files.
            assertThat(process.stop()).as("the exit code").isIn(0, 128 + 15);
            start();
        }
    }

    MemberUrls urls() {
        return urls;
    }

    Path dataDir() {
        return dataDir;
    }

    boolean hasCgroup() {
        return cgroup != null;
    }

    synchronized long pid() {
        return process.process().pid();
    }

    /** Describes the member's exit; empty while it runs. The kernel's OOM killer causes the code 137. */
    synchronized Optional<String> exit() {
        return process.isAlive()
                ? Optional.empty()
                : Optional.of(urls.name() + " exited with code " + process.awaitExit());
    }

    /** The CPU time of all starts. */
    synchronized Duration cpuTime() {
        return earlierCpuTime
                .plus(process.process().info().totalCpuDuration().orElse(Duration.ZERO));
    }

    /** A number from the process's status file, where sizes are in KiB; 0 after an exit. */
    long status(String name) {
        try {
            return Files.readAllLines(Path.of("/proc/" + pid(), "status")).stream()
                    .filter(line -> line.startsWith(name + ":"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
        } catch (IOException _) {
            return 0;
        }
    }

    @Override
    public synchronized void close() {
        process.close();
        if (cgroup != null) {
            cgroup.close();
        }
    }
}
