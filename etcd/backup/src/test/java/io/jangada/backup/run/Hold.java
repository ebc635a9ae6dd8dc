// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.harness.Polling;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Blocks some calls of a destination until the test closes it. Thread-safe. */
final class Hold implements FaultyDestination.Fault, AutoCloseable {
    private final Predicate<FaultyDestination.Call> isHeld;
    private final AtomicInteger callCount = new AtomicInteger();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    Hold(Predicate<FaultyDestination.Call> isHeld) {
        this.isHeld = isHeld;
    }

    @Override
    public void at(FaultyDestination.Call call) {
        if (isHeld.test(call)) {
            callCount.incrementAndGet();
            released.join();
        }
    }

    int callCount() {
        return callCount.get();
    }

    void awaitCall() {
        Polling.until(() -> "the held call", Polling.PATIENCE, () -> callCount() > 0);
    }

    @Override
    public void close() {
        released.complete(true);
    }
}
