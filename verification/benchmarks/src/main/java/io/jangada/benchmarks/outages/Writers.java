// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.outages;

import io.jangada.benchmarks.servers.Client;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A thread for each member that puts again and again, and notes when a put is acknowledged. Main thread. */
final class Writers implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final Queue<Long> acknowledgedNanos = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    Writers(List<Client> clients) {
        clients.forEach(client -> threads.execute(() -> write(client)));
    }

    private void write(Client client) {
        try {
            while (true) {
                if (client.put()) {
                    acknowledgedNanos.add(System.nanoTime());
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException _) {
            // The run is over.
        }
    }

    /** The longest time without an acknowledgement from {@code beginNanos} until now. */
    Duration longestGapSince(long beginNanos) {
        return longestGap(beginNanos, acknowledgedNanos, System.nanoTime());
    }

    static Duration longestGap(long beginNanos, Collection<Long> eventNanos, long endNanos) {
        long longest = 0;
        long last = beginNanos;
        for (long at : eventNanos.stream().sorted().toList()) {
            if (at > beginNanos && at < endNanos) {
                longest = Math.max(longest, at - last);
                last = at;
            }
        }
        return Duration.ofNanos(Math.max(longest, endNanos - last));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
