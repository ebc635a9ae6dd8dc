// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupManifest;
import java.util.ArrayList;
import java.util.List;

/**
 * The moments that one snapshot and the segments after it can restore.
 *
 * @param start the snapshot
 * @param end has the number of the last segment
 * @param historyRevision the snapshot's own history reaches back to this revision, without times
 */
public record Span(BackupHeader start, BackupHeader end, long historyRevision) {
    /* The segments may not have caught up with the snapshot yet. */
    static Span of(BackupManifest manifest, BackupHeader last) {
        BackupHeader start = manifest.getHeader();
        long timeMillis = last.getRevision() < start.getRevision() ? 0 : last.getTimeMillis();
        return new Span(start,
                last.toBuilder().setRevision(Math.max(start.getRevision(), last.getRevision()))
                        .setTimeMillis(Math.max(start.getTimeMillis(), timeMillis)).build(),
                Math.max(1, manifest.getCompactRevision()));
    }

    /** Joins each span with the later ones that its segments reach. */
    public static List<Span> joined(List<Span> spans) {
        List<Span> joined = new ArrayList<>();
        for (Span span : spans) {
            boolean isReached = !joined.isEmpty()
                    && joined.getLast().end.getNumber() == span.end.getNumber()
                    && joined.getLast().end.getRevision() >= span.start.getRevision();
            if (!isReached) {
                joined.add(span);
            }
        }
        return joined;
    }
}
