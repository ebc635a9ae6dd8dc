// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupObservation;
import io.jangada.api.internal.BackupSource;
import io.jangada.backup.retention.ChainFacts;
import java.util.Optional;

/**
 * One look at the source.
 *
 * @param revision the source had made no later revision at {@code timeMillis}
 * @param sinceMillis the time of the round before
 * @param seen empty if the source has failed, and the round has only the revisions that had arrived
 * @param observedHash equal for all commands that see the same lease IDs, users and compaction; 0 without {@code seen}
 */
record Round(long revision, long timeMillis, long sinceMillis, Optional<BackupObservation> seen,
        long observedHash, BackupSource identity) {
    /** A round without an answer from the source. */
    static Round unobserved(long revision, long sinceMillis, BackupSource identity) {
        return new Round(revision, 0, sinceMillis, Optional.empty(), 0, identity);
    }

    /** Whether this round has found nothing that the round {@code before} it lacks. */
    boolean isIdleAfter(Round before) {
        return revision == before.revision && observedHash == before.observedHash
                && seen.filter(one -> !one.getHasAllLeases() && !one.hasUsers()
                        && one.getGrantedLeasesCount() == 0).isPresent();
    }

    /** Whether another command's {@code segment} has this round's state, or a later one. */
    boolean isCoveredBy(BackupHeader segment) {
        if (revision != segment.getRevision()) {
            return revision < segment.getRevision();
        }
        return timeMillis <= segment.getTimeMillis()
                || observedHash == ChainFacts.of(segment).writer().getObservedHash();
    }
}
