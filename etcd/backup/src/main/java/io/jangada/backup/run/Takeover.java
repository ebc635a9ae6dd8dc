// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupWriter;
import io.jangada.backup.retention.ChainFacts;
import java.time.Duration;

/**
 * Decides when a command that stands by reads DEST, and when it takes the chain over. An idle writer is quiet, so a writer counts as dead
 * only after it has missed a change or a heartbeat. Time passes in rounds, which never take less than their nominal time.
 */
final class Takeover {
    private final long roundMillis;
    private final long ownLagMillis;
    private BackupWriter writer;
    /** Since the writer's last segment. */
    private long quietMillis;
    /** For how long a change has waited since that segment. */
    private long waitedMillis;

    Takeover(BackupHeader last, long nowMillis, BackupSettings own) {
        roundMillis = own.round().toMillis();
        ownLagMillis = own.lagMax().toMillis();
        writer = ChainFacts.of(last).writer();
        quietMillis = Math.max(0, nowMillis - last.getTimeMillis());
    }

    void sawSegment(BackupHeader segment) {
        writer = ChainFacts.of(segment).writer();
        quietMillis = 0;
        waitedMillis = 0;
    }

    /** The failure may have hit the writer too, so the writer gets its whole lag again. */
    void sawFailure() {
        quietMillis = Math.min(quietMillis, writer.getHeartbeatMillis());
        waitedMillis = 0;
    }

    /** Ends a round after which this many rounds with changes are not stored. */
    void tick(int waitingCount) {
        quietMillis += roundMillis;
        waitedMillis = waitingCount > 0 ? waitedMillis + roundMillis : 0;
    }

    /** How long a change may wait for the writer. Both commands have promised their lag. */
    Duration patience() {
        return Duration.ofMillis(Math.min(ownLagMillis, writer.getLagMillis()));
    }

    /** Whether the chain is free, unless DEST has a newer segment. */
    boolean isDue() {
        return writer.getHasStopped() || waitedMillis >= patience().toMillis()
                || quietMillis >= writer.getHeartbeatMillis() + writer.getLagMillis();
    }
}
