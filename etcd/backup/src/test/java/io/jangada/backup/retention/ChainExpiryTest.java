// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.retention.ModelDestination.ModelChain;
import io.jangada.backup.retention.ModelDestination.Source;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The rare stories that {@link RandomExpiryTest} does not tell. Production has run for 20 hours, and keeps 10. */
class ChainExpiryTest {
    private final ModelDestination dest = new ModelDestination();
    private final ModelChain first = dest.begin(10);

    ChainExpiryTest() throws IOException {
        first.run(20);
    }

    @Test
    void unreadableChainIsNoLossAndItsPredecessorPassesToNoDrill() throws IOException {
        ModelChain second = dest.beginAfter(first, Source.RESTORED);
        second.run(1);
        ModelChain drill = dest.beginAfter(second, Source.RESTORED);
        second.isUnreadable = true;
        drill.run(30);
        assertThat(dest.chains).contains(first);
        assertThat(dest.losses()).isEmpty();
    }

    @Test
    void copyOfTheDisksLeavesAChainThatHasGrown() throws IOException {
        ModelChain copy = dest.beginAfter(first, Source.RESTARTED);
        first.run(1);
        copy.run(30);
        assertThat(dest.chains).contains(first);
    }

    @Test
    void overlappingChainOfTheSameRunExpires() throws IOException {
        ModelChain second = dest.beginAfter(first, Source.RUNNING);
        first.run(1);
        second.run(30);
        assertThat(dest.chains).containsExactly(second);
    }

    @Test
    void productionTakesItsChainBackFromADrillThatBeganDuringAnOutage() throws IOException {
        ModelChain drill = dest.beginAfter(first, Source.RESTORED);
        drill.run(1);
        dest.beginAfter(first, Source.RESTARTED).run(1);
        drill.run(30);
        assertThat(dest.chains).contains(first);
    }

    @Test
    void cloneStopsShorteningAChainOnceProductionHasBegunAnother() throws IOException {
        first.keep(1_000);
        first.run(1);
        ModelChain clone = dest.beginAfter(first, Source.RESTARTED);
        dest.beginAfter(first, Source.RESTORED).run(1);
        clone.keep(1);
        clone.run(30);
        assertThat(dest.chains).contains(first);
    }

    @Test
    void secondChainOfACloneShortensNothingBesideProduction() throws IOException {
        first.keep(1_000);
        first.run(1);
        ModelChain clone = dest.beginAfter(first, Source.RESTARTED);
        clone.keep(1);
        ModelChain production = dest.beginAfter(first, Source.RESTORED);
        clone.run(1);
        ModelChain rebooted = dest.beginAfter(clone, Source.RESTARTED);
        production.run(1);
        rebooted.keep(1);
        rebooted.run(30);
        assertThat(dest.chains).contains(first);
    }

    @Test
    void cloneShortensAQuietChainOnlyAfterAMissedHeartbeat() throws IOException {
        first.keep(1_000);
        first.heartbeatHours = 10;
        first.run(1);
        ModelChain clone = dest.beginAfter(first, Source.RESTARTED);
        clone.keep(1);
        clone.run(9);
        assertThat(dest.chains).contains(first);
        clone.run(1);
        assertThat(dest.chains).containsExactly(clone);
    }

    @Test
    void cloneThatContinuesAChainObeysTheLiveWriterOfALaterOne() throws IOException {
        var _ = beginLiveProduction();
        BackupHeader oldest = first.snapshots.getFirst();
        first.keep(1);
        first.run(9);
        assertThat(first.snapshots).contains(oldest);
        first.run(1);
        assertThat(first.snapshots).doesNotContain(oldest);
    }

    @Test
    void cloneThatContinuedAChainAndMetAGapStillObeysTheLiveWriter() throws IOException {
        ModelChain production = beginLiveProduction();
        ModelChain afterGap = dest.beginAfter(first, Source.RUNNING);
        afterGap.keep(1);
        production.run(1);
        List<BackupHeader> snapshots = List.copyOf(first.snapshots);
        afterGap.run(9);
        assertThat(first.snapshots).isEqualTo(snapshots);
    }

    private ModelChain beginLiveProduction() throws IOException {
        ModelChain production = dest.beginAfter(first, Source.RESTORED);
        production.keep(1_000);
        production.heartbeatHours = 10;
        production.run(1);
        return production;
    }

    @Test
    void copyOfOldDisksObeysAPeriodThatProductionHasRaised() throws IOException {
        ModelChain production = dest.beginAfter(first, Source.RESTORED);
        production.keep(1_000);
        production.run(1);
        ModelChain copy = dest.beginAfter(first, Source.RESTARTED);
        production.run(1);
        copy.keep(1);
        copy.run(30);
        assertThat(dest.chains).contains(first);
    }

    @Test
    void copyOfOldDisksDoesNotShortenTheChainBeforeARestore() throws IOException {
        first.keep(1_000);
        first.run(1);
        dest.beginAfter(first, Source.RESTORED).run(1);
        ModelChain copy = dest.beginAfter(first, Source.RESTARTED);
        copy.keep(1);
        copy.run(30);
        assertThat(dest.chains).contains(first);
    }

    @Test
    void chainWithoutARecordStaysWholeForTheDefaultPeriod() throws IOException {
        first.keep(1_000);
        first.run(30);
        first.end.clearRetention().clearSource();
        List<BackupHeader> snapshots = List.copyOf(first.snapshots);
        ModelChain second = dest.beginAfter(first, Source.RESTORED);
        second.keep(1);
        second.run(7 * 24);
        assertThat(first.snapshots).isEqualTo(snapshots);
        second.run(1);
        assertThat(dest.chains).containsExactly(second);
    }

    @Test
    void formerClusterIdKeepsTheRaisedPeriod() throws IOException {
        ModelChain elsewhere = dest.beginAfter(first, Source.OTHER_CLUSTER);
        elsewhere.keep(100);
        elsewhere.run(1);
        assertThat(dest.beginAfter(first, Source.RESTORED).keepMillis())
                .isEqualTo(elsewhere.keepMillis());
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
        assertThat(dest.losses()).hasSize(1);
        first.run(1);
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
