// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import java.util.List;

/**
 * The hard states of a member that has no entries, and has seen no campaign of its generation (ADR 38). A generation's first term has no
 * election. So its vote is free to tell how the member came there, and means nothing to the core.
 */
public final class FirstTerm {
    /** Beside a tombstone: the member has only waited to join, so the host acts as if it had never had the group. */
    public static final HardState CANCELLED_JOIN = new HardState(Generations.BOOTSTRAP.term(), 1,
            0);

    private static final long RETURNING = 2;
    private static final long CREATED = 1L << 60;
    /** Keeps a hash of founders apart from the other votes. */
    private static final long HASH_BIT = 1L << 61;
    /** 2^64 divided by the golden ratio. Stored hashes depend on it. */
    private static final long HASH_FACTOR = 0x9e3779b97f4a7c15L;

    private FirstTerm() {}

    /** Beside a tombstone: the member was one of {@code founders}, and may begin the generation of {@code term} with them again. */
    public static HardState rolledBack(long term, List<Long> founders) {
        long hash = 0;
        for (long id : founders.stream().sorted().toList()) {
            hash = Long.rotateLeft((hash ^ id) * HASH_FACTOR, Integer.SIZE);
        }
        return new HardState(term, HASH_BIT | (hash & (HASH_BIT - 1)), 0);
    }

    /** The member has given up the generation of {@code term}, and joins. It may have begun that generation by mistake. */
    public static HardState returning(long term) {
        return new HardState(term, Generations.range(term) == 0 ? 0 : RETURNING, 0);
    }

    /**
     * The application has given the member an initial state at {@code first}. No start has begun to restore that state.
     * After a rollback, 0.7.0 takes this vote as proof that the group has run, and so refuses {@code declareNew}.
     */
    public static HardState created(EntryId first) {
        return new HardState(first.term(), CREATED, first.index());
    }

    /** Whether {@code stored} is from {@link #created}. */
    public static boolean isCreated(HardState stored) {
        return !Generations.hasCampaigned(stored.term()) && stored.vote() == CREATED;
    }

    /** Whether {@code stored} is from {@link #returning}, and there is an earlier range of terms to return to. */
    public static boolean mayGoBack(HardState stored) {
        return !Generations.hasCampaigned(stored.term()) && stored.vote() == RETURNING;
    }
}
