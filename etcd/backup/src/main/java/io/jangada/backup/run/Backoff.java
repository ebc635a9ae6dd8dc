// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

/** A pause between retries, which doubles each time. For one thread. */
final class Backoff {
    /** With the default lag, a lasting failure still recurs within the ten minutes that its alert looks at. */
    static final int PAUSE_ROUNDS_MAX = 64;

    private long nextRound;
    private int pauseRounds = 1;

    boolean isOver(long round) {
        return round >= nextRound;
    }

    void pauseAfter(long round) {
        nextRound = round + 1 + pauseRounds;
        pauseRounds = Math.min(PAUSE_ROUNDS_MAX, 2 * pauseRounds);
    }

    void reset() {
        nextRound = 0;
        pauseRounds = 1;
    }
}
