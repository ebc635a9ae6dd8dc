// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import io.jangada.benchmarks.load.Completion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A group that gets all its proposals from one application thread, with one call for each. Thread-safe: callers only add to a queue. */
final class ClientThread implements ReplicatedGroup {
    private final ReplicatedGroup group;
    /** The caller limits the proposals in flight, and so this queue. */
    private final BlockingQueue<Completion> unsent = new LinkedBlockingQueue<>();
    private final Thread thread = Thread.ofPlatform().name("client").daemon().unstarted(this::run);

    private ClientThread(ReplicatedGroup group) {
        this.group = group;
    }

    /** Takes {@code group} over. */
    static ClientThread start(ReplicatedGroup group) {
        ClientThread client = new ClientThread(group);
        client.thread.start();
        return client;
    }

    @Override
    public void propose(Completion completion) {
        unsent.add(completion);
    }

    private void run() {
        List<Completion> taken = new ArrayList<>();
        try {
            while (true) {
                taken.add(unsent.take());
                unsent.drainTo(taken);
                taken.forEach(group::propose);
                taken.clear();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public long[] applied() {
        return group.applied();
    }

    @Override
    public void close() throws IOException {
        thread.interrupt();
        group.close();
    }
}
