// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.identity;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSource;
import io.jangada.server.internal.cluster.Origin;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether the source of one header can have become the source of a later header by restarts alone. Stateless.
 *
 * <p>A copy of the disks that is as new as the earlier header, and runs at the same addresses, passes this rule. So does an older copy,
 * or a restored etcd, once its term and its log have caught up. Only the content can expose those.
 *
 * <p>Puts alone cannot make a restored etcd catch up, but lease grants can. A single etcd member also passes after {@code
 * --force-new-cluster}, which keeps all its revisions.
 */
final class IdentityRule {
    private IdentityRule() {}

    /** The first reason against it. The addresses come before the origin and the log, so that {@link Kinship} can tell them apart. */
    static Optional<Doubt> doubt(BackupHeader earlier, BackupHeader later) {
        if (earlier.getCluster() != later.getCluster()) {
            return Optional.of(Doubt.OTHER_CLUSTER);
        }
        if (shareRun(earlier, later)) {
            return Optional.empty();
        }
        if (!earlier.hasSource() || !later.hasSource()) {
            return Optional.of(Doubt.NO_IDENTITY);
        }
        BackupSource then = earlier.getSource();
        BackupSource now = later.getSource();
        if (!Set.copyOf(then.getMembersList()).equals(Set.copyOf(now.getMembersList()))) {
            return Optional.of(Doubt.OTHER_MEMBERS);
        }
        if (Collections.disjoint(then.getEndpointsList(), now.getEndpointsList())) {
            return Optional.of(Doubt.OTHER_ENDPOINTS);
        }
        // Release 0.5.0 has an origin, but does not tell it. The log and the content then decide, as they do for etcd.
        if (then.hasOrigin() && now.hasOrigin()
                && !Origin.agree(then.getOrigin(), now.getOrigin())) {
            return Optional.of(Doubt.OTHER_ORIGIN);
        }
        if (later.getRevision() < earlier.getRevision()) {
            return Optional.of(Doubt.BEHIND);
        }
        // If every member has restarted, they have elected a leader in a new term.
        long electionsMin = hasAllRuns(earlier) && hasAllRuns(later) ? 1 : 0;
        if (now.getTerm() < then.getTerm() + electionsMin
                || now.getIndexMax() < then.getIndexMin() + entriesMin(then, now)) {
            return Optional.of(Doubt.OTHER_LOG);
        }
        return Optional.empty();
    }

    static boolean shareRun(BackupHeader one, BackupHeader other) {
        return !Collections.disjoint(one.getRunsList(), other.getRunsList());
    }

    /* One of the runs stands for the command's connection. */
    private static boolean hasAllRuns(BackupHeader header) {
        return header.getRunsCount() > header.getSource().getMembersCount();
    }

    /* etcd needs a log entry for each revision. So writes never make up for the entries that a restore has dropped.
     * Jangada can apply several revisions in one entry, and its origin shows a restore. */
    private static long entriesMin(BackupSource then, BackupSource now) {
        return then.hasOrigin() && now.hasOrigin()
                ? 0
                : Math.max(0, now.getRevision() - then.getRevision());
    }
}
