// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import io.jangada.benchmarks.load.Directories;
import io.jangada.harness.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;

/**
 * Three processes of one system. Whenever the benchmark waits for them, it checks their threads and memory. A method throws
 * {@link IOException} if a host fails or exceeds a limit of the {@link Settings}. Main thread.
 */
final class Cluster implements AutoCloseable {
    static final int HOSTS = 3;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private final HostSystem system;
    private final int groupCount;
    private final Settings settings;
    private final Path home;
    private final List<Integer> ports = FreePorts.reserve(HOSTS);
    /** The running hosts, by their numbers. */
    private final Map<Integer, HostProcess> hosts = new TreeMap<>();

    /** A cluster whose hosts do not run yet. */
    Cluster(HostSystem system, int groupCount, Settings settings) throws IOException {
        this.system = system;
        this.groupCount = groupCount;
        this.settings = settings;
        home = Files.createTempDirectory(settings.directory, "groups");
    }

    /** Starts the hosts that do not run. */
    void start() throws IOException {
        for (int number = 1; number <= HOSTS; number++) {
            if (!hosts.containsKey(number)) {
                hosts.put(number,
                        new HostProcess(command(number), home.resolve("host" + number + ".log")));
            }
        }
    }

    private List<String> command(int number) {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + settings.residentMibMax / 2 + "m", "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + home, // A killed host leaves its native libraries there.
                "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true")); // For SOFAJRaft's generated code.
        words.addAll(settings.jvmOptions);
        words.addAll(List.of("-cp", System.getProperty("java.class.path"), HostRun.class.getName(),
                system.name(), Integer.toString(groupCount),
                home.resolve("host" + number).toString(),
                Integer.toString(number)));
        ports.forEach(port -> words.add(port.toString()));
        return words;
    }

    void kill(int number) {
        Objects.requireNonNull(hosts.remove(number)).kill();
    }

    /** Waits until each group has a leader. Returns the groups that each host leads. */
    List<BitSet> awaitLeaders() throws IOException, InterruptedException {
        return await(Question.LEADS, BitSet::or, "had a leader");
    }

    /** Waits until all three hosts vote in each group. */
    void awaitVoters() throws IOException, InterruptedException {
        List<BitSet> _ = await(Question.VOTES, BitSet::and, "had three voters");
    }

    private List<BitSet> await(Question question, BiConsumer<BitSet, BitSet> merge, String goal)
            throws IOException, InterruptedException {
        long begunNanos = System.nanoTime();
        int reachedCount = 0;
        try {
            while (true) {
                List<BitSet> answers = askAll(question).stream().map(BitSet::valueOf).toList();
                BitSet reached = (BitSet) answers.getFirst().clone();
                answers.forEach(answer -> merge.accept(reached, answer));
                reachedCount = reached.cardinality();
                if (reachedCount == groupCount) {
                    return answers;
                }
                checkPatience(begunNanos);
                pause(Duration.ofMillis(40 + groupCount / 50)); // An answer takes longer with more groups.
            }
        } catch (IOException failed) {
            throw new IOException(failed.getMessage() + "; " + reachedCount + " groups " + goal,
                    failed);
        }
    }

    /** The sum of all hosts' answers. */
    long sum(Question question) throws IOException, InterruptedException {
        return askAll(question).stream().flatMapToLong(LongStream::of).sum();
    }

    /** The answers of the three hosts. A host that does not run has an empty one. */
    private List<long[]> askAll(Question question) throws IOException, InterruptedException {
        hosts.values().forEach(host -> host.ask(question));
        List<long[]> answers = new ArrayList<>();
        for (int number = 1; number <= HOSTS; number++) {
            HostProcess host = hosts.get(number);
            answers.add(host == null ? new long[0] : answer(host));
        }
        return answers;
    }

    long[] ask(int number, Question question) throws IOException, InterruptedException {
        HostProcess host = Objects.requireNonNull(hosts.get(number));
        host.ask(question);
        return answer(host);
    }

    private long[] answer(HostProcess host) throws IOException, InterruptedException {
        long begunNanos = System.nanoTime();
        Optional<long[]> answer = host.answer(CHECK_INTERVAL);
        while (answer.isEmpty()) {
            checkLimits();
            checkPatience(begunNanos);
            answer = host.answer(CHECK_INTERVAL);
        }
        return answer.get();
    }

    /** The cores that all hosts together use during the next {@code window}. */
    double cores(Duration window) throws IOException, InterruptedException {
        long cpuNanos = sum(Question.CPU_NANOS);
        long begunNanos = System.nanoTime();
        pause(window);
        return (double) Math.max(0, sum(Question.CPU_NANOS) - cpuNanos)
                / (System.nanoTime() - begunNanos);
    }

    /** The processor time of all hosts' JIT compilers. */
    long compilerNanos() throws IOException {
        long nanos = 0;
        for (HostProcess host : hosts.values()) {
            nanos += host.compilerNanos();
        }
        return nanos;
    }

    /** The threads of all hosts together, with those of their JVMs. */
    long threadCount() throws IOException {
        long count = 0;
        for (HostProcess host : hosts.values()) {
            count += host.threadCount();
        }
        return count;
    }

    /** Lets {@code time} pass, without a question to a host. */
    void pause(Duration time) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
            TimeUnit.NANOSECONDS.sleep(Math.min(left, CHECK_INTERVAL.toNanos()));
            checkLimits();
        }
    }

    private void checkLimits() throws IOException {
        for (HostProcess host : hosts.values()) {
            if (host.threadCount() > settings.threadsMax) {
                throw killAll(settings.threadsMax + " threads");
            }
            if (host.residentBytes() >> 20 > settings.residentMibMax) {
                throw killAll(settings.residentMibMax + " MiB");
            }
        }
    }

    private IOException killAll(String limit) {
        hosts.values().forEach(HostProcess::kill);
        return new IOException("a host had more than " + limit);
    }

    private void checkPatience(long begunNanos) throws IOException {
        if (System.nanoTime() - begunNanos > TimeUnit.SECONDS.toNanos(settings.patienceSeconds)) {
            throw new IOException(settings.patienceSeconds + " s passed");
        }
    }

    /** Ends the hosts. */
    void stop() {
        hosts.values().stream().map(HostProcess::end).toList().forEach(CompletableFuture::join);
        hosts.clear();
    }

    /** Ends the hosts, and deletes their files. */
    @Override
    public void close() throws IOException {
        stop();
        if (!settings.keepsFiles) {
            Directories.remove(home);
        }
    }
}
