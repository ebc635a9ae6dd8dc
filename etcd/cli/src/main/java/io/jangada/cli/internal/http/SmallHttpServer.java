// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.http;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The JDK's HTTP server, with limits. Each request has its own thread, so a stalled client delays no other. Thread-safe. */
public final class SmallHttpServer implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 64;
    private static final int EXCHANGE_SECONDS_MAX = 30;

    private final HttpServer server;
    private final ExecutorService threads;

    /** Serves all paths at {@code address} with {@code handler}. */
    public SmallHttpServer(InetSocketAddress address, String threadName, HttpHandler handler)
            throws IOException {
        limit("jdk.httpserver.maxConnections", CONNECTIONS_MAX);
        limit("sun.net.httpserver.maxReqTime", EXCHANGE_SECONDS_MAX);
        limit("sun.net.httpserver.maxRspTime", EXCHANGE_SECONDS_MAX);
        server = HttpServer.create(address, 0, "/", handler);
        threads = Executors
                .newCachedThreadPool(Thread.ofPlatform().daemon().name(threadName).factory());
        server.setExecutor(threads);
        server.start();
    }

    /* The JDK's server has no limits by default, and takes them only from system properties. */
    private static void limit(String property, int value) {
        System.getProperties().putIfAbsent(property, Integer.toString(value));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
