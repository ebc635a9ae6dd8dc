// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Threads that read and write until they are closed. Half of them use only the hot keys. */
final class Load implements AutoCloseable {
    private static final int THREADS = 8;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> results = new ArrayList<>();
    private volatile boolean isClosed;

    Load(StoreClient store, History history, List<String> hot, List<String> all) {
        for (int thread = 0; thread < THREADS; thread++) {
            Random random = new Random(thread);
            List<String> keys = thread % 2 == 0 ? hot : all;
            results.add(threads.submit(() -> {
                while (!isClosed) {
                    history.call(store, verb(random), keys.get(random.nextInt(keys.size())));
                    Thread.sleep(random.nextInt(200)); // Leaves a small machine time for the moves.
                }
                return null;
            }));
        }
    }

    /* Puts and deletions are rare, since they hide a lost or doubled append. */
    private static History.Verb verb(Random random) {
        return switch (random.nextInt(20)) {
            case 0 -> History.Verb.PUT;
            case 1 -> History.Verb.DELETE;
            default -> random.nextBoolean() ? History.Verb.APPEND : History.Verb.GET;
        };
    }

    @Override
    public void close() {
        isClosed = true;
        threads.close();
        for (Future<?> result : results) {
            if (result.state() == Future.State.FAILED) {
                throw new AssertionError("a call has failed", result.exceptionNow());
            }
        }
    }
}
