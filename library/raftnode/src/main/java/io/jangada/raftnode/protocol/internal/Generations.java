// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.EntryId;

/**
 * Divides terms and indexes among the groups that have had one number (ADR 26). Each generation has two <em>ranges</em> of terms: one for
 * a group that begins empty, and one for a group that begins with a state. So a term tells to which group a message or a log belongs.
 * Range 0 begins at term 1 and index 1.
 */
public final class Generations {
    /** The entry before the first one in range 0. */
    public static final EntryId BOOTSTRAP = new EntryId(1, 1);
    /** The highest generation. Its indexes stay below the largest number that the core accepts. */
    public static final int MAX = 20_000;

    private static final long RANGE_TERMS = 500_000_000_000L;
    /** 100,000 entries a second need 15 years to use these up. */
    private static final long RANGE_INDEXES = 50_000_000_000_000L;

    private Generations() {}

    public static int of(long term) {
        return range(term) / 2;
    }

    public static int range(long term) {
        return (int) (term / RANGE_TERMS);
    }

    /** The term of range 0 that corresponds to {@code term}. */
    public static long inFirstRange(long term) {
        return term % RANGE_TERMS;
    }

    /** The entry before the first one of a group that begins empty. */
    public static EntryId emptyStart(int generation) {
        return start(2 * checked(generation));
    }

    /** The entry before the first one of a group that begins with a state. */
    public static EntryId stateStart(int generation) {
        return start(2 * checked(generation) + 1);
    }

    /** The generation of {@code id}. A group that has begun from an export may have the indexes of a later one than its terms tell. */
    public static int reachedBy(EntryId id) {
        return (int) Math.max(of(id.term()), id.index() / (2 * RANGE_INDEXES));
    }

    /** The entry before the first one of a group that a survivor recovers (ADR 30). Its terms are the upper half of their range. */
    public static EntryId recoveredStart(int generation) {
        EntryId start = stateStart(generation);
        return new EntryId(start.term() + RANGE_TERMS / 2, start.index());
    }

    public static boolean isRecovered(long term) {
        return range(term) % 2 == 1 && inFirstRange(term) > RANGE_TERMS / 2 && of(term) <= MAX;
    }

    /** Whether {@code term} belongs to a recovery that has replaced the generation of a log that reaches {@code end}. An empty log has nothing to lose. */
    public static boolean supersedes(long term, EntryId end) {
        return isRecovered(term) && range(term) > range(end.term()) && end.index() > 0
                && !isEmptyStart(end);
    }

    /** Whether a recovery has begun the generation of {@code term}, and a log that reaches {@code index} has nothing of it. */
    public static boolean isRecoveredAfter(long term, long index) {
        return isRecovered(term) && index < recoveredStart(of(term)).index();
    }

    /** Whether a member in {@code term} has seen a campaign of its generation. Before that, it has promised nothing there. */
    public static boolean hasCampaigned(long term) {
        return inFirstRange(term) > BOOTSTRAP.term();
    }

    public static boolean isEmptyStart(EntryId id) {
        return id.equals(start(2 * of(id.term())));
    }

    /** Whether a member whose term and commit index are {@code durable} has seen its group commit an entry. */
    public static boolean isPastStart(EntryId durable) {
        return durable.index() > start(range(durable.term())).index();
    }

    /** Names a range for an operator. */
    public static String describe(int range) {
        return "generation " + range / 2
                + (range % 2 == 0 ? " (created empty)" : " (created with an initial state)");
    }

    private static EntryId start(int range) {
        return new EntryId(range * RANGE_TERMS + 1, range * RANGE_INDEXES + 1);
    }

    private static int checked(int generation) {
        if (generation < 0 || generation > MAX) {
            throw new IllegalArgumentException(
                    "generation is " + generation + ", must be between 0 and " + MAX);
        }
        return generation;
    }
}
