// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * A change with a link to the previous change of its key. The links form a chain. Immutable.
 *
 * <p>A chain begins with the first change of a key. It starts again with a put after a tombstone
 * that was compacted. Every {@value #MILESTONE_CHANGES}th change is a milestone, which has a row in
 * INDEX. A search for an older change starts at the next milestone after it.
 *
 * @param id the change
 * @param changes the number of changes in the chain up to this one; at least 1
 * @param previous the previous change; {@link ChangeId#NONE} exactly if this is the first
 */
record Link(ChangeId id, long changes, ChangeId previous) {

    /**
     * The distance between two milestones, and so the maximum number of rows that a search reads.
     */
    static final int MILESTONE_CHANGES = 16;

    Link {
        if (id.isNone() || changes < 1 || previous.isNone() != (changes == 1)
                || !previous.isBefore(id)) {
            throw new IllegalArgumentException(
                    "corrupt key history: the " + id
                            + " does not point to a valid previous write of the same key. It is stored as write number "
                            + changes + " of the key, and points to: " + previous);
        }
    }

    static Link first(ChangeId id) {
        return new Link(id, 1, ChangeId.NONE);
    }

    /**
     * The next link of the chain. If this change is a tombstone before {@code compactRevision}, the
     * compactor may or may not have deleted its row yet. The chain restarts in both cases, so that
     * the stored data does not depend on the compactor's progress.
     */
    Link next(ChangeId change, long compactRevision) {
        return !id.isPut() && id.main() < compactRevision
                ? first(change)
                : new Link(change, changes + 1, id);
    }

    boolean isMilestone() {
        return changes % MILESTONE_CHANGES == 0;
    }
}
