// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof;

import io.jangada.cli.log.Logging;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.GoDuration;
import io.jangada.simulation.Campaign;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Marks;
import io.jangada.simulation.Replay;
import io.jangada.simulation.Shrinking;
import io.jangada.simulation.Size;
import io.jangada.simulation.Verdict;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs simulated clusters (verification/simulation/README.md). Standard output has a line for each seed that breaks a promise, the events that led to
 * the first violation, and figures. Exit code 0: all promises were kept; 1: one was broken; 2: an argument was invalid, or not all required
 * rare points were reached.
 */
@Command(name = "simulate", description = "Run deterministic cluster simulations with fault injection, in virtual time.", mixinStandardHelpOptions = true)
final class SimulateCommand implements Callable<Integer> {
    private static final int BAD = 2;
    private static final int SEED_BITS = 40;
    private static final Duration FOR_EVER = Duration.ofDays(10_000);

    @Option(names = "--seed", paramLabel = "SEED", description = "First seed (default: random).")
    private @Nullable Long seed;

    @Option(names = "--seeds", paramLabel = "N", description = "Number of consecutive seeds (default: 1, or as many as --for allows).")
    private @Nullable Integer seeds;

    @Option(names = "--for", paramLabel = "TIME", description = "Stop starting new seeds after this much real time.")
    private @Nullable String limit;

    @Option(names = "--time", paramLabel = "TIME", description = "Duration of fault injection, in virtual time (default: 60s).")
    private String time = "60s";

    @Option(names = "--faults", paramLabel = "FAULTS", description = "Faults to inject: all, none, or a list such as crash,partition (default: all).")
    private String faults = "all";

    @Option(names = "--jobs", paramLabel = "J", description = "Number of seeds to run in parallel (default: 1).")
    private int jobs = 1;

    @Option(names = "--voters", paramLabel = "N", description = "Initial number of voters (default: derived from the seed).")
    private @Nullable Integer voters;

    @Option(names = "--learners", paramLabel = "N", description = "Number of learners to add (default: derived from the seed).")
    private @Nullable Integer learners;

    @Option(names = "--clients", paramLabel = "N", description = "Number of clients (default: derived from the seed).")
    private @Nullable Integer clients;

    @Option(names = "--crowd", paramLabel = "N", description = "Number of clients that send simultaneously, like the threads of one application (default: derived from the seed).")
    private @Nullable Integer crowd;

    @Option(names = "--watchers", paramLabel = "N", description = "Number of watchers (default: derived from the seed).")
    private @Nullable Integer watchers;

    @Option(names = "--rate", paramLabel = "N", description = "Total requests per virtual second (default: derived from the seed).")
    private @Nullable Integer rate;

    @Option(names = "--tick", paramLabel = "MS", description = "Tick and heartbeat interval, in virtual milliseconds (default: derived from the seed).")
    private @Nullable Integer tick;

    @Option(names = "--shrink", paramLabel = "RUNS", description = "Maximum number of runs spent on reducing a failing scenario to a smaller one (default: 60).")
    private int shrinkRuns = 60;

    @Option(names = "--require-marks", description = "Fail unless the run reaches every rare code path that the simulator tracks. Intended for long runs.")
    private boolean requireMarks;

    @Override
    public Integer call() {
        Campaign campaign;
        try {
            campaign = campaign();
        } catch (ConfigException | IllegalArgumentException refused) {
            System.err.println("jangada: " + refused.getMessage());
            return BAD;
        }
        Logging.configure("error", "console", List.of()); // Suppresses the logs of members: they fail on purpose.
        Duration before = processorTime();
        Campaign.Result result = campaign.run(SimulateCommand::printBroken, System::nanoTime);
        Duration worked = processorTime().minus(before);
        result.firstBroken().ifPresent(this::explain);
        System.out.println(result.summary(worked));
        List<String> missing = Marks.missing(result.marks());
        System.out.println("reached " + (Marks.all().size() - missing.size()) + " of "
                + Marks.all().size() + " rare points"
                + (missing.isEmpty() ? "" : "; not: " + String.join(", ", missing)));
        if (result.broken() > 0) {
            return 1;
        }
        return requireMarks && !missing.isEmpty() ? BAD : 0;
    }

    /** The processor time of this process. Unlike the wall-clock time, it does not depend on other processes. */
    private static Duration processorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private Campaign campaign() throws ConfigException {
        Duration span = GoDuration.parse("--time", time);
        long first = seed == null
                ? new SecureRandom().nextLong() >>> (Long.SIZE - SEED_BITS)
                : seed;
        Duration whole = limit == null ? FOR_EVER : GoDuration.parse("--for", limit);
        int most = limit == null ? 1 : Integer.MAX_VALUE;
        int count = seeds == null ? most : seeds;
        System.out.println("seeds " + first + (count == Integer.MAX_VALUE
                ? " and those that follow"
                : " to " + (first + count - 1)));
        return new Campaign(first, count, whole, jobs, span, allowed(), sizes());
    }

    private Map<Size, Integer> sizes() {
        Map<Size, Integer> given = new EnumMap<>(Size.class);
        put(given, Size.VOTERS, voters);
        put(given, Size.LEARNERS, learners);
        put(given, Size.CLIENTS, clients);
        put(given, Size.CROWD, crowd);
        put(given, Size.WATCHERS, watchers);
        put(given, Size.RATE, rate);
        put(given, Size.TICK, tick);
        return given;
    }

    private static void put(Map<Size, Integer> given, Size size, @Nullable Integer count) {
        if (count != null) {
            given.put(size, count);
        }
    }

    private Set<Fault> allowed() {
        if (faults.equals("all")) {
            return EnumSet.allOf(Fault.class);
        }
        Set<Fault> chosen = EnumSet.noneOf(Fault.class);
        if (!faults.equals("none")) {
            for (String name : faults.split(",", -1)) {
                chosen.add(fault(name));
            }
        }
        return chosen;
    }

    private static Fault fault(String name) {
        Optional<Fault> found = EnumSet.allOf(Fault.class).stream()
                .filter(one -> Replay.name(one).equals(name.toLowerCase(Locale.ROOT))).findFirst();
        return found
                .orElseThrow(() -> new IllegalArgumentException("--faults: unknown fault \"" + name
                        + "\"; the faults are "
                        + EnumSet.allOf(Fault.class).stream().map(Replay::name).toList()));
    }

    private static void printBroken(Verdict verdict) {
        if (verdict instanceof Verdict.Broken broken) {
            System.out.println("broken  " + Replay.command(broken.scenario()) + "  # "
                    + broken.what());
        }
    }

    private void explain(Verdict.Broken broken) {
        System.out.println("looking for a smaller scenario, in at most "
                + shrinkRuns + " runs");
        Verdict.Broken smallest = Shrinking.shrink(broken, shrinkRuns);
        System.out.println(smallest.scenario());
        Replay.timeline(smallest).forEach(line -> System.out.println("  " + line));
        System.out.println("again:\n  " + Replay.command(smallest.scenario()));
        System.out
                .println("as a test:\n" + Replay.test(smallest).indent(2));
    }
}
