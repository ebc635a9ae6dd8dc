// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import static io.jangada.backup.restore.MadeUpBackup.LATEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSource;
import io.jangada.api.internal.BackupStart;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.backup.restore.MadeUpBackup.Writer;
import io.jangada.backup.retention.Inventory;
import io.jangada.backup.retention.Promises;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.function.Consumer;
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
        Writer drill = production.fork().bump(bump)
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
    void momentAfterADrillComesFromProduction() throws IOException {
        production.fork().bump(1_000).begin();
        production.append(5, 1);

        assertThat(backup.restore(production.time())).isEqualTo(production.end());
        assertThat(backup.restore(production.revision())).isEqualTo(production.end());
    }

    @Test
    void drillGainsNoTrustByARestart() throws IOException {
        Writer drill = production.fork().begin().append(20, 1);
        production.append(5, 1);
        Writer restarted = drill.fork().begin().append(1, 1);

        backup.assertRefuses(LATEST, "chain 1 of", "chain 3 of");
        backup.assertRefuses(restarted.time(), "Choose a chain");
    }

    @Test
    void drillGainsNoTrustByPruningItsBeginning() throws IOException {
        production.fork().append(20, 1).snapshot();
        production.append(5, 1);
        backup.store.objects.subMap("chain-000002/", "chain-000002/000000000020").clear();

        backup.assertRefuses(LATEST, "at the same time");
    }

    @ParameterizedTest
    @ValueSource(longs = {-2, 1_000})
    void restoredClusterServesItsOwnTimesButIsNotTheDefault(long bump) throws IOException {
        Writer restored = production.fork().bump(bump).begin().append(5, 1);

        backup.assertRefuses(LATEST, "Choose a chain");
        assertThat(backup.restore(restored.time())).isEqualTo(restored.end());
        assertThat(backup.lines)
                .anyMatch(line -> line.contains("might not be a continuation of chain 1"));

        backup.store.objects.headMap("chain-000002").clear();
        assertThat(backup.restore(LATEST)).isEqualTo(restored.end());
    }

    @ParameterizedTest
    @CsvSource({"drill, 6, different IDs or addresses", "production, 2, was restored"})
    void identityExposesACopyThatBeganAfterProductionDied(String endpoint, long term, String reason)
            throws IOException {
        production.with(source("production", 5)).append(1, 1);
        production.fork().with(source(endpoint, term)).begin().append(1, 1);

        backup.assertRefuses(LATEST, reason);
    }

    @Test
    void identityBridgesAGap() throws IOException {
        production.with(source("production", 5)).append(1, 1);
        Writer restarted = production.fork().with(source("production", 6)).bump(10).begin();

        assertThat(backup.restore(LATEST)).isEqualTo(restarted.end());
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
    void restartsKeepTheDefault() throws IOException {
        Writer third = production.fork().begin().append(2, 1).fork().begin().append(2, 1);

        assertThat(backup.restore(LATEST)).isEqualTo(third.end());
        assertThat(backup.lines).singleElement().asString().contains("assuming that chain 3",
                "--chain 2");
    }

    @Test
    void drillGainsNoTrustWhenProductionsChainExpires() throws IOException {
        Writer drill = production.with(source("production", 5)).fork().with(source("drill", 2))
                .begin().append(1, 1);
        successorOf(production.append(5, 1));
        backup.store.objects.headMap("chain-000002").clear();

        backup.assertRefuses(drill.time(), "Choose a chain");
    }

    @Test
    void chainWithoutSegmentsDoesNotBlockItsSuccessor() throws IOException {
        Writer next = successorOf(production);
        backup.store.objects.keySet().removeIf(name -> name.matches("chain-000001/.*segment.gz"));

        assertThat(backup.restore(LATEST)).isEqualTo(next.end());
        assertThat(new Promises(Inventory.read(backup.files.chains()))
                .losses(List.of(BackupStart.newBuilder().setChain(1).setSnapshot(1).build())))
                .hasSize(1);
    }

    private static Writer successorOf(Writer older) throws IOException {
        long chain = older.header.getChain();
        return older.fork().with(header -> header.getRetentionBuilder().getAncestryBuilder()
                .addSameSource(chain).putLastSegments(chain, older.header.getNumber())).begin();
    }

    @Test
    void commonRunJoinsOverlappingChains() throws IOException {
        production.fork().with(header -> header.addRuns(1)).begin();
        production.append(5, 1);
        backup.assertRefuses(LATEST, "lower revision");

        Writer third = production.fork().with(header -> header.addRuns(1)).begin();
        assertThat(backup.restore(LATEST)).isEqualTo(third.end());
    }

    @Test
    void archivedChainsDoNotBlockTheirSuccessor() throws IOException {
        Writer third = production.fork().begin().fork().begin().append(9, 1);
        backup.archive();
        third.append(2, 1).snapshot().append(2, 1);

        for (Moment moment : List.of(LATEST, third.time(), third.revision())) {
            assertThat(backup.restore(moment)).isEqualTo(third.end());
        }
        assertThat(backup.lines).anyMatch(line -> line.contains("up to chain 2"));
        backup.assertRefuses(production.time(), "is archived");
    }

    @ParameterizedTest
    @CsvSource({"4, 0, true", "3, 0, false", "0, 0, false", "4, 1, false"})
    void archivedChainYieldsOnlyToItsRecordedSuccessor(long lastSegment, long divergedChain,
            boolean yields) throws IOException {
        backup.archive();
        Writer next = production.fork().with(header -> header.setDivergedChain(divergedChain)
                .getRetentionBuilder().getAncestryBuilder().putLastSegments(1, lastSegment))
                .begin();

        if (yields) {
            assertThat(backup.restore(LATEST)).isEqualTo(next.end());
        } else {
            backup.assertRefuses(LATEST, "Choose a chain", "is archived");
        }
    }

    @Test
    void recordedSegmentNumberOutranksTheClocks() throws IOException {
        Writer next = production.fork().with(header -> header.setTimeMillis(0).getRetentionBuilder()
                .getAncestryBuilder().putLastSegments(1, 4)).begin();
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

    private static Consumer<BackupHeader.Builder> source(String endpoint, long term) {
        return header -> header
                .setSource(
                        BackupSource.newBuilder().addEndpoints(endpoint.hashCode()).setTerm(term));
    }
}
