// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.sizes.EncodedMessage;
import io.jangada.server.internal.sizes.Sizes;
import java.util.List;

/**
 * The memory that members have for one entry, as {@code Allowance} estimates it. Each member publishes its own through the log, and the
 * smallest member sets the limit for all. Stateless.
 */
public final class EntryMemory {
    /** The limit for a member with any heap. To change it, raise the version of the state. */
    public static final long BYTES_MAX = 256L << 20;
    /**
     * The limit that the versions 1 to 3 assume for a member that has published none: it may run a release that publishes none. A heap of
     * 128 MiB has that much.
     */
    public static final long UNPUBLISHED_BYTES = 32L << 20;
    /** From this version on, such a member has not served yet, and sets no limit. */
    private static final int ALL_PUBLISH_VERSION = 4;

    private EntryMemory() {}

    /** The memory of a member in this process. */
    public static long ofProcess() {
        return ofHeap(Sizes.ofProcess());
    }

    /** The memory of a member with {@code sizes}: half of the heap beyond its fixed part, but at least a sixth of the heap. */
    public static long ofHeap(Sizes sizes) {
        long heapBytes = sizes.heapBytes();
        return Math.min(BYTES_MAX,
                Math.max(heapBytes / 6, (heapBytes - Sizes.FIXED_HEAP_BYTES) / 2));
    }

    /** The memory of the smallest one of {@code members}, in a state of {@code version}. */
    public static long ofSmallest(List<Member> members, int version) {
        return members.stream().mapToLong(one -> of(one, version)).reduce(BYTES_MAX, Math::min);
    }

    /** Whether each member in {@code store} has the memory to parse {@code entry}, which this member has encoded. */
    public static boolean canAllParse(byte[] entry, MvccStore store) {
        if (entry.length <= EncodedMessage.SMALL_BYTES_MAX / EncodedMessage.ELEMENT_BYTES) {
            return true;
        }
        long bytes;
        try {
            bytes = EncodedMessage
                    .scanEntry(UnsafeByteOperations.unsafeWrap(entry), Applier.DEPTH_MAX)
                    .elementsBytes();
        } catch (InvalidProtocolBufferException _) {
            return true; // It is nested too deeply. Each member refuses it before it creates any objects.
        }
        if (bytes <= EncodedMessage.SMALL_BYTES_MAX) {
            return true;
        }
        try (ReadView view = store.view()) {
            return bytes <= ofSmallest(Members.all(view), Applier.version(view));
        }
    }

    /** The memory of {@code member}, in a state of {@code version}. */
    public static long of(Member member, int version) {
        long published = member.getMemberAttributes().getEntryBytesMax();
        if (published > 0) {
            return published;
        }
        return version >= ALL_PUBLISH_VERSION ? BYTES_MAX : UNPUBLISHED_BYTES;
    }
}
