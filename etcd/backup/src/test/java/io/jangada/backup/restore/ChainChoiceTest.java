// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import static io.jangada.backup.restore.MadeUpBackup.LATEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.internal.BackupStart;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.backup.restore.MadeUpBackup.Writer;
import io.jangada.backup.retention.Inventory;
import io.jangada.backup.retention.Promises;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which chain a restore takes, and when it refuses to choose. */
class ChainChoiceTest {
    private final MadeUpBackup backup;
    private final Writer production;

    ChainChoiceTest(@TempDir Path folder) throws IOException {
        backup = new MadeUpBackup(folder);
        production = backup.firstChain().begin().append(3, 1);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 1, 1", "1000, 0, 1, 1", "0, 0, 20, 1", "1000, 0, 20, 0", "0, 3600000, 1, 0",
        "0, -3600000, 20, 1"})
    void drillBesideProductionIsNeverTheDefault(long bump, long skewMillis, int drillRounds,
            int writes) throws IOException {
        Writer drill = production.restart().bump(bump)
                .with(header -> header.setTimeMillis(header.getTimeMillis() + skewMillis)).begin()
                .append(drillRounds, 9);
        production.append(5, writes);

        backup.assertRefuses(LATEST, "Choose a chain",
                "chain 2 might not be a continuation of chain 1");
        backup.assertRefuses(drill.time(), "Choose a chain");
        backup.assertRefuses(drill.revision(), "Choose a chain");
        assertThat(backup.restore(LATEST, 1)).isEqualTo(production.end());
    }

    @Test
    void eachMomentNeedsAChainUntilTheDrillIsForgotten() throws IOException {
        production.fork().bump(1_000).begin();
        production.append(5, 1);
        backup.assertRefuses(production.time(), "Choose a chain", "backup forget");

        forget(2);

        assertThat(backup.restore(production.time())).isEqualTo(production.end());
        assertThat(backup.restore(LATEST)).isEqualTo(production.end());
        assertThat(backup.files.forgotten()).containsExactly(2L);
    }

    @Test
    void forgetSparesALiveChainAndTheOnlyOneThatRestores() throws IOException {
        Writer next = production.restart().append(1, 1);
        assertThatThrownBy(() -> forget(1)).hasMessageContaining("no other chain");
        next.with(header -> header.setTimeMillis(System.currentTimeMillis())).begin();
        assertThatThrownBy(() -> forget(2)).hasMessageContaining("may still be writing");
        assertThatThrownBy(() -> forget(3)).hasMessageContaining("has no chain number 3");

        assertThat(backup.files.chains()).hasSize(2);
    }

    @Test
    void forgetSparesTheNewestChainUntilItsWriterRecordsAStop() throws IOException {
        Writer silent = production.restart().begin();
        Forgetting unforced = new Forgetting(backup.files, new Moments(Clock.systemUTC()), false);
        assertThatThrownBy(() -> unforced.run(2)).hasMessageContaining("add --force");

        silent.with(header -> header.getWriterBuilder().setNumber(2).setHasStopped(true))
                .append(1, 0);

        assertThat(unforced.run(2).number()).isEqualTo(2);
    }

    private void forget(long chain) throws IOException {
        var _ = new Forgetting(backup.files, new Moments(Clock.systemUTC()), true).run(chain);
    }

    @Test
    void shortNumberNamesAChainOnlyIfItIsUnique() throws IOException {
        Writer second = production.fork().with(header -> header.setChain(5_002)).begin();
        assertThat(backup.restore(LATEST, 2)).isEqualTo(second.end());

        production.fork().with(header -> header.setChain(6_002)).begin();

        assertThatThrownBy(() -> backup.restore(LATEST, 2)).hasMessageContaining("several chains");
    }

    @Test
    void drillGainsNoTrustByARestart() throws IOException {
        Writer drill = production.restart().begin().append(20, 1);
        production.append(5, 1);
        Writer restarted = drill.restart().begin().append(1, 1);

        backup.assertRefuses(LATEST, "chain 1 of", "chain 3 of");
        backup.assertRefuses(restarted.time(), "Choose a chain");
    }

    @Test
    void drillGainsNoTrustByPruningItsBeginning() throws IOException {
        production.restart().append(20, 1).snapshot();
        production.append(5, 1);
        backup.store.objects.subMap("chain-000002/", "chain-000002/000000000020").clear();

        backup.assertRefuses(LATEST, "at the same time");
    }

    @ParameterizedTest
    @ValueSource(longs = {-2, 1_000})
    void restoredClusterIsNotTheDefaultEvenForItsOwnTimes(long bump) throws IOException {
        Writer restored = production.fork().bump(bump).begin().append(5, 1);

        backup.assertRefuses(LATEST, "Choose a chain");
        backup.assertRefuses(restored.time(), "might not be a continuation of chain 1");
        backup.store.objects.headMap("chain-000002").clear();
        assertThat(backup.restore(LATEST)).isEqualTo(restored.end());
    }

    @Test
    void timeThatTwoChainsOfOneHistoryCoverNeedsAChain() throws IOException {
        Writer second = production.fork().with(header -> header.addRuns(1)).begin();
        production.append(1, 0);
        second.append(2, 1);

        backup.assertRefuses(production.time(), "Choose a chain");
        assertThat(backup.restore(second.time())).isEqualTo(second.end());
    }

    @Test
    void verifyChecksEachChainThatMayBeTheLatest(@TempDir Path tempDir) throws IOException {
        production.fork().append(1, 1);
        production.append(2, 1);
        backup.store.objects.keySet().removeIf(name -> !name.contains("segment"));

        assertThat(new Verification(backup.files, new Moments(Clock.systemUTC()), tempDir).run(0)
                .problems())
                .contains(
                        "chain 1 cannot restore its latest moment",
                        "chain 2 cannot restore its latest moment");
        assertThat(backup.lines).anyMatch(line -> line.contains("must pass --chain"));
    }

    @Test
    void recordedRestartsKeepTheDefault() throws IOException {
        Writer third = production.restart().begin().append(2, 1).restart().bump(10).begin()
                .append(2, 1);

        assertThat(backup.restore(LATEST)).isEqualTo(third.end());
        assertThat(backup.restore(production.time())).isEqualTo(production.end());
        assertThat(backup.lines).isEmpty();
    }

    @Test
    void chainsOfTheFirstReleaseAreNotAssumedToContinueEachOther() throws IOException {
        production.fork().begin();

        backup.assertRefuses(LATEST, "neither a running member nor a clean restart");
    }

    @Test
    void drillGainsNoTrustWhenProductionsChainExpires() throws IOException {
        Writer drill = production.fork()
                .begin().append(1, 1);
        production.append(5, 1).restart().begin();
        backup.store.objects.headMap("chain-000002").clear();

        backup.assertRefuses(drill.time(), "Choose a chain");
    }

    @Test
    void chainWithoutSegmentsDoesNotBlockItsSuccessor() throws IOException {
        Writer next = production.restart().begin();
        backup.store.objects.keySet().removeIf(name -> name.matches("chain-000001/.*segment.gz"));

        assertThat(backup.restore(LATEST)).isEqualTo(next.end());
        assertThat(new Promises(Inventory.read(backup.files.chains()), Set.of())
                .losses(List.of(BackupStart.newBuilder().setChain(1).setSnapshot(1).build())))
                .hasSize(1);
    }

    @Test
    void commonRunJoinsOverlappingChains() throws IOException {
        production.fork().with(header -> header.addRuns(1)).begin();
        production.append(5, 1);
        backup.assertRefuses(LATEST, "lower revision");

        Writer third = production.fork().with(header -> header.addRuns(1)).begin();
        assertThat(backup.restore(LATEST)).isEqualTo(third.end());
    }

    /** Release 0.7.0 records this link after a rollback too, if a compaction hides the difference. */
    @Test
    void restartWithoutAProofNeedsAChoiceAndKeepsTheLastState() throws IOException {
        production.fork().with(header -> header.getRetentionBuilder().getAncestryBuilder()
                .addSameSource(1).putLastSegments(1, 4)).begin();

        backup.assertRefuses(LATEST, "Choose a chain", "nor a clean restart");
        assertThat(ChainChoice.among(backup.files.chains()).kept(Long.MAX_VALUE))
                .containsExactly(1L);
    }

    @Test
    void archivedChainsDoNotBlockTheirSuccessor() throws IOException {
        Writer third = production.restart().begin().restart()
                .with(header -> header.getRetentionBuilder()
                        .getAncestryBuilder().addProvenRestart(1).putLastSegments(1, 4))
                .begin().append(9, 1);
        backup.archive();
        third.append(2, 1).snapshot().append(2, 1);

        for (Moment moment : List.of(LATEST, third.time(), third.revision())) {
            assertThat(backup.restore(moment)).isEqualTo(third.end());
        }
        backup.assertRefuses(production.time(), "is archived");
    }

    @ParameterizedTest
    @CsvSource({"4, 1, true", "3, 1, false", "0, 1, false", "4, 0, false"})
    void archivedChainYieldsOnlyToItsRecordedSuccessor(long lastSegment, long followedChain,
            boolean yields) throws IOException {
        backup.archive();
        Writer next = production.fork().with(header -> header
                .getRetentionBuilder().getAncestryBuilder().addProvenRestart(followedChain)
                .putLastSegments(1, lastSegment))
                .begin();

        if (yields) {
            assertThat(backup.restore(LATEST)).isEqualTo(next.end());
        } else {
            backup.assertRefuses(LATEST, "Choose a chain", "is archived");
        }
    }

    @Test
    void recordedSegmentNumberOutranksTheClocks() throws IOException {
        Writer next = production.restart().with(header -> header.setTimeMillis(0)).begin();
        assertThat(backup.restore(LATEST)).isEqualTo(next.end());

        production.append(1, 0);
        backup.assertRefuses(LATEST, "at the same time");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1/", "2/", "1/0+[56]", "2/0+2"})
    void unreadableFilesDoNotDecideTheChoice(String denied) throws IOException {
        Writer drill = production.fork().begin().append(1, 1);
        production.append(2, 1);
        backup.fail(Pattern.compile(denied).asPredicate(),
                UnreadableFileException.denied("AccessDenied"));

        for (Moment moment : List.of(LATEST, drill.time(), drill.revision())) {
            backup.assertRefuses(moment, "Choose a chain", "is unreadable");
        }
    }

    @Test
    void timeJustAfterTheEndGetsAdviceThatWorks() throws IOException {
        Moment soon = new Moment.AtTime(production.header.getTimeMillis() + 1, false);
        backup.assertRefuses(soon, "wait two minutes and retry", "--at latest");
        assertThat(backup.restore(LATEST)).isEqualTo(production.end());

        production.append(1, 0);
        assertThat(backup.restore(soon)).isEqualTo(production.end());
    }
}
