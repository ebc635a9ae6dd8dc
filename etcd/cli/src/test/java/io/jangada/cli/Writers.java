// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.PutRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that write new keys, each key only once, to any member that answers. They remember the acknowledged puts. Each client has its own
 * keys; a value is the number of its key.
 */
final class Writers implements AutoCloseable {
    /** The pause after a failure. It leaves processor time for the members while no member answers. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String prefix = "writers-" + COUNT.incrementAndGet() + "/";
    private final List<MemberProcess> members;
    private final ExecutorService threads;
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong failures = new AtomicLong();
    private volatile boolean stopped;

    /** The list {@code members} may change during the run. The clients then use the current members. */
    Writers(List<MemberProcess> members, int count) {
        this.members = members;
        threads = Executors.newFixedThreadPool(count, Thread.ofPlatform().daemon().factory());
        for (int i = 0; i < count; i++) {
            int writer = i;
            threads.execute(() -> write(writer));
        }
    }

    private void write(int writer) {
        int at = writer;
        for (long n = 0; !stopped; n++) {
            String key = prefix + writer + "/" + n;
            try {
                List<MemberProcess> now = List.copyOf(members);
                now.get(at % now.size()).kv(2_000).put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(Long.toString(n)))
                        .build());
                acknowledged.put(key, Long.toString(n));
            } catch (StatusRuntimeException _) {
                /* The put was refused, or its outcome is unknown, so it does not count as acknowledged. Continue with another member and
                 * another key. */
                failures.incrementAndGet();
                at++;
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** The acknowledged puts so far. */
    Map<String, String> acknowledged() {
        return acknowledged;
    }

    long failureCount() {
        return failures.get();
    }

    /** Waits until {@code count} more puts are acknowledged. */
    void awaitMore(int count) {
        long target = (long) acknowledged.size() + count;
        Cluster.await(count + " more acknowledged puts", 180, () -> acknowledged.size() >= target);
    }

    /** Stops the clients, and waits for the answer to the last put. Idempotent. */
    void stop() {
        stopped = true;
        threads.shutdown();
        try {
            if (threads.awaitTermination(120, TimeUnit.SECONDS)) {
                return;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new IllegalStateException("writers do not end");
    }

    @Override
    public void close() {
        stop();
    }
}
