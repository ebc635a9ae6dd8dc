// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import io.jangada.api.internal.BackupObservation;
import java.util.Optional;

/**
 * One look at the source, which the next segments will store.
 *
 * @param revision the source had made no later revision at {@code timeMillis}
 * @param sinceMillis the time of the round before
 * @param seen empty if the source has failed, and the round has only the revisions that had arrived
 */
record Round(long revision, long timeMillis, long sinceMillis, Optional<BackupObservation> seen) {}
