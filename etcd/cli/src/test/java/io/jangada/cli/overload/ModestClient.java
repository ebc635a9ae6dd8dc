// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.lock.LockGrpc;
import io.jangada.api.lock.LockRequest;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * The program of the client that the load must not harm. It holds a lock and watches a key through a follower. It writes the key through
 * the leader and that follower in turn, each time on the condition that it still has the lock. It retries nothing, and prints each failure.
 * It ends when its standard input does.
 */
final class ModestClient {

    static final String READY = "the modest client has its lock";
    static final String FAILURE = "failure: ";
    static final String LATENCY = "latency: ";

    private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
    private static final int WARM_UP_COUNT = 10;
    private static final int VALUE_BYTES = 2000;

    private final List<Channel> channels;
    private final WatchedKey key;
    private final ByteString lock;
    private final AtomicLong eventCount = new AtomicLong();
    private final AtomicBoolean hasWatchFailed = new AtomicBoolean();
    private long writeCount;

    private ModestClient(Channel leader, Channel follower, long ttlSeconds) {
        channels = List.of(leader, follower);
        key = WatchedKey.reset(leader, "/modest");
        key.watch(follower, 1, eventCount::set, failure -> {
            if (!hasWatchFailed.getAndSet(true)) {
                report("watch", failure);
            }
        });
        long lease = Requests.grant(follower, ttlSeconds);
        Thread.ofPlatform().daemon()
                .start(() -> keepAlive(follower, lease, Duration.ofSeconds(ttlSeconds)));
        lock = ClientCalls.blockingUnaryCall(follower, LockGrpc.getLockMethod(), Requests.options(),
                LockRequest.newBuilder().setName(ByteString.copyFromUtf8("/lock")).setLease(lease)
                        .build())
                .getKey();
    }

    /** The arguments are the three files of an {@link Identity}, the endpoints of the leader and a follower, and the lock's TTL in seconds. */
    public static void main(String[] arguments) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            report("process", failure);
            System.exit(1);
        });
        var identity = new Identity(Path.of(arguments[0]), Path.of(arguments[1]),
                Path.of(arguments[2]));
        var end = new FutureTask<>(System.in::readAllBytes);
        Thread.ofPlatform().daemon().start(end);
        new ModestClient(new Client(identity, arguments[3]).connect(),
                new Client(identity, arguments[4]).connect(),
                Long.parseLong(arguments[5])).runUntil(end);
        System.exit(0);
    }

    private void runUntil(Future<?> end) {
        for (int i = 0; i < WARM_UP_COUNT; i++) {
            write(i);
        }
        System.out.println(READY);
        var nanos = new Histogram(3);
        for (int i = 0; !end.isDone(); i++) {
            long beginNanos = System.nanoTime();
            write(i);
            // A stall also counts for the writes that were due meanwhile (coordinated omission).
            nanos.recordValueWithExpectedInterval(System.nanoTime() - beginNanos, INTERVAL_NANOS);
            while (System.nanoTime() - beginNanos < INTERVAL_NANOS) {
                LockSupport.parkNanos(beginNanos + INTERVAL_NANOS - System.nanoTime());
            }
        }
        System.out.println(LATENCY + nanos.getValueAtPercentile(50) + " "
                + nanos.getValueAtPercentile(99) + " " + nanos.getMaxValue());
        Polling.until(() -> "event " + writeCount, Polling.PATIENCE,
                () -> hasWatchFailed.get() || eventCount.get() >= writeCount);
    }

    private void write(int number) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(lock).setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.GREATER).setCreateRevision(0);
        txn.addSuccessBuilder().setRequestPut(Requests.put(key.key(), VALUE_BYTES));
        try {
            if (KVGrpc.newBlockingStub(channels.get(number % channels.size()))
                    .withDeadlineAfter(Polling.PATIENCE).txn(txn.build()).getSucceeded()) {
                writeCount++;
            } else {
                report("lock", "lost");
            }
        } catch (StatusRuntimeException failed) {
            report("write", failed);
        }
    }

    /* Like etcd's Go client, it renews a third of the TTL after each response, and gives up a whole TTL after it. */
    private static void keepAlive(Channel channel, long lease, Duration ttl) {
        var stream = ClientCalls.blockingBidiStreamingCall(channel,
                LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
        try {
            while (true) {
                stream.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
                LeaseKeepAliveResponse response = stream.read(ttl.toMillis() * 2 / 3,
                        TimeUnit.MILLISECONDS);
                if (response == null || response.getTTL() <= 0) {
                    report("renewal",
                            response == null
                                    ? "the member closed the stream"
                                    : "the lease has expired");
                    return;
                }
                Thread.sleep(ttl.dividedBy(3));
            }
        } catch (StatusException | TimeoutException | InterruptedException failed) {
            report("renewal", failed);
        }
    }

    private static void report(String part, Object failure) {
        System.out.println(
                Instant.now() + " " + FAILURE + "the modest client's " + part + ": " + failure);
    }
}
