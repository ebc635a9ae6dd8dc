// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * Things that leave at the same time and arrive together, in order. More can be added until the
 * clock moves on.
 */
final class Piece {
    private final long leftNanos;
    private final List<Runnable> parts = new ArrayList<>();

    /** Creates an empty piece that leaves at {@code nowNanos}. */
    Piece(long nowNanos) {
        leftNanos = nowNanos;
    }

    /** Whether something that leaves at {@code nowNanos} can be added. */
    boolean takes(long nowNanos) {
        return leftNanos == nowNanos;
    }

    void add(Runnable part) {
        parts.add(part);
    }

    /** Delivers everything in the piece. */
    void open() {
        parts.forEach(Runnable::run);
    }
}
