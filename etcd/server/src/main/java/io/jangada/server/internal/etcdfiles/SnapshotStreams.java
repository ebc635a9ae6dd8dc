// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The backups that are sent to clients. Only a few run at a time, since each holds a view of the whole state. They have threads of their
 * own, so that reads need not wait for them. Further backups wait for their turn. Thread-safe: a lock is held for moments.
 */
public final class SnapshotStreams implements AutoCloseable {
    private static final int OPEN_MAX = 2;
    private static final int WAITING_MAX = 1_000;
    private static final int IDLE_SECONDS = 10;

    private final LocalMember member;
    private final Set<SnapshotStream> open = new HashSet<>();
    private final Queue<SnapshotStream> waiting = new ArrayDeque<>();
    private final ThreadPoolExecutor threads;
    /** The closing thread writes it; the backup threads read it. */
    private volatile boolean closed;

    /** The backups of {@code member}. Creates the threads only when there is work. */
    public SnapshotStreams(LocalMember member) {
        this.member = member;
        this.threads = new ThreadPoolExecutor(OPEN_MAX, OPEN_MAX, IDLE_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), // Only open backups add tasks.
                Thread.ofPlatform().daemon().name("backup-" + member.config().name() + "-", 0)
                        .factory());
        threads.allowCoreThreadTimeOut(true);
    }

    /** Starts a backup when it is its turn. Must be called while the call starts. Does not block. */
    public void start(RequestContext context, ServerCallStreamObserver<SnapshotResponse> out) {
        SnapshotStream added = new SnapshotStream(this, context, out);
        added.start();
        if (!admit(added)) {
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
        }
    }

    private synchronized boolean admit(SnapshotStream added) {
        if (waiting.size() == WAITING_MAX) {
            return false;
        }
        waiting.add(added);
        giveTurns();
        return true;
    }

    private void giveTurns() {
        while (open.size() < OPEN_MAX && !waiting.isEmpty()) {
            SnapshotStream next = waiting.remove();
            open.add(next);
            next.begin();
        }
    }

    LocalMember member() {
        return member;
    }

    /** The threads that write and send backups. */
    Executor threads() {
        return threads;
    }

    /** Whether the member stops, and so all backups must end. */
    boolean isClosed() {
        return closed;
    }

    /** The backup {@code stream} is over, whether it had its turn or not. */
    synchronized void ended(SnapshotStream stream) {
        waiting.remove(stream);
        open.remove(stream);
        giveTurns();
    }

    /** Makes all backups end soon, possibly after this method returns. Idempotent. */
    @Override
    public void close() {
        closed = true;
        threads.shutdown();
        List<SnapshotStream> left;
        synchronized (this) {
            left = Stream.concat(open.stream(), waiting.stream()).toList();
            waiting.clear();
        }
        left.forEach(SnapshotStream::stop);
    }
}
