// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.ordinary;

import io.jangada.cli.Program;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Three members of Jangada or etcd, whose peers, clients and WAL fsyncs all pass through {@link Links}. Used by the test's thread. */
final class DistantCluster implements AutoCloseable {
    private static final String SLOW_FSYNC = "src/test/resources/io/jangada/cli/ordinary/slow-fsync.py";
    /** The members' timers follow the real clock, and a step can take seconds on a busy machine. */
    private static final List<String> TIMERS = List.of("--heartbeat-interval=500",
            "--election-timeout=10000");

    /** A member, and the address of the link to its client port. */
    record Member(LoggedProcess process, InetSocketAddress address) {}

    private final Links links = new Links();
    private final List<Member> members = new ArrayList<>();

    static boolean canDelayFsyncs() {
        return Program.isInstalled("python3")
                && Program.run(Map.of(), List.of("python3", SLOW_FSYNC)).exitCode() == 0;
    }

    /** Starts the members, and does not wait for them. */
    void start(Path program, Path folder) throws IOException {
        Files.createDirectories(folder);
        List<MemberUrls> all = new ArrayList<>();
        for (String name : List.of("m1", "m2", "m3")) {
            MemberUrls free = MemberUrls.free(name);
            all.add(new MemberUrls(name, free.clientUrl(), links.to(free.peerUrl()),
                    free.peerUrl()));
        }
        List<String> command = new ArrayList<>(
                List.of("python3", SLOW_FSYNC, Integer.toString(links.disk()), program.toString()));
        command.addAll(TIMERS);
        for (MemberUrls urls : all) {
            var process = new LoggedProcess(folder.resolve(urls.name() + ".log"));
            // The lanes get the same sizes on every machine.
            process.environment().put("JANGADA_JAVA_OPTS",
                    LoggedProcess.JAVA_OPTIONS + " -XX:MaxRAM=2g");
            URI link = URI.create(links.to(urls.clientUrl()));
            members.add(new Member(process, new InetSocketAddress(link.getHost(), link.getPort())));
            process.start(command, urls.flags(folder.resolve(urls.name()), all));
        }
    }

    /** Waits until all members are ready, and returns them. */
    List<Member> members() {
        members.forEach(member -> member.process().awaitReady());
        return List.copyOf(members);
    }

    /**
     * Runs {@code work} on another thread, and returns its round trips. The links take a step only when the members and this JVM
     * are idle, so computing takes no steps.
     */
    double roundTripsOf(Runnable work, int fsyncSteps) throws IOException, InterruptedException {
        var activity = new Activity(Stream.concat(Stream.of(ProcessHandle.current()),
                members.stream().map(member -> member.process().process().toHandle())
                        .flatMap(member -> Stream.concat(Stream.of(member), member.children()))));
        activity.awaitIdle();
        links.hold(fsyncSteps);
        try {
            var done = CompletableFuture.runAsync(work, Thread::startVirtualThread);
            int stepCount = 0;
            for (activity.awaitIdle(); !done.isDone(); activity.awaitIdle()) {
                if (links.step()) {
                    stepCount++;
                } else {
                    Thread.sleep(20); // Only a timer can cause more work.
                }
            }
            done.join();
            return (double) stepCount / Links.ROUND_TRIP_STEPS;
        } finally {
            links.release();
        }
    }

    @Override
    public void close() {
        members.forEach(member -> member.process().close());
        links.close();
    }
}
