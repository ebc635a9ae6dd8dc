// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.grpc.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The clients of one round, each with its own thread. They stay connected until all are done. Used by one thread. */
final class RunningRound implements AutoCloseable {

    private record Job(String name, String unit, Future<Long> result) {}

    private final LimitedCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Client> clients = new ArrayList<>();
    private final List<Job> jobs = new ArrayList<>();

    RunningRound(LimitedCluster cluster) {
        this.cluster = cluster;
    }

    void start(Rounds.Round round, Operator operator, double scale) {
        for (Burst burst : round.bursts()) {
            LimitedMember member = cluster.members().get(burst.member());
            add(burst.clientName(), member, burst.kind().unit,
                    new HeavyClient(burst, client(burst.clientName(), member), scale)::run);
        }
        LimitedMember busiest = cluster.members().get(round.busiestMember());
        Channel channel = client("operator", busiest).connect();
        add("compaction", busiest, "compactions", () -> operator.compact(channel));
        if (round.hasBackup()) {
            add("backup", busiest, "backups", () -> Operator.backUp(channel));
        }
        if (round.hasRestart()) {
            LimitedMember restarted = cluster.members().get(Rounds.RESTARTED_MEMBER);
            add("restart", restarted, "restarts", () -> Operator.restart(restarted));
        }
    }

    private Client client(String name, LimitedMember member) {
        clients.add(cluster.client(name, member));
        return clients.getLast();
    }

    private void add(String name, LimitedMember member, String unit, Callable<Long> work) {
        jobs.add(new Job(name + " at " + member.urls().name(), unit, threads.submit(work)));
    }

    List<String> names() {
        return jobs.stream().map(Job::name).toList();
    }

    boolean isDone() {
        return jobs.stream().allMatch(job -> job.result.isDone());
    }

    /** Adds the work of each client that has succeeded to {@code work}, and describes the failures of the others. */
    List<String> collect(Map<String, Long> work) {
        List<String> failures = new ArrayList<>();
        for (Job job : jobs) {
            switch (job.result.state()) {
                case SUCCESS -> work.merge(job.unit, job.result.resultNow(), Long::sum);
                case FAILED -> failures.add(job.name + ": " + describe(job.result.exceptionNow()));
                case RUNNING, CANCELLED -> failures.add(job.name + ": no result");
            }
        }
        return failures;
    }

    private static String describe(Throwable failure) {
        return failure instanceof ExecutionException && failure.getCause() != null
                ? describe(failure.getCause())
                : failure.toString().replaceAll("\\s+", " ");
    }

    @Override
    public void close() {
        threads.shutdownNow();
        clients.forEach(Client::close);
        threads.close();
    }
}
