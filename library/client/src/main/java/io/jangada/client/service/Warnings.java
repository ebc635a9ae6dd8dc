// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Logs each kind of trouble at most once in ten seconds, because clients repeat their mistakes. Belongs to the service's loop. */
final class Warnings {
    private static final Logger LOGGER = System.getLogger(ClientService.class.getName());
    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    private final Map<String, Long> loggedNanos = new HashMap<>();

    /** Logs {@code kind}, which must be a constant, with its details. */
    void warn(String kind, String details) {
        warn(kind, details, null);
    }

    /** Also logs the stack trace of {@code cause}. */
    void warn(String kind, String details, @Nullable Throwable cause) {
        long nowNanos = System.nanoTime();
        Long last = loggedNanos.get(kind);
        if (last == null || nowNanos - last >= PAUSE_NANOS) {
            loggedNanos.put(kind, nowNanos);
            LOGGER.log(Level.WARNING, kind + ": " + details, cause);
        }
    }
}
