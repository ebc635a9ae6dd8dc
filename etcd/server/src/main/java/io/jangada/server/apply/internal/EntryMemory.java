// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.apply.internal;

import io.jangada.api.membership.Member;
import io.jangada.server.config.internal.Sizes;
import java.util.List;

/**
 * The memory that members have for one entry, as {@code Allowance} estimates it. Each member publishes its own through the log, and the
 * smallest member sets the limit for all. Pure, except for {@link #ofProcess}.
 */
public final class EntryMemory {
    /** The limit for a member with any heap. To change it, raise the version of the state. */
    public static final long BYTES_MAX = 256L << 20;
    /**
     * The limit assumed for a member that has published none, because it runs an older version, or
     * has never served. A heap of 128 MiB has that much. To change it, raise the version of the
     * state.
     */
    public static final long UNPUBLISHED_BYTES = 32L << 20;

    private EntryMemory() {}

    /** The memory of a member in this process: half of the heap beyond its fixed part, but at least an eighth of the heap. */
    public static long ofProcess() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return Math.min(BYTES_MAX,
                Math.max(heapBytes / 8, (heapBytes - Sizes.FIXED_HEAP_BYTES) / 2));
    }

    /** The memory of the smallest one of {@code members}. */
    public static long ofSmallest(List<Member> members) {
        return members.stream().mapToLong(EntryMemory::of).reduce(BYTES_MAX, Math::min);
    }

    /** The memory of {@code member}. */
    public static long of(Member member) {
        long published = member.getMemberAttributes().getEntryBytesMax();
        return published > 0 ? published : UNPUBLISHED_BYTES;
    }
}
