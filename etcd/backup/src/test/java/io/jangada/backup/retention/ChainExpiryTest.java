// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.retention.ModelDestination.ModelChain;
import io.jangada.backup.retention.ModelDestination.Source;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rare stories that {@link RandomExpiryTest} does not tell. Production has run for 20 hours, and keeps 10. */
class ChainExpiryTest {
    private final ModelDestination dest = new ModelDestination();
    private final ModelChain first = dest.begin(10);

    ChainExpiryTest() throws IOException {
        first.run(20);
    }

    @Test
    void unreadableChainIsNoLossAndProtectsItsPredecessor() throws IOException {
        ModelChain second = dest.beginAfter(first, Source.RUNNING);
        second.run(1);
        List<BackupHeader> snapshots = List.copyOf(first.snapshots);
        ModelChain drill = dest.beginAfter(second, Source.RESTORED);
        second.isUnreadable = true;

        drill.run(30);

        assertThat(first.snapshots).isEqualTo(snapshots);
        assertThat(dest.losses()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "RESTORED"})
    void otherChainExpiresByItsOwnPeriodAndKeepsItsLastState(Source source) throws IOException {
        BackupHeader last = first.snapshots.getLast();
        ModelChain clone = dest.beginAfter(first, source);
        clone.keep(1);

        clone.run(5);
        assertThat(first.snapshots).hasSize(7);
        clone.run(30);

        assertThat(first.snapshots).containsExactly(last);
        assertThat(dest.chains).contains(first);
        assertThat(dest.losses()).isEmpty();
    }

    @Test
    void lastStateCostsNoDownload() throws IOException {
        ModelChain second = dest.beginAfter(first, Source.STOPPED);
        second.run(30);
        dest.checked.clear();

        second.run(1);

        assertThat(dest.checked).extracting(BackupHeader::getChain).containsOnly(second.number());
    }

    @Test
    void chainThatItsWriterHasReplacedExpiresWholeByItsOwnPeriod() throws IOException {
        ModelChain second = dest.beginAfter(first, Source.RESTARTED);
        second.keep(1);

        second.run(10);
        assertThat(dest.chains).contains(first);
        second.run(1);

        assertThat(dest.chains).containsExactly(second);
        assertThat(dest.losses()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNING", "RESTARTED"})
    void replacedChainOfAnEarlierHistoryExpiresWhole(Source source) throws IOException {
        ModelChain second = dest.beginAfter(first, source);
        second.run(1);
        ModelChain restored = dest.beginAfter(second, Source.RESTORED);

        restored.run(9);
        assertThat(dest.chains).contains(first);
        restored.run(30);

        assertThat(dest.chains).containsExactly(second, restored);
        assertThat(dest.losses()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void chainStaysUnlessAnIntactSnapshotHasItsLastRevision(boolean isAhead) throws IOException {
        ModelChain second = dest.beginAfter(first, Source.RUNNING);
        second.run(1);
        if (isAhead) {
            first.end.setRevision(1);
        } else {
            dest.damaged.addAll(second.snapshots);
        }

        dest.beginAfter(second, Source.RESTORED).run(30);

        assertThat(dest.chains).contains(first);
    }

    @Test
    void copyOfTheDisksLeavesAChainThatHasGrown() throws IOException {
        ModelChain copy = dest.beginAfter(first, Source.RESTARTED);
        first.run(1);

        copy.run(30);

        assertThat(dest.chains).contains(first);
    }

    @Test
    void overlappingChainOfTheSameRunExpiresByTheWritersPeriod() throws IOException {
        ModelChain second = dest.beginAfter(first, Source.RUNNING);
        first.run(1);
        second.keep(1);

        second.run(3);

        assertThat(dest.chains).containsExactly(second);
    }

    @Test
    void linkOutlastsTheChainInBetween() throws IOException {
        ModelChain second = dest.beginAfter(first, Source.STOPPED);
        second.run(1);
        ModelChain third = dest.beginAfter(second, Source.RUNNING);

        third.run(30);

        assertThat(dest.chains).containsExactly(first, third);
        assertThat(dest.inventory().lineage().before(third.end.build()))
                .isEqualTo(Map.of(first.number(), Lineage.Link.RESTART));
    }

    @Test
    void cloneLeavesAQuietChainAloneUntilItMissesAHeartbeat() throws IOException {
        first.heartbeatHours = 10;
        first.run(1);
        List<BackupHeader> snapshots = List.copyOf(first.snapshots);
        ModelChain clone = dest.beginAfter(first, Source.RESTORED);

        clone.run(9);
        assertThat(first.snapshots).isEqualTo(snapshots);
        clone.run(1);

        assertThat(first.snapshots).hasSizeLessThan(snapshots.size());
    }

    @ParameterizedTest
    @EnumSource(names = "RESTORED", mode = EnumSource.Mode.EXCLUDE)
    void cloneObeysAPeriodThatProductionHasRaisedInALaterChain(Source source) throws IOException {
        ModelChain production = dest.beginAfter(first, source);
        production.keep(1_000);
        production.run(1);
        List<BackupHeader> snapshots = List.copyOf(first.snapshots);
        ModelChain clone = dest.beginAfter(first, Source.RESTORED);
        clone.keep(1);

        clone.run(30);

        assertThat(first.snapshots).isEqualTo(snapshots);
    }

    @Test
    void unlinkedChainWithoutAPeriodStaysWhole() throws IOException {
        first.end.clearRetention();
        List<BackupHeader> snapshots = List.copyOf(first.snapshots);

        dest.beginAfter(first, Source.RESTORED).keep(1);
        dest.chains.getLast().run(8 * 24);

        assertThat(first.snapshots).isEqualTo(snapshots);
    }

    @Test
    void removedLastStateCountsOnlyWithinThePeriod() throws IOException {
        ModelChain second = dest.beginAfter(first, Source.STOPPED);
        second.run(1);
        dest.delete(1, Expiry.ALL);

        second.run(9);
        assertThat(dest.promises().unexpiredLosses()).hasSize(1);
        second.run(1);

        assertThat(dest.promises().unexpiredLosses()).isEmpty();
    }

    @Test
    void forgottenChainIsNoLoss() throws IOException {
        dest.beginAfter(first, Source.RESTORED).run(1);
        dest.delete(1, Expiry.ALL);
        assertThat(dest.losses()).hasSize(1);

        dest.forgotten.add(first.number());

        assertThat(dest.losses()).isEmpty();
    }

    @Test
    void forgottenChainThatHasFilesAgainCanLoseThem() {
        dest.forgotten.add(first.number());

        dest.delete(1, 18);

        assertThat(dest.losses()).hasSize(1);
    }

    @Test
    void pruningByTheOlderReleaseIsNoLoss() {
        first.end.setNumber(21);
        dest.delete(1, 18);
        assertThat(dest.losses()).isEmpty();
    }

    @Test
    void lostBeginningCountsUntilItWouldHaveExpired() throws IOException {
        dest.delete(1, 18);
        first.run(8);
        first.promise(Map.of(), dest.nowMillis - first.keepMillis());
        assertThat(dest.losses()).hasSize(1);
        first.run(1);
        first.promise(Map.of(), dest.nowMillis - first.keepMillis());
        assertThat(dest.losses()).isEmpty();
    }

    @Test
    void removedChainCountsInLaterChainsUntilTheOperatorAcceptsIt() throws IOException {
        ModelChain second = dest.beginAfter(first, Source.RESTORED);
        second.run(1);
        dest.delete(1, Expiry.ALL);
        ModelChain third = dest.beginAfter(second, Source.RESTORED);
        third.run(1);
        third.promise(Map.of(), first.end.getTimeMillis());
        assertThat(dest.losses()).extracting(Loss::chain).containsExactly(1L);
        third.promise(Map.of(), first.end.getTimeMillis() + 1);
        assertThat(dest.losses()).isEmpty();
    }

    @Test
    void lostEndOfAnEarlierChainCounts() throws IOException {
        dest.beginAfter(first, Source.RESTORED).run(1);
        first.end.setNumber(19);
        assertThat(dest.losses()).hasSize(1);
    }
}
