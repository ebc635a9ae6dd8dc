// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupRetention;
import io.jangada.toolclient.reader.Progress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryRecordTest {
    /* Periods are in days, and 0 means none. The last segment has the number 5, so release 0.5.0 has copied a record of segment 4. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # flag, recorded, for segment, stood by, result, log
            0,  0, 0, false,  7, ''
            0, 30, 5, false, 30, ''
            0,  2, 5, true,   2, ''
            3, 30, 5, false,  3, from 30d to 3d
            3, 30, 5, true,  30, does not shorten
            40, 30, 5, true, 40, from 30d to 40d
            0,  0, 0, true,   0, keeping all files
            3,  0, 5, true,   0, keeping all files
            0,  2, 4, true,   0, keeping all files
            0,  2, 4, false,  7, ''
            0, 30, 4, false, 30, ''
            """)
    void choosesThePeriod(long flag, long recorded, long segment, boolean hasStoodBy, long result,
            String words) {
        StringBuilder log = new StringBuilder();
        HistoryRecord history = new HistoryRecord(
                new BackupSettings(Duration.ofSeconds(10), Duration.ofHours(6),
                        Optional.of(Duration.ofDays(flag)).filter(Duration::isPositive), 0,
                        Path.of(""), InstantSource.system()),
                new Progress(log::append));
        if (hasStoodBy) {
            history.stoodBy();
        }
        BackupHeader.Builder next = BackupHeader.newBuilder().setChain(1).setNumber(6)
                .setRetention(BackupRetention.newBuilder().setSegment(segment)
                        .setKeepMillis(Duration.ofDays(recorded).toMillis()));

        history.stamp(next);

        assertThat(Duration.ofMillis(next.getRetention().getKeepMillis())).hasDays(result);
        assertThat(log).contains(words);
    }
}
