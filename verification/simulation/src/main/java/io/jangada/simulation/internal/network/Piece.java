// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.network;

import java.util.ArrayList;
import java.util.List;

/**
 * A bundle of client requests, answers or peer messages that are sent over one connection at the
 * same virtual instant. The receiver gets them together and in order. The sender can add to the
 * bundle until the clock advances.
 */
final class Piece {
    private final long leftNanos;
    private final List<Runnable> parts = new ArrayList<>();

    /** Creates an empty piece that leaves at {@code nowNanos}. */
    Piece(long nowNanos) {
        leftNanos = nowNanos;
    }

    /** Whether a message sent at {@code nowNanos} can still join this piece. */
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
