// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import io.netty.util.concurrent.EventExecutor;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The event loops and the readers of one member, by their jobs. The Raft host creates its loops here, too. Thread-safe. */
final class ServerThreads implements EventLoops {
    private final Workers workers;
    private final EventLoop serverLoop;
    private final EventLoop watchLoop;
    /** The starting thread writes it once; any thread reads it. */
    private volatile @Nullable EventLoop applyLoop;

    /** {@code failed} gets each exception that ends the server loop or the watch loop. */
    ServerThreads(String memberName, Workers workers, Consumer<Throwable> failed) {
        this.workers = workers;
        serverLoop = workers.loop("server-" + memberName, failed);
        watchLoop = workers.loop("watch-" + memberName, failed);
    }

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        EventLoop loop = workers.loop(name, failed);
        if (name.startsWith("apply")) {
            applyLoop = loop;
        }
        return loop;
    }

    @Override
    public Clock clock() {
        return workers.clock();
    }

    @Override
    public Executor background() {
        return workers.background();
    }

    /** The host's apply loop, which also runs compactions; empty until the group has started. */
    Optional<EventLoop> applyLoop() {
        return Optional.ofNullable(applyLoop);
    }

    /** The loop for leases and timers. An exception on it stops the member. */
    EventLoop serverLoop() {
        return serverLoop;
    }

    /** The server loop for tasks of requests. Their exceptions are only logged. */
    EventLoop requestLoop() {
        return new RequestLoop(serverLoop);
    }

    EventLoop watchLoop() {
        return watchLoop;
    }

    Iterable<EventExecutor> clientLoops() {
        return workers.clientLoops();
    }

    Executor readers() {
        return task -> workers.readers().execute(RequestLoop.guarded(task));
    }

    Executor shortReaders() {
        return task -> workers.shortReaders().execute(RequestLoop.guarded(task));
    }
}
