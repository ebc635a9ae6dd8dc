// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import io.jangada.benchmarks.servers.Calls;
import io.jangada.benchmarks.servers.Medians;
import io.jangada.benchmarks.servers.ProcessorTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Measures gets from filled stores, with the servers in turn: first within the memory limit, then without it. Main thread. */
final class AlternatingGets {
    private static final int RUNS = 3;
    /** The first runs also fill the member's own cache. */
    private static final int WARM_UP_RUNS_MIN = 2;
    private static final int WARM_UP_RUNS_MAX = 15;

    private final Large options;
    private final Report report;
    private final Requests requests;
    private final List<Side> sides = new ArrayList<>();

    private record Side(String server, Members members, Calls calls) {}

    private record Run(ProcessorTime time, double seconds, long readBytes) {}

    AlternatingGets(Large options, Report report) {
        this.options = options;
        this.report = report;
        requests = new Requests(options.keyCount(), options.values);
    }

    /** Call it once. */
    void run(List<Server> servers) throws IOException, InterruptedException {
        List<Members> all = new ArrayList<>();
        try {
            for (Server server : servers) {
                all.add(options.members(server, report));
                sides.add(new Side(server.name(), all.getLast(), start(all.getLast())));
                warmUp(sides.getLast());
            }
            if (all.stream().anyMatch(members -> members.limits().isInForce())) {
                compare("get with the memory limit");
            } else {
                report.add("get with the memory limit", "not measured: no limit is in force");
            }
            for (Members members : all) {
                members.limits().lift();
            }
            compare("get without a limit");
        } finally {
            all.forEach(Members::close);
        }
    }

    private Calls start(Members members) throws IOException, InterruptedException {
        if (!members.hasData(Members.FIRST)) {
            throw new IOException(options.parent + " has no store: run --steps fill first");
        }
        members.evictStore();
        members.cacheStore();
        members.start(Members.FIRST);
        Calls calls = members.connect(Members.FIRST);
        Trial.requireFilled(calls, options);
        new Meter(members, report).settle();
        return calls;
    }

    private void warmUp(Side side) throws IOException, InterruptedException {
        for (int run = 1; run <= WARM_UP_RUNS_MAX; run++) {
            if (measure(side, "warm-up").time.isWarm() && run >= WARM_UP_RUNS_MIN) {
                return;
            }
        }
    }

    private void compare(String name) throws IOException, InterruptedException {
        Map<String, List<Run>> runs = new LinkedHashMap<>();
        for (int run = 0; run < RUNS; run++) {
            for (Side side : sides) {
                if (!side.members.limits().isInForce()) {
                    side.members.cacheStore(); // Some kernels evict idle pages although RAM is free.
                }
                runs.computeIfAbsent(side.server, _ -> new ArrayList<>())
                        .add(measure(side, name));
            }
        }
        List<Run> baseline = runs.values().iterator().next();
        int count = options.requestCount;
        runs.forEach((server, own) -> {
            report.turnTo(server);
            report.add(name + ", CPU µs", Medians.of(own, this::microsPerGet));
            report.add(name + ", share (range)", Medians.ratio(own, baseline, this::microsPerGet));
            report.add(name + ", requests/s", count / Medians.of(own, Run::seconds));
            report.add(name + ", bytes read from disk", Medians.of(own, Run::readBytes) / count);
            report.add(name + ", JIT %", 100 * Medians.of(own, run -> run.time.compilerShare()));
        });
    }

    private Run measure(Side side, String name) throws IOException, InterruptedException {
        report.turnTo(side.server);
        List<ProcessHandle> member = side.members.pids().mapToObj(ProcessHandle::of)
                .flatMap(Optional::stream).toList();
        Meter meter = new Meter(side.members, report);
        long readBefore = meter.readBytes();
        ProcessorTime before = ProcessorTime.of(member);
        long beginNanos = System.nanoTime();
        side.calls.load(Trial.CLIENTS,
                Stream.generate(requests::get).limit(options.requestCount).iterator());
        double seconds = (System.nanoTime() - beginNanos) / 1e9;
        Run run = new Run(ProcessorTime.of(member).since(before), seconds,
                meter.readBytes() - readBefore);
        report.say(name + ": " + Report.number(microsPerGet(run)) + " CPU µs per get, "
                + Report.number(seconds) + " s wall");
        return run;
    }

    private double microsPerGet(Run run) {
        return (double) run.time.micros() / options.requestCount;
    }
}
