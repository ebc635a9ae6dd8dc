// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.regex.Pattern;

/**
 * Decides which failures of connections get a line in the log. Peers and strangers try again many times a second, so each reason gets
 * one line. The other end can influence a reason, so new reasons have a limit too. Thread-safe: one lock.
 */
public final class LoggedReasons {
    static final int REASONS_MAX = 64;
    static final int REASON_CHARS_MAX = 1024;
    static final int LINES_PER_MINUTE_MAX = 16;
    /** Times and sizes differ between attempts that fail for the same reason. */
    private static final Pattern AMOUNT = Pattern.compile("\\b\\d+ (ms|bytes)");

    private final InstantSource clock;
    /** The reason that has not occurred for the longest time comes first. */
    private final SequencedSet<String> logged = new LinkedHashSet<>();
    private Instant minuteStart = Instant.EPOCH;
    private int linesInMinute;

    /** Begins without reasons. */
    public LoggedReasons(InstantSource clock) {
        this.clock = clock;
    }

    /** Whether the caller should log {@code reason} now. A reason beyond this minute's limit gets its line if it occurs again later. */
    public synchronized boolean add(String reason) {
        String kind = AMOUNT
                .matcher(reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)))
                .replaceAll("$1");
        boolean isNew = !logged.contains(kind);
        if (isNew && !takeLine()) {
            return false;
        }
        logged.addLast(kind);
        if (logged.size() > REASONS_MAX) {
            logged.removeFirst();
        }
        return isNew;
    }

    private boolean takeLine() {
        Instant now = clock.instant();
        if (Duration.between(minuteStart, now).toMinutes() != 0) { // The clock may also go back.
            minuteStart = now;
            linesInMinute = 0;
        }
        if (linesInMinute == LINES_PER_MINUTE_MAX) {
            return false;
        }
        linesInMinute++;
        return true;
    }
}
