// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class TakeoverTest {
    private static final BackupSettings FAST = new BackupSettings(Duration.ofSeconds(2),
            Duration.ofHours(6), Duration.ofDays(7), Path.of("unused"), InstantSource.system());
    private static final BackupWriter SLOW = BackupWriter.newBuilder().setNumber(7)
            .setLagMillis(60_000).setHeartbeatMillis(120_000).build();

    @Test
    void changeWaitsForTheSmallerLagAndAHeartbeatForTheWriters() {
        assertThat(roundsUntilDue(after(7, SLOW), 1)).isEqualTo(2);
        assertThat(roundsUntilDue(after(7, SLOW), 0)).isEqualTo(180);
    }

    @Test
    void stopMarkThatAnOlderReleaseHasCopiedDoesNotCount() {
        BackupWriter stopped = SLOW.toBuilder().setHasStopped(true).build();
        assertThat(roundsUntilDue(after(7, stopped), 0)).isZero();
        assertThat(roundsUntilDue(after(8, stopped), 0)).isEqualTo(10);
    }

    @Test
    void writerGetsItsLagAgainAfterAnOutage() {
        Takeover rule = after(7, SLOW);
        roundsUntilDue(rule, 0);
        rule.sawFailure();
        assertThat(roundsUntilDue(rule, 0)).isEqualTo(60);
    }

    private static Takeover after(long segment, BackupWriter writer) {
        return new Takeover(BackupHeader.newBuilder().setNumber(segment).setWriter(writer).build(),
                0, FAST);
    }

    private static int roundsUntilDue(Takeover rule, int waitingCount) {
        int count = 0;
        for (; count < 1_000 && !rule.isDue(); count++) {
            rule.tick(waitingCount);
        }
        return count;
    }
}
