// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Runs a fixed number of clients. Each has one open request, and sends the next one after the
 * answer. Each client runs on its connection's event loop.
 */
final class ClosedLoop implements Loop {
    private static final long PAUSE_AFTER_ERROR_MILLIS = 10;

    private final Connections connections;
    private final Requests requests;
    private final Requests.Completion results;
    private final Timeline timeline;
    private final AtomicLong inFlight = new AtomicLong();
    private final List<Client> clients = new ArrayList<>();
    private volatile boolean stopped; // Written by the main thread, read by the event loops.

    ClosedLoop(Pace.Closed pace, Connections connections, Requests requests,
            Requests.Completion results, Timeline timeline) {
        this.connections = connections;
        this.requests = requests;
        this.results = results;
        this.timeline = timeline;
        var seeds = new SplittableRandom(requests.seed());
        for (int i = 0; i < pace.inFlightMax(); i++) {
            clients.add(new Client(i, seeds.split()));
        }
    }

    @Override
    public void start() {
        clients.forEach(Client::next);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public void close() {
        stop();
    }

    @Override
    public long inFlight() {
        return inFlight.get();
    }

    private final class Client implements Requests.Completion {
        private final int number;
        private final RandomGenerator random;

        Client(int number, RandomGenerator random) {
            this.number = number;
            this.random = random;
        }

        void next() {
            if (stopped) {
                return;
            }
            inFlight.incrementAndGet();
            requests.send(connections.channel(number), random, timeline.nanos(), this);
        }

        @Override
        public void completed(long startNanos, Status status) {
            results.completed(startNanos, status);
            inFlight.decrementAndGet();
            if (status.isOk()) {
                next();
            } else if (!stopped) {
                // An unreachable server causes immediate errors. Without a pause, the clients would
                // send a million requests per second.
                connections.later(this::next, PAUSE_AFTER_ERROR_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }
}
