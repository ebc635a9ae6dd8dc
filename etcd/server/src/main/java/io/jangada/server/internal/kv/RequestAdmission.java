// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.EntryMemory;
import io.jangada.server.internal.apply.Members;
import java.util.Comparator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides before a proposal whether every member has the memory to apply it. The smallest member decides, not the member that has received
 * the request. From version 3 on, the members check the same limit again when they apply the entry. Before that, only this check protects
 * them. Immutable.
 *
 * @param ownBytes the {@link EntryMemory} of this member, which the state may not have yet
 */
record RequestAdmission(long ownBytes) {
    private static final Logger LOGGER = LoggerFactory.getLogger(RequestAdmission.class);

    /**
     * Whether {@code held} needs no check against the state.
     *
     * @param valueBytesMax the size of the largest possible value
     * @param answerBytesMax this member's memory for returned key-values
     */
    boolean surelyAdmits(HeldRanges held, long valueBytesMax, long answerBytesMax) {
        long bytesMax = Math.min(ownBytes, EntryMemory.UNPUBLISHED_BYTES);
        return held.compared().isEmpty()
                && held.surelyFit(valueBytesMax, Math.min(answerBytesMax, bytesMax));
    }

    /**
     * Whether {@code held} fits with the data and the members in {@code view}. This reads the ranges, so event loops must not call it.
     *
     * @param answerBytesMax this member's memory for returned key-values
     */
    boolean admits(HeldRanges held, ReadView view, long answerBytesMax) {
        return held.fit(view, answerBytesMax, bytesMax(view));
    }

    /** Logs the limit for a request that was not admitted. The client gets only etcd's error, which names none. */
    void logRefusal(ReadView view) {
        int version = Applier.version(view);
        LOGGER.warn(
                "a request needs more memory than a member has for it, and is refused request=\"{}\""
                        + " limit-bytes={} smallest-member={} cluster-version={} hint=\"{}\"",
                "a deletion or transaction", bytesMax(view),
                Members.all(view).stream()
                        .min(Comparator.comparingLong(one -> EntryMemory.of(one, version)))
                        .map(smallest -> Long.toHexString(smallest.getID())).orElse("none"),
                version,
                "split the request, increase the heap of the member with the least memory (smallest-member), or"
                        + " start each member that has been down since an upgrade");
    }

    long bytesMax(ReadView view) {
        return Math.min(ownBytes, EntryMemory.ofSmallest(Members.all(view), Applier.version(view)));
    }
}
