// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.backup.restore.Moment;
import io.jangada.toolclient.fixture.OneMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Brings about each {@link ChainState}. */
class ChainStatesIT extends BackupScenario {
    @Test
    void anotherClusterBeginsItsOwnChain() throws IOException {
        try (OneMember other = OneMember.jangada(folder)) {
            site.start(other);
            site.settle(other);
            site.stopAll();
        }
        assertSecondChain(backUp(), ChainState.NONE);
        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
    }

    @Test
    void deniedReadsBeginNoChain() throws IOException {
        backUp();
        site.inject(call -> {
            if (call.method().equals("read")) {
                throw UnreadableFileException.denied("AccessDenied");
            }
        });
        site.start(member);
        site.awaitLine("AccessDenied");
        site.inject(FaultyDestination.Fault.NONE);

        assertThat(site.settle(member).getChain()).isEqualTo(1);
    }

    @Test
    void deniedChainOfAnotherWriterStopsNoBackup() throws IOException {
        backUp();
        String foreign = new FileName(2, 1, FileName.Kind.SEGMENT).toString();
        site.files.destination().create(foreign, out -> out.write(0));
        site.inject(call -> {
            if (call.name().equals(foreign)) {
                throw UnreadableFileException.denied("AccessDenied");
            }
        });
        site.start(member);
        source.put("a");

        assertThat(site.settle(member).getChain()).isEqualTo(1);
        assertThat(site.linesWith("continuing chain")).isOne();
    }

    @Test
    void lostPeriodIsNotReplacedByTheDefault() throws IOException {
        backUp();
        site.files.destination().deleteAll(site.names().stream()
                .filter(file -> file.kind() == FileName.Kind.SEGMENT).map(FileName::toString)
                .toList());

        assertThat(periodWithoutAFlag(member)).isGreaterThan(BackupSite.NEVER);
    }

    @Test
    void archivedPeriodIsNotReplacedByTheDefault() throws IOException {
        backUp();
        site.names().forEach(site.readFaults::archive);

        assertThat(periodWithoutAFlag(member)).isGreaterThan(BackupSite.NEVER);
    }

    @Test
    void clusterWithAnotherIdGetsTheRecordedPeriod() throws IOException {
        backUp();

        try (OneMember other = OneMember.jangada(folder)) {
            assertThat(periodWithoutAFlag(other)).isEqualTo(BackupSite.NEVER);
        }
    }

    private Duration periodWithoutAFlag(OneMember cluster) {
        site.start(List.of(cluster.endpoint()), FaultyDestination.Fault.NONE,
                new BackupSettings(BackupSite.LAG, BackupSite.NEVER, Optional.empty(), 0, folder,
                        site.clock));
        BackupHeader last = site.settle(cluster);
        site.stopAll();
        return Duration.ofMillis(last.getRetention().getKeepMillis());
    }

    @Test
    void damagedEndBeginsAChain() throws IOException {
        backUp();
        site.damage(site.names().getLast().toString());
        assertThatThrownBy(site::latest).hasMessageContaining("does not cover");
        assertSecondChain(backUp(), ChainState.DAMAGED);
    }

    @Test
    void chainWithoutAnIntactFileDoesNotHideTheLatestState() throws IOException {
        site.start(member);
        site.settle(member);
        site.files.destination().create(new FileName(2, 1, FileName.Kind.SEGMENT).toString(),
                out -> out.write(0));
        source.put("a");
        site.awaitLine("beginning chain 3");
        site.settle(member);
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void restoredSourceBeginsAChain() throws IOException {
        SourceState lost = loseOneRevision();
        assertSecondChain(backUp(), ChainState.RESTORED);
        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
        assertThat(site.at(lost.revision())).isEqualTo(lost);
    }

    @Test
    void restoredSourceThatHasPassedTheChainBeginsAChain() throws IOException {
        loseOneRevision();
        source.put("b");
        source.put("c");
        assertSecondChain(backUp(), ChainState.UNPROVEN);
    }

    private SourceState loseOneRevision() throws IOException {
        SourceState kept = source.put("kept");
        SourceState lost = source.put("lost");
        backUp();
        source.restore(site.restore(new Moment.AtRevision(kept.revision()), 0).file(), kept, 0);
        return lost;
    }

    @Test
    void clockThatStepsBackBeginsAChain() throws IOException {
        site.start(member);
        site.settle(member);
        site.clock.step(Duration.ofDays(-1));
        source.put("a");
        assertSecondChain(site.settle(member), ChainState.CLOCK_BACK);
    }

    @Test
    void compactionWhileTheCommandIsDownLeavesARecordedGap() throws IOException {
        backUp();
        long missed = source.put("a").revision();
        member.compact(source.put("a").revision());
        RunningBackup command = site.start(member);
        assertSecondChain(site.settle(member), ChainState.GAP);
        assertThat(command.status().gapCount()).isOne();
        assertThatThrownBy(() -> site.at(missed))
                .hasMessageContaining("does not cover revision " + missed);
    }

    @Test
    void restartedCommandContinuesItsChainAndWritesNothingToTheSource() throws IOException {
        backUp();
        SourceState missed = source.put("a");
        source.put("a");
        assertThat(backUp().getChain()).isOne();
        assertThat(site.at(missed.revision())).isEqualTo(missed);
        assertThat(site.linesWith("saved a snapshot")).isOne();
        assertThat(SourceState.of(member)).isEqualTo(source.state());
    }

    private void assertSecondChain(BackupHeader report, ChainState state) throws IOException {
        assertThat(report.getChain()).isEqualTo(2);
        assertThat(report.getReason()).startsWith(state.meaning);
        assertThat(site.restore(new Moment.Latest(), 2).state()).isEqualTo(source.state());
    }
}
