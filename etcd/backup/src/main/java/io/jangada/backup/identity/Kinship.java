// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.identity;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import java.io.IOException;

/** How the sources of two chains relate, as far as their headers show. */
public enum Kinship {
    /** One member ran during both chains, and no comparison has found a difference. */
    SAME_RUN,
    /** The source looks like the older one after a restart. A copy of its disks at the same addresses can look the same. */
    SAME_IDENTITY,
    /** The source was restored, forced, emptied or rolled back: in place, or in a drill with the same addresses. */
    SAME_ADDRESS,
    /** The cluster ID, the members or the endpoints differ. */
    OTHER,
    /** One chain does not identify its source. */
    UNKNOWN;

    /** Compares the end of {@code older} with the first segment of {@code newer}. */
    public static Kinship of(Chain older, Chain newer) throws IOException {
        if (older.last().isEmpty() || newer.last().isEmpty()) {
            return UNKNOWN;
        }
        BackupHeader end = older.last().orElseThrow().header();
        Kinship withLast = of(end, newer.last().orElseThrow().header());
        if (withLast == SAME_RUN) {
            return withLast;
        }
        // A copy's term and index grow again, so its earliest header tells the most.
        return of(end, newer.first().orElseThrow().header());
    }

    /** Compares the last header of one chain with a later header of another chain. */
    public static Kinship of(BackupHeader earlier, BackupHeader later) {
        // A source that was once found to differ stays different, although its term and index grow again.
        boolean hasDiverged = earlier.getChain() != 0
                && earlier.getChain() <= later.getDivergedChain();
        Kinship alike = IdentityRule.shareRun(earlier, later) ? SAME_RUN : SAME_IDENTITY;
        return IdentityRule.doubt(earlier, later).map(doubt -> switch (doubt) {
            case OTHER_CLUSTER, OTHER_MEMBERS, OTHER_ENDPOINTS -> OTHER;
            default -> doubt.isDivergence() ? SAME_ADDRESS : UNKNOWN;
        }).orElse(hasDiverged ? SAME_ADDRESS : alike);
    }

    /** Whether the source of {@code later} may be that of {@code earlier}, on the same disks or on older ones. */
    public static boolean mayBeRollback(BackupHeader earlier, BackupHeader later) {
        return IdentityRule.doubt(earlier, later)
                .filter(doubt -> doubt != Doubt.BEHIND && doubt != Doubt.OTHER_LOG).isEmpty();
    }

    /** Whether the chains identify their sources, and show no difference between them. */
    public boolean isSameSource() {
        return this == SAME_RUN || this == SAME_IDENTITY;
    }
}
