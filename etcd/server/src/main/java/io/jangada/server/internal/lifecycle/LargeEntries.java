// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles entries that need more memory than this member has. The cluster admitted them before it knew the member's heap (ADR 13). Apply
 * loop.
 *
 * <p>If the member started with an empty directory, and reaches peers that form a quorum on their own, it gets a snapshot instead.
 * Otherwise the cluster may depend on its log, so it warns and tries to apply the entry.
 */
final class LargeEntries {
    private static final Logger LOGGER = LoggerFactory.getLogger(LargeEntries.class);

    private final long bytesMax;
    private final BooleanSupplier mayStartOver;
    private boolean hasWarned;

    /** The member leaves an entry to the others, and wants their snapshot instead. */
    static final class TooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private TooLargeException(long bytesMax) {
            super("applying a log entry needs more memory than this member's heap allows: the limit per entry is "
                    + bytesMax + " bytes");
        }
    }

    /**
     * @param bytesMax this member's memory for one entry
     * @param mayStartOver whether the member may give up its state and its log
     */
    LargeEntries(long bytesMax, BooleanSupplier mayStartOver) {
        this.bytesMax = bytesMax;
        this.mayStartOver = mayStartOver;
    }

    /**
     * The current entry holds {@code bytes}. That is a cautious estimate, so a member that must keep its log goes on.
     *
     * @throws TooLargeException if that is too much, and the member may start over
     */
    void check(long bytes) {
        if (bytes <= bytesMax) {
            return;
        }
        if (mayStartOver.getAsBoolean()) {
            throw new TooLargeException(bytesMax);
        }
        if (hasWarned) {
            return;
        }
        hasWarned = true;
        LOGGER
                .warn("this member is applying a large log entry, which may need more memory than this member's"
                        + " heap allows. If the"
                        + " member runs out of memory, increase its heap. Alternatively, if the cluster accepts"
                        + " writes without this member, move its data directory away and restart the member limit-bytes={}",
                        bytesMax);
    }
}
