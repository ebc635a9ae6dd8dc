// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.jangada.toolclient.connection.ClientLoops;
import io.jangada.toolclient.connection.EtcdClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The connections of a run, distributed evenly over the endpoints. Callbacks run directly on the event loops. Thread-safe. */
final class Connections implements AutoCloseable {
    private static final int CONNECTION_COUNT_DEFAULT = 8;

    private final ClientLoops loops;
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Connects to the endpoints of {@code etcd}, with its TLS and its user. */
    Connections(EtcdClient etcd, int connectionCount, int threadCount) {
        loops = new ClientLoops(threadCount);
        List<String> endpoints = etcd.endpoints();
        for (int i = 0; i < connectionCount; i++) {
            String endpoint = endpoints.get(i % endpoints.size());
            channels.add(loops.build(endpoint,
                    etcd.prepare(endpoint).directExecutor().disableRetry()));
            ConnectivityState _ = channels.getLast().getState(true);
        }
    }

    /** The number of connections: eight, or a few more so that every endpoint gets the same number, but at most one for each client. */
    static int countFor(int clientCount, int endpointCount) {
        int perEndpoint = Math.ceilDiv(CONNECTION_COUNT_DEFAULT, endpointCount);
        return Math.max(1, Math.min(clientCount, perEndpoint * endpointCount));
    }

    int count() {
        return channels.size();
    }

    /** The connection for the client or request {@code number}. */
    Channel channel(long number) {
        return channels.get((int) (number % channels.size()));
    }

    /** Runs the task on an event loop after the delay. */
    void later(Runnable task, long delay, TimeUnit unit) {
        loops.later(task, delay, unit);
    }

    @Override
    public void close() {
        loops.close();
    }
}
