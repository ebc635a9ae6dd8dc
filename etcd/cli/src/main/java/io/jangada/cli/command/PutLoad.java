// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.PutRequest;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;

/**
 * A load of puts from several clients, each with its own connections.
 *
 * @param clients the number of clients
 * @param puts how many puts all clients send together
 * @param perSecond how many puts all clients may send in a second together
 */
record PutLoad(int clients, long puts, double perSecond) {

    private static final double NANOS_PER_SECOND = 1e9;

    /**
     * The measurements of a run.
     *
     * @param seconds how long each put took, in no particular order
     * @param totalSeconds the time from the first put to the last
     * @param errors the number of failed puts for each error text
     */
    record Result(Collection<Double> seconds, double totalSeconds, Map<String, Long> errors) {
        double perSecond() {
            return totalSeconds == 0 ? 0 : seconds.size() / totalSeconds;
        }

        double slowestSeconds() {
            return seconds.stream().mapToDouble(Double::doubleValue).max().orElse(0);
        }

        double deviationSeconds() {
            double mean = seconds.stream().mapToDouble(Double::doubleValue).average().orElse(0);
            return Math.sqrt(seconds.stream()
                    .mapToDouble(one -> (one - mean) * (one - mean)).average().orElse(0));
        }
    }

    /** Sends the puts. Each writes {@code value} to the key that {@code keys} gives for its number. */
    Result run(EtcdClient etcd, LongFunction<ByteString> keys, ByteString value) {
        var seconds = new ConcurrentLinkedQueue<Double>();
        var errors = new ConcurrentHashMap<String, Long>();
        var next = new AtomicLong();
        long start = System.nanoTime();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < clients; i++) {
                threads.execute(() -> {
                    try (EtcdClient one = etcd.of(etcd.endpoints())) {
                        for (long put = next.getAndIncrement(); put < puts; put = next
                                .getAndIncrement()) {
                            await(start + (long) (put / perSecond * NANOS_PER_SECOND));
                            long sent = System.nanoTime();
                            put(one, PutRequest.newBuilder().setKey(keys.apply(put))
                                    .setValue(value).build(), errors);
                            seconds.add((System.nanoTime() - sent) / NANOS_PER_SECOND);
                        }
                    }
                });
            }
        }
        return new Result(seconds, (System.nanoTime() - start) / NANOS_PER_SECOND, errors);
    }

    private static void await(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private static void put(EtcdClient etcd, PutRequest request, Map<String, Long> errors) {
        try {
            etcd.kv().put(request);
        } catch (StatusRuntimeException refused) {
            errors.merge(Refusals.text(refused.getStatus()), 1L, Long::sum);
        } catch (CommandFailure unconnected) {
            errors.merge(unconnected.text(), 1L, Long::sum);
        }
    }
}
