// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NewRevisionTest {
    private static final long BILLION = 1_000_000_000;
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    private final MadeUpBackup backup;
    private final MadeUpBackup.Writer production;

    NewRevisionTest(@TempDir Path folder) throws IOException {
        backup = new MadeUpBackup(folder);
        production = backup.firstChain().begin().append(3, 2);
    }

    private NewRevision next() throws IOException {
        return NewRevision.after(backup.files);
    }

    @Test
    void exceedsAnOlderChainWithHigherRevisions() throws IOException {
        MadeUpBackup.Writer restored = production.fork().bump(next().at(NOW)).begin().append(2, 2);
        production.fork().begin();

        assertThat(next().at(Instant.EPOCH)).isEqualTo(restored.end().revision() + BILLION);
    }

    @Test
    void exceedsASnapshotThatIsAheadOfTheSegments() throws IOException {
        production.bump(7).snapshot();

        assertThat(next().highest()).isEqualTo(production.end().revision());
    }

    /** That restore may have run on a machine whose clock was ahead. */
    @ParameterizedTest
    @ValueSource(longs = {0, 10})
    void followsTheClockAfterARestoreThatWasBackedUp(long daysAhead) throws IOException {
        production.fork().bump(next().at(NOW.plus(Duration.ofDays(daysAhead))))
                .with(header -> header.setTimeMillis(NOW.toEpochMilli())).begin();
        long seenByClients = next().at(NOW.plusSeconds(60)) + 60 * 100_000;

        assertThat(next().at(NOW.plusSeconds(120))).isGreaterThan(seenByClients);
    }

    @Test
    void exceedsAnEarlierRestoreThatWasNeverBackedUp() throws IOException {
        long seenByClients = next().at(NOW) + 60 * 100_000;

        assertThat(next().at(NOW.plusSeconds(60))).isGreaterThan(seenByClients);
    }
}
