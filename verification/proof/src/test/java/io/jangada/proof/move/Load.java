// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.move;

import static io.jangada.proof.move.Site.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clients that write at a fixed rate, watch all their writes, and renew leases. When one cluster refuses a write, they turn to the other.
 * Thread-safe: one lock.
 */
final class Load implements AutoCloseable {
    private static final int TICKS_A_SECOND = 100;
    /** With few open writes, the load falls when the machine is slow. Otherwise a target might never catch up. */
    private static final int OPEN_MAX = Sites.IS_FULL ? 500 : 2;
    private static final int KEYS = 10_000;
    private static final int RENEWAL_SECONDS = 15;
    private static final Set<Status.Code> CLOSED = Set.of(Status.Code.DATA_LOSS,
            Status.Code.FAILED_PRECONDITION, Status.Code.PERMISSION_DENIED);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Site> sites;
    private final int leaseCount;
    /* The numbers of the writes, by revision. */
    private final TreeMap<Long, Long> acknowledged = new TreeMap<>();
    private final TreeMap<Long, Long> watched = new TreeMap<>();
    private final List<String> faults = new ArrayList<>();
    private final List<Duration> pauses = new ArrayList<>();
    /** The cluster that has acknowledged the newest write, and the one that gets the next. */
    private int open;
    private int tried;
    private long lastNanos;
    private long sentCount;
    private int openCount;
    private long ticks;
    private int rate;
    private @Nullable ClientCallStreamObserver<?> watch;

    Load(Site first, Site second, int leaseCount) {
        sites = List.of(first, second);
        this.leaseCount = leaseCount;
        watched.put(first.revision(), 0L);
        acknowledged.putAll(watched);
        var _ = timer.scheduleAtFixedRate(this::tick, 0,
                1_000 / TICKS_A_SECOND, TimeUnit.MILLISECONDS);
    }

    /** Sets the writes a second; at first there are none. */
    synchronized void rate(int count) {
        rate = count;
    }

    private synchronized void tick() {
        long due = (ticks + 1) * rate / TICKS_A_SECOND - ticks * rate / TICKS_A_SECOND;
        for (int i = 0; i < due && openCount < OPEN_MAX; i++) {
            put(tried, ++sentCount);
        }
        if (watch == null) {
            beginWatch();
        }
        if (ticks++ % TICKS_A_SECOND == 0) {
            renew(ticks / TICKS_A_SECOND % RENEWAL_SECONDS);
        }
    }

    private void put(int site, long number) {
        openCount++;
        KVGrpc.newStub(channel(site))
                .put(PutRequest.newBuilder().setKey(bytes("load/" + number % KEYS))
                        .setValue(bytes(" ".repeat(250) + number)).build(),
                        observer(done -> acknowledge(site, number, done.getHeader().getRevision()),
                                status -> {
                                    openCount--;
                                    tried = CLOSED.contains(status.getCode()) ? 1 - site : tried;
                                }));
    }

    private void acknowledge(int site, long number, long revision) {
        if (acknowledged.put(revision, number) != null) {
            faults.add("two writes have revision " + revision);
        }
        if (revision == acknowledged.lastKey()) {
            if (site != open) {
                open = site;
                pauses.add(Duration.ofNanos(System.nanoTime() - lastNanos));
                Optional.ofNullable(watch).ifPresent(old -> old.cancel("moved", null));
            }
            lastNanos = System.nanoTime();
        }
    }

    private void beginWatch() {
        StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel(open))
                .watch(observer(answer -> answer.getEventsList().forEach(this::see),
                        _ -> watch = null));
        watch = (ClientCallStreamObserver<?>) stream;
        stream.onNext(WatchRequest.newBuilder().setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(Site.ALL).setRangeEnd(Site.ALL)
                        .setStartRevision(watched.lastKey() + 1))
                .build());
    }

    private void see(Event event) {
        KeyValue one = event.getKv();
        if (one.getModRevision() != watched.lastKey() + 1
                || !one.getKey().startsWith(bytes("load/"))) {
            faults.add("after revision " + watched.lastKey() + " came " + event.getType() + " "
                    + one.getKey().toStringUtf8() + " at " + one.getModRevision());
        }
        watched.put(one.getModRevision(),
                Long.parseLong("0" + one.getValue().toStringUtf8().strip()));
    }

    private void renew(long turn) {
        StreamObserver<LeaseKeepAliveRequest> stream = LeaseGrpc.newStub(channel(open))
                .leaseKeepAlive(observer(answer -> {
                    if (answer.getTTL() <= 0) {
                        faults.add("lease " + answer.getID() + " has ended");
                    }
                }, _ -> {}));
        for (long id = turn + 1; id <= leaseCount; id += RENEWAL_SECONDS) {
            stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        }
        stream.onCompleted();
    }

    private Channel channel(int site) {
        return sites.get(site).asApp().getFirst();
    }

    private <A> StreamObserver<A> observer(Consumer<A> answered, Consumer<Status> ended) {
        return new StreamObserver<>() {
            @Override
            public void onNext(A answer) {
                locked(() -> answered.accept(answer));
            }

            @Override
            public void onError(Throwable failure) {
                locked(() -> ended.accept(Status.fromThrowable(failure)));
            }

            @Override
            public void onCompleted() {
                locked(() -> ended.accept(Status.OK));
            }
        };
    }

    private synchronized void locked(Runnable task) {
        task.run();
    }

    synchronized long acknowledgedRevision() {
        return acknowledged.lastKey();
    }

    synchronized long watchedRevision() {
        return watched.lastKey();
    }

    /** For each change of cluster, the time between the last acknowledgement of one and the first of the other. */
    synchronized List<Duration> pauses() {
        return List.copyOf(pauses);
    }

    /** Checks that the watch has seen each acknowledged write once, at its revision, and that no other key has changed. */
    synchronized void assertNothingIsLost() {
        assertThat(faults.stream().limit(5)).isEmpty();
        assertThat(acknowledged.headMap(watched.lastKey()).entrySet().stream()
                .filter(one -> !watched.entrySet().contains(one)).limit(5)).isEmpty();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
