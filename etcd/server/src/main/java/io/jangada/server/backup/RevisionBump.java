// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.backup;

/**
 * Raises the revision of a restored store. Clients may remember revisions that the snapshot does not have. They must not take new changes
 * for old ones that they have already seen.
 *
 * @param revisions the number of skipped revisions; 0 for none
 * @param markCompacted whether all earlier revisions count as compacted, so that old watches end
 */
public record RevisionBump(long revisions, boolean markCompacted) {
    /** Skips no revisions. */
    public static final RevisionBump NONE = new RevisionBump(0, false);

    /** The limit leaves enough revisions for the future. */
    private static final long REVISIONS_MAX = Long.MAX_VALUE >> 2;

    public RevisionBump {
        if (revisions < 0 || revisions > REVISIONS_MAX) {
            throw new IllegalArgumentException("the revision bump is " + revisions
                    + ", must be between 0 and " + REVISIONS_MAX);
        }
    }
}
