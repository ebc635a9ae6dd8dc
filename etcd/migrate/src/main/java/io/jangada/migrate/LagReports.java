// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.Deadline;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.api.internal.StandbyQuery;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.toolclient.reader.Calls;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Tells a standby up to which time it has all revisions of its source. Its members warn if that time stops advancing. For one thread. */
final class LagReports {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The source had no later revision at this time. */
    private record Goal(long timeMillis, long revision) {}

    private final Move move;
    private Deadline next = Calls.deadline(Duration.ZERO);
    private @Nullable Goal goal;

    LagReports(Move move) {
        this.move = move;
    }

    /** The target is at {@code revision}. Call this in each round, also while the source is idle. */
    void reached(long revision) {
        if (goal == null && next.isExpired() && move.target().isJangada()) {
            goal = new Goal(System.currentTimeMillis(), move.source().revision());
            next = Calls.deadline(INTERVAL);
        }
        if (goal != null && goal.revision() <= revision) {
            report(goal.timeMillis());
            goal = null;
        }
    }

    /*
     * The report repeats the standby's own proof of its history, because no other step stores a time.
     * A switch deletes that proof. Both calls share one deadline, so a command that was suspended between them cannot bring it back.
     */
    private void report(long timeMillis) {
        StandbyGrpc.StandbyBlockingStub standby = StandbyGrpc
                .newBlockingStub(move.target().channel())
                .withDeadlineAfter(
                        Duration.ofMillis(move.target().client().requestTimeoutMillis()));
        StandbyRecord record = standby.get(StandbyQuery.getDefaultInstance()).getRecord();
        if (record.hasSourceMembers()) { // If the standby refuses, its lag rightly grows.
            standby.change(StandbyChange.newBuilder().setSource(move.source().clusterId())
                    .setSourceMembers(
                            record.getSourceMembers().toBuilder().setCurrentAtMillis(timeMillis))
                    .build());
        }
    }
}
