// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.benchmarks.servers.Calls;
import io.jangada.benchmarks.servers.Calls.Request;
import io.jangada.benchmarks.servers.PodKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs the steps for one server. After a failed step, it goes on with the next. Main thread. */
final class Trial {
    /** A key and its value take about this much in a store, a snapshot or a backup. */
    private static final long KEY_BYTES = 2_250;
    private static final int FILL_CLIENTS = 8;
    private static final int FILL_PARTS = 10;
    /** An interrupted fill may have gaps among its last transactions. */
    private static final int REFILLED_TRANSACTIONS = 100;
    static final int CLIENTS = 64;
    private static final int PAGE_CLIENTS = 2;
    private static final int REQUESTS_PER_PAGE = 100;
    private static final Duration PAGES_TIME_MAX = Duration.ofSeconds(10);
    private static final int STEADY_ROUNDS = 3;

    private final Large options;
    private final Members members;
    private final Report report;
    private final Meter meter;
    private final Requests requests;
    private final Copies copies;

    Trial(Large options, Members members, Report report) {
        this.options = options;
        this.members = members;
        this.report = report;
        meter = new Meter(members, report);
        requests = new Requests(options.keyCount(), options.values);
        copies = new Copies(members, requests, meter, report);
    }

    void run() throws IOException, InterruptedException {
        int copyCount = options.steps.contains(Step.JOIN) || options.steps.contains(Step.BACKUP)
                ? 1 + Copies.EXTRA_COUNT
                : 1;
        long neededBytes = copyCount * KEY_BYTES * options.keyCount();
        report.say(Report.number(options.keyCount()) + " keys with " + options.values.text()
                + " values need at least "
                + Report.gigabytes(neededBytes) + " for these steps; "
                + Report.gigabytes(members.freeBytes()) + " are free");
        members.requireFree(neededBytes - members.usedBytes());
        for (Step step : EnumSet.copyOf(options.steps)) {
            copies.removeAll();
            try (Calls first = members.connect(Members.FIRST)) {
                if (step != Step.FILL) {
                    requireFilled(first, options);
                }
                meter.settle();
                run(step, first);
            } catch (IOException failed) {
                report.failed(step.toString(), failed);
            }
        }
        copies.removeAll();
        report.add("disk at the end, GB", members.usedBytes() / Report.GIGABYTE);
        report.add("peak anonymous memory, MiB", (double) (meter.anonymousBytesMax() >> 20));
        members.stop(Members.FIRST);
    }

    private void run(Step step, Calls first) throws IOException, InterruptedException {
        switch (step) {
            case FILL -> fill(first);
            case PUT -> singleKeys("put", first, requests::put);
            case GET -> singleKeys("get", first, requests::get);
            case PAGE -> pages("page of 500 keys with its count", first, requests::page);
            case KEYS -> pages("keys-only page", first, requests::keysOnlyPage);
            case COMPACT -> compactAndHash(first);
            case STEADY -> steady(first);
            case RESTART -> restart(first);
            case JOIN -> copies.join(first, options.membersMax);
            case BACKUP -> copies.backUpAndRestore(first);
        }
    }

    private void fill(Calls first) throws IOException, InterruptedException {
        long present = count(first);
        if (present >= options.keyCount()) {
            throw new IOException("the store already has " + present
                    + " keys: delete it, or leave fill out of --steps");
        }
        int begin = (int) Math.max(0, present / Requests.FILL_KEYS - REFILLED_TRANSACTIONS);
        int count = options.keyCount() / Requests.FILL_KEYS - begin;
        String name = present == 0 ? "fill" : "rest of the fill";
        Cost cost = meter.measure(name, () -> {
            for (int part = 0; part < FILL_PARTS; part++) {
                int end = begin + count * (part + 1) / FILL_PARTS;
                Calls.Totals totals = first.load(FILL_CLIENTS,
                        IntStream.range(begin + count * part / FILL_PARTS, end)
                                .mapToObj(requests::fill).iterator());
                report.say("filled " + end * Requests.FILL_KEYS
                        + " keys; the slowest transaction took "
                        + TimeUnit.NANOSECONDS.toMillis(totals.latencyNanosMax()) + " ms");
            }
        });
        requireFilled(first, options);
        report.addTimes(name, cost);
        report.add("bytes written for each byte put",
                (double) cost.writtenBytes() / count / Requests.FILL_KEYS / Requests.VALUE_BYTES);
        report.add("disk after the fill, GB", members.usedBytes() / Report.GIGABYTE);
    }

    private void singleKeys(String name, Calls first, Supplier<Request<?>> next)
            throws IOException, InterruptedException {
        Meter.Work load = () -> first.load(CLIENTS,
                Stream.generate(next).limit(options.requestCount).iterator());
        meter.measure(name + ", warm-up", load);
        report.add(name + ", CPU µs",
                meter.measure(name, load).cpuSeconds() * 1e6 / options.requestCount);
    }

    private void pages(String name, Calls first, Supplier<Request<?>> next)
            throws IOException, InterruptedException {
        AtomicInteger count = new AtomicInteger();
        Meter.Work load = () -> {
            long beginNanos = System.nanoTime();
            count.set(first
                    .load(PAGE_CLIENTS,
                            Stream.generate(next).limit(options.requestCount / REQUESTS_PER_PAGE)
                                    .takeWhile(_ -> System.nanoTime()
                                            - beginNanos < PAGES_TIME_MAX.toNanos())
                                    .iterator())
                    .count());
        };
        meter.measure(name + ", warm-up", load);
        Cost cost = meter.measure(name, load);
        report.add(name + ", CPU ms", cost.cpuSeconds() * 1e3 / count.get());
        report.add(name + ", wall ms",
                cost.wallSeconds() * 1e3 * Math.min(PAGE_CLIENTS, count.get()) / count.get());
    }

    private void compactAndHash(Calls first) throws IOException, InterruptedException {
        Cost compaction = meter.measure("compaction", () -> Calls.await(compact(first)));
        first.load(1, requests.puts(1)); // A member may remember the hash of its compact revision.
        Cost hash = meter.measure("HashKV", () -> Calls.await(first.hash()));
        report.add("compaction and `HashKV`, CPU s", compaction.cpuSeconds() + hash.cpuSeconds());
        report.add("compaction and `HashKV`, wall s",
                compaction.wallSeconds() + hash.wallSeconds());
    }

    private void steady(Calls first) throws IOException, InterruptedException {
        int putCount = options.requestCount / 2;
        LongAccumulator latencyNanosMax = new LongAccumulator(Math::max, 0);
        Cost cost = meter.measure("puts with compactions", () -> {
            for (int round = 0; round < STEADY_ROUNDS; round++) {
                Future<?> compaction = compact(first);
                latencyNanosMax
                        .accumulate(first.load(CLIENTS, requests.puts(putCount)).latencyNanosMax());
                Calls.await(compaction);
            }
        });
        report.add("put with compactions, CPU µs",
                cost.cpuSeconds() * 1e6 / STEADY_ROUNDS / putCount);
        report.add("slowest put with compactions, ms", latencyNanosMax.get() / 1e6);
    }

    private Future<?> compact(Calls first) throws IOException, InterruptedException {
        first.load(1, requests.puts(1)); // The current revision may be compacted already.
        return first.begin(KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(first.revision()).setPhysical(true)
                        .build());
    }

    private void restart(Calls first) throws IOException, InterruptedException {
        first.close();
        members.stop(Members.FIRST);
        report.addTimes("restart", meter.measure("restart", () -> {
            members.start(Members.FIRST);
            try (Calls again = members.connect(Members.FIRST)) {
                again.load(1, List.of(requests.get()).iterator());
            }
        }));
    }

    static void requireFilled(Calls first, Large options) throws IOException, InterruptedException {
        long count = count(first);
        if (count != options.keyCount()) {
            throw new IOException("the store has " + count + " keys, but --gigabytes means "
                    + options.keyCount());
        }
    }

    private static long count(Calls member) throws IOException, InterruptedException {
        return member.call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(PodKeys.PREFIX)
                .setRangeEnd(PodKeys.END).setCountOnly(true).build()).getCount();
    }
}
