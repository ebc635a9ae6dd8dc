// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import example.coordinator.Command.Acquire;
import example.coordinator.Command.Proclaim;
import example.coordinator.Command.Release;
import example.coordinator.Command.Renew;
import io.jangada.raftnode.CallException;
import io.jangada.raftnode.TypedGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * The client. An election is a lock whose holder leads, and a list of live members is one lock for each member. The methods block through
 * an outage, for as long as the group's timeout allows. Thread-safe.
 *
 * @param self names this client as the holder of its locks
 * @param ttl how long this client's locks outlast it. Leave time to find a new leader of the group: 10 s is a good value
 */
public record Coordinator(TypedGroup<Command, Optional<Lock>, String, List<Lock>> group, String self, Duration ttl) {

    /**
     * What a holder does. If it is paused or partitioned, it learns of a lost lock only afterwards. So send the token with each write, and let
     * the receiver refuse a token below the highest that it has seen.
     */
    public interface Work<T> {
        T run(long token) throws Exception;
    }

    /**
     * Waits for the lock or the leadership {@code name}, and runs {@code work} on a virtual thread. The calling thread renews the lock
     * meanwhile, and then releases it. If a renewal fails, this method interrupts the work and waits for it; the lock then expires.
     *
     * @throws CancellationException if the lock was lost
     * @throws ExecutionException if the work has thrown
     */
    public <T> T withLock(String name, Work<T> work) throws CallException, ExecutionException, InterruptedException {
        long token = acquire(name);
        FutureTask<T> task = new FutureTask<>(() -> work.run(token));
        Thread worker = Thread.startVirtualThread(task);
        try {
            while (!worker.join(ttl.dividedBy(4))) {
                if (group.call(new Renew(name, token)).isEmpty()) {
                    throw new CancellationException("lost token " + token);
                }
            }
        } finally {
            worker.interrupt();
            worker.join();
        }
        group.call(new Release(name, token));
        return task.get();
    }

    private long acquire(String name) throws CallException, InterruptedException {
        for (long seen = 0;; seen = group.await(name, seen, Duration.ofHours(1)).index()) {
            Optional<Lock> lock = group.call(new Acquire(name, self, ttl));
            if (lock.isPresent()) {
                return lock.get().token();
            }
        }
    }

    /** Gives {@code listener} the leader of an election or the members of a list: now, and after changes. It may skip or repeat a state. */
    public void watch(String name, Consumer<List<Lock>> listener) throws CallException, InterruptedException {
        while (true) {
            var answer = group.read(name);
            listener.accept(answer.value());
            group.await(name, answer.index(), Duration.ofHours(1));
        }
    }

    /** Like {@link #withLock}, and the list {@code service + "/"} has this client while {@code work} runs. */
    public <T> T asMember(String service, Work<T> work) throws CallException, ExecutionException, InterruptedException {
        return withLock(service + "/" + self, work);
    }

    /** Changes the holder that others see, once all hosts run version 2. False if the lock is lost. */
    public boolean proclaim(String name, long token, String holder) throws CallException, InterruptedException {
        return group.call(new Proclaim(name, token, holder)).isPresent();
    }
}
