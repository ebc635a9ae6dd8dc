// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares one answer among all requests within a quarter of a second. So the member's work does not grow with the number of open pages.
 * Thread-safe through a lock that is held while a new answer is requested.
 */
final class Recent {
    static final long FRESH_NANOS = Duration.ofMillis(250).toNanos();
    /** After this time without an answer, it is requested again. */
    private static final long LOST_NANOS = Duration.ofSeconds(3).toNanos();

    private final Supplier<CompletableFuture<String>> source;
    private final LongSupplier clock;
    private @Nullable CompletableFuture<String> last;
    private long begunNanos;

    Recent(Supplier<CompletableFuture<String>> source, LongSupplier clock) {
        this.source = source;
        this.clock = clock;
    }

    synchronized CompletableFuture<String> get() {
        CompletableFuture<String> present = last;
        long age = clock.getAsLong() - begunNanos;
        if (present != null && age < (present.isDone() ? FRESH_NANOS : LOST_NANOS)) {
            return present;
        }
        begunNanos = clock.getAsLong();
        CompletableFuture<String> next = source.get();
        last = next;
        return next;
    }
}
