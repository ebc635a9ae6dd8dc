// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

/**
 * A resource that calls queue for: see {@link Scheduler}. The order of the constants prevents deadlock: a call that holds a turn
 * may wait only for a later lane.
 */
public enum Lane {
    /** The bytes that cannot wait: connections, calls, watchers, starts of requests, and small responses without a turn. */
    OPEN_CALLS,
    /** The bytes of large requests. Flow control keeps a request at its client until it has a turn. */
    LARGE_REQUESTS,
    /** The bytes of responses and events up to {@link #SMALL_BYTES_MAX}, until the socket has taken them. */
    SMALL_RESPONSES,
    /** The bytes of larger ones, and of the objects from which the member makes them. */
    LARGE_RESPONSES,
    /** The threads for short reads. */
    SHORT_READS,
    /** The threads for long reads. */
    LONG_READS,
    /** The bytes of cheap writes that are proposed and have no result yet. */
    SMALL_WRITES,
    /** The same for writes that are large, or take long to apply. */
    LARGE_WRITES;

    /** A message up to this size is cheap. */
    public static final int SMALL_BYTES_MAX = 32 << 10;

    static final int COUNT = values().length;

    /** The lane for a response of {@code bytes}. */
    public static Lane ofResponse(long bytes) {
        return bytes <= SMALL_BYTES_MAX ? SMALL_RESPONSES : LARGE_RESPONSES;
    }

    /** Whether the lane counts memory that a client can keep for as long as it likes. The member ends the other turns by itself. */
    public boolean isMemory() {
        return compareTo(LARGE_RESPONSES) <= 0;
    }

    boolean isResponses() {
        return this == SMALL_RESPONSES || this == LARGE_RESPONSES;
    }

    boolean isReads() {
        return this == SHORT_READS || this == LONG_READS;
    }

    boolean isWrites() {
        return this == SMALL_WRITES || this == LARGE_WRITES;
    }

    @SuppressWarnings("EnumOrdinal") // Only arrays in memory use it.
    int index() {
        return ordinal();
    }
}
