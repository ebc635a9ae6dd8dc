// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** One stretch of a workload. One thread calls its methods; all counts belong to the event loop. */
final class Load implements AutoCloseable {
    private static final int PRELOAD_CLIENTS = 256;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(5);

    private final EventLoop loop;
    private final Traffic traffic;
    private final List<Connection> connections;
    private final List<Watcher> watchers = new ArrayList<>();
    private final Histogram latencyMicros = new Histogram(3);
    private long beginNanos;
    private long sent;
    private long sentMax = Long.MAX_VALUE;
    private int open;
    private long errors;
    private boolean isStopped;

    Load(EventLoop loop, List<Connection> connections, Traffic traffic) {
        this.loop = loop;
        this.traffic = traffic;
        this.connections = connections;
    }

    /** Creates the keys that the traffic expects. */
    void preload() throws IOException, InterruptedException {
        loop.execute(() -> {
            Iterator<PutRequest> puts = traffic.preload().iterator();
            IntStream.range(0, PRELOAD_CLIENTS)
                    .forEach(client -> putNext(connection(client), puts));
        });
        if (!await(() -> open == 0 && errors == 0)) {
            throw new IOException(
                    "the cluster did not take the keys within " + PATIENCE.toSeconds() + " s");
        }
    }

    private void putNext(Connection connection, Iterator<PutRequest> puts) {
        if (puts.hasNext()) {
            open++;
            connection.call(KVGrpc.getPutMethod(), puts.next(), isOk -> {
                open--;
                errors += isOk ? 0 : 1;
                putNext(connection, puts);
            });
        }
    }

    /** Sends {@code count} requests, one at a time on each connection. Gives up at an error, or if the responses stop. */
    Tally repeat(int count) throws IOException, InterruptedException {
        loop.execute(() -> {
            beginNanos = System.nanoTime();
            sentMax = count;
            connections.forEach(this::sendInTurn);
        });
        for (int answers = 0; answers < count; answers++) {
            int before = answers;
            if (!await(() -> errors > 0 || latencyMicros.getTotalCount() > before)) {
                throw new IOException(
                        "the cluster sent no response for " + PATIENCE.toSeconds() + " s");
            }
        }
        return stop();
    }

    /** Opens the watches, and then sends requests for {@code seconds}. */
    Tally run(Workload workload, int seconds) throws IOException, InterruptedException {
        if (workload.equals(Workload.IDLE)) {
            return Tally.idle(seconds);
        }
        start(workload);
        TimeUnit.SECONDS.sleep(seconds);
        return stop();
    }

    private void start(Workload workload) throws IOException, InterruptedException {
        loop.execute(() -> traffic.watches().forEach(watch -> {
            watchers.add(new Watcher());
            connection(watchers.size()).call(WatchGrpc.getWatchMethod(),
                    WatchRequest.newBuilder().setCreateRequest(watch).build(),
                    watchers.getLast());
        }));
        if (!await(() -> watchers.stream().allMatch(watcher -> watcher.isCreated))) {
            throw new IOException(
                    "the cluster did not create the watches within " + PATIENCE.toSeconds() + " s");
        }
        loop.execute(() -> {
            beginNanos = System.nanoTime();
            if (workload.isRate()) {
                sendAtRate(TimeUnit.SECONDS.toNanos(1) / workload.count());
            } else {
                IntStream.range(0, workload.count())
                        .forEach(client -> sendInTurn(connection(client)));
            }
        });
    }

    /* A latency counts from the time at which the request was due, so a late generator hides no delay. */
    private void sendAtRate(long gapNanos) {
        if (!isStopped) {
            long elapsedNanos = System.nanoTime() - beginNanos;
            while (sent * gapNanos <= elapsedNanos) {
                send(connection(sent), beginNanos + sent * gapNanos, () -> {});
            }
            var _ = loop.schedule(() -> sendAtRate(gapNanos),
                    beginNanos + sent * gapNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    private void sendInTurn(Connection connection) {
        if (!isStopped && sent < sentMax) {
            send(connection, System.nanoTime(), () -> sendInTurn(connection));
        }
    }

    private void send(Connection connection, long dueNanos, Runnable next) {
        sent++;
        open++;
        traffic.send(connection, isOk -> {
            open--;
            if (isOk) {
                latencyMicros.recordValue(
                        Math.max(0, TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - dueNanos)));
            } else {
                errors++;
            }
            next.run();
        });
    }

    private Connection connection(long number) {
        return connections.get((int) (number % connections.size()));
    }

    /** Sends no more requests, and waits for their answers and events. */
    private Tally stop() throws InterruptedException {
        loop.execute(() -> isStopped = true);
        boolean _ = await(() -> missing() == 0);
        return loop.submit(() -> new Tally(latencyMicros.copy(), errors + missing(),
                (System.nanoTime() - beginNanos) / 1e9)).sync().getNow();
    }

    private long missing() {
        return open + watchers.stream()
                .filter(watcher -> watcher.events < latencyMicros.getTotalCount()).count();
    }

    private boolean await(Callable<Boolean> condition) throws InterruptedException {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!loop.submit(condition).sync().getNow()) {
            if (System.nanoTime() - endNanos > 0) {
                return false;
            }
            Thread.sleep(PAUSE);
        }
        return true;
    }

    /** Cancels the watches and any open requests. The connections stay open. */
    @Override
    public void close() {
        loop.submit(() -> {
            isStopped = true;
            connections.forEach(Connection::cancelCalls);
        }).syncUninterruptibly();
    }

    /** Counts the events of one watch. Only a traffic that checks the events pays for decoding them. */
    private final class Watcher implements Connection.Listener {
        private boolean isCreated;
        private long events;

        @Override
        public void message(ByteBuffer encoded) throws IOException {
            isCreated = true;
            traffic.checkEvents(encoded.duplicate());
            CodedInputStream in = CodedInputStream.newInstance(encoded);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                events += WireFormat.getTagFieldNumber(tag) == WatchResponse.EVENTS_FIELD_NUMBER
                        ? 1
                        : 0;
                in.skipField(tag);
            }
        }

        @Override
        public void ended(boolean isOk) {
            errors++;
        }
    }
}
