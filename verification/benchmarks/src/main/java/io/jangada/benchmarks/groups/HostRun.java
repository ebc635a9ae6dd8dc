// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import io.jangada.benchmarks.load.ClosedLoop;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The program of one host. The main thread starts the groups in a plain loop. Another thread answers {@link Question}s meanwhile, and
 * owns the load. The process ends with its input, so it cannot outlive the benchmark.
 */
final class HostRun {
    private static final int IN_FLIGHT = 256;

    /** The started groups, from group 1 on. */
    private final Queue<Host.Group> groups = new ConcurrentLinkedQueue<>();
    private @Nullable ClosedLoop load;
    private long loadBegunNanos;

    private HostRun() {}

    /** The arguments are the system, the number of groups, the host's directory and number, and the ports of all hosts. */
    public static void main(String[] arguments) {
        HostRun run = new HostRun();
        new Thread(run::answerAll, "questions").start();
        List<Integer> ports = Stream.of(arguments).skip(4).map(Integer::valueOf).toList();
        var place = new Host.Place(Integer.parseInt(arguments[3]), ports, Path.of(arguments[2]));
        int groupCount = Integer.parseInt(arguments[1]);
        try {
            Host host = HostSystem.valueOf(arguments[0]).open(place);
            for (int group = 1; group <= groupCount; group++) {
                run.groups.add(host.start(group));
            }
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            System.out.println(Question.FAILURE + "group " + (run.groups.size() + 1)
                    + " did not start: " + failed);
        }
    }

    private void answerAll() {
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                System.out.println(LongStream.of(answer(Question.valueOf(line)))
                        .mapToObj(Long::toString)
                        .collect(Collectors.joining(" ", Question.ANSWER, "")));
            }
        } catch (IOException | InterruptedException failed) {
            System.out.println(Question.FAILURE + failed.getMessage());
        } finally {
            System.exit(0);
        }
    }

    private long[] answer(Question question) throws IOException, InterruptedException {
        return switch (question) {
            case LEADS -> those(group -> group.leads().getAsBoolean());
            case VOTES -> those(group -> group.votes().getAsBoolean());
            case CPU_NANOS -> new long[]{
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos()
                        - ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime()};
            case HEAP_BYTES -> {
                System.gc();
                yield new long[]{ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getType() == MemoryType.HEAP)
                        .mapToLong(pool -> pool.getCollectionUsage().getUsed()).sum()};
            }
            case START_LOAD -> {
                load = new ClosedLoop(groups.element().proposer());
                loadBegunNanos = System.nanoTime();
                load.start(IN_FLIGHT);
                yield new long[0];
            }
            case STOP_LOAD -> {
                Objects.requireNonNull(load).stop();
                yield new long[]{load.completed(), System.nanoTime() - loadBegunNanos};
            }
        };
    }

    private long[] those(Predicate<Host.Group> test) {
        BitSet passed = new BitSet();
        int number = 1;
        for (Host.Group group : groups) {
            passed.set(number++, test.test(group));
        }
        return passed.toLongArray();
    }
}
