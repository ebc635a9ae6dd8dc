// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.CorruptCheck;
import java.util.List;

/**
 * Gets the effects of applied entries outside the store, after they became visible. The apply loop calls it; its methods must not block. By
 * default, each method does nothing.
 */
public interface ApplyObserver {
    /** A compaction at {@code revision} was applied. The rows of older revisions can be deleted. */
    default void compacted(long revision) {}

    /**
     * A compaction at {@code revision} was applied, after one at {@code before}. The rows between the two are not deleted yet. Calls
     * {@link #compacted(long)} by default.
     */
    default void compacted(long revision, long before) {
        compacted(revision);
    }

    /**
     * The entry that is being applied holds an estimated {@code bytes} of memory so far. Unlike the other calls, this one comes before the
     * entry is visible. If it throws, the entry is not applied, and the member stops.
     */
    default void entryHolds(long bytes) {}

    /** A lease was granted. */
    default void leaseGranted(long id, long ttlSeconds) {}

    /** A revocation has deleted some keys of a lease. Further entries must delete the rest. */
    default void leasePartlyRevoked(long id) {}

    /** A lease was revoked. */
    default void leaseRevoked(long id) {}

    /**
     * An entry asks all members for hashes of their data. During this call, the store has exactly the state after that entry: a member that
     * hashes the state must open its view now.
     *
     * @param index the index of the entry; it is also the ID of the check
     */
    default void checkAsked(long index, CorruptCheck check) {}

    /** A member has reported its hashes for the check {@code index}. */
    default void checkReported(long index) {}

    /** The raised alarms. Called after each entry that may have changed them, and at the start. */
    default void alarms(List<AlarmMember> raised) {}

    /** The cluster may have become a standby, or have stopped being one. Also called at the start. */
    default void standbyChanged() {}

    /** A snapshot has replaced the whole state. */
    default void restored() {}
}
