// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.backup.identity.Doubt;
import io.jangada.backup.restore.Moment;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.fixture.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        BackupHeader report = backUp();
        assertSecondChain(report, ChainState.RESTARTED);
        assertThat(report.getReason()).contains(Doubt.BEHIND.text());
        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
        assertThat(site.restore(new Moment.AtRevision(lost.revision()), 1).state()).isEqualTo(lost);
    }

    @Test
    void restoredSourceThatHasPassedTheChainBeginsAChain() throws IOException {
        loseOneRevision();
        source.put("b");
        source.put("c");
        assertSecondChain(backUp(), ChainState.RESTARTED);
        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void cleanRestartBeginsAChainThatIsTheLatest(boolean isEtcd, boolean stopsBackup)
            throws IOException {
        use(isEtcd);
        source.put("a");
        site.start(member);
        BackupHeader before = site.settle(member);
        SourceState earlier = source.state();
        if (stopsBackup) {
            site.stopAll();
        }
        source.restart();
        source.put("b");
        if (stopsBackup) {
            site.start(member);
        }

        BackupHeader after = site.settle(member);

        assertSecondChain(after, ChainState.RESTARTED);
        assertThat(linkFromFirstChain(after)).isEqualTo(Lineage.Link.RESTART);
        assertThat(site.latest()).isEqualTo(source.state());
        assertThat(site.restore(timeOf(before), 0).state()).isEqualTo(earlier);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartAfterACompactionIsLinkedOnlyIfTheLastStateIsStillThere(boolean isIdle)
            throws IOException {
        source.put("lock");
        source.txn(List.of("lock"), List.of(), 0);
        backUp();
        if (!isIdle) {
            source.put("a");
        }
        source.compact(source.state().revision());
        source.restart();

        Lineage.Link link = linkFromFirstChain(backUp());

        if (isIdle) {
            assertThat(link).isEqualTo(Lineage.Link.RESTART);
            assertThat(site.latest()).isEqualTo(source.state());
        } else {
            assertThat(link).isEqualTo(Lineage.Link.NONE);
            assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
        }
    }

    /* The lease grants let the Raft index catch up. */
    @Test
    void wipedEtcdThatHasCompactedIsNoRestart() throws IOException {
        use(true);
        source.put("order");
        backUp();
        member.empty();
        source = new ModelledSource(member);
        IntStream.range(1, 30).forEach(id -> source.grant(id, ModelledSource.TTL_SECONDS));
        source.put("junk");
        source.compact(source.put("junk").revision());

        assertThat(backUp().getReason()).contains(Doubt.COMPACTED.text());

        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
    }

    /* The route gives the clone the same address, and its own run. */
    @Test
    void runningProcessFollowsItsOwnChainAndNotAStoppedClone() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            source.put("a");
            backUp(route);
            BackupHeader own = site.files.chain(1, 0).last().orElseThrow().header();
            source.restart();
            route.showRun(2);
            assertThat(backUp(route).getChain()).isEqualTo(2);
            source.restart();
            route.showRun(3);

            ChainEnd end = ChainEnd.find(site.files.chains(), route.side(), site.job(), own);

            assertThat(end.last().header().getChain()).isOne();
            assertThat(end.link()).isEqualTo(Lineage.Link.RESTART);
        }
    }

    @Test
    void newProcessDoesNotContinueAHalfForgottenChain() throws IOException {
        backUp();
        site.files.destination().create("forgotten/" + FileName.folder(1), out -> out.write(0));

        assertThat(backUp().getChain()).isEqualTo(2);
    }

    @Test
    void runningProcessLeavesAForgottenChain() throws IOException {
        site.start(member);
        site.settle(member);

        site.files.forget(site.files.chain(1, 0));

        site.await("a new chain", () -> {
            source.put("a");
            return site.linesWith("beginning chain 2") > 0;
        });
        assertThat(site.settle(member).getChain()).isEqualTo(2);
    }

    @Test
    void overdueWriterAddsNothingToAForgottenChain() throws IOException {
        backUp();
        try (SteppedRecorder writer = new SteppedRecorder(site, member, BackupSite.NEVER)) {
            assertThat(writer.round()).isEqualTo(Recorder.State.STORED);
            site.clock.step(Duration.ofHours(1));
            site.files.forget(site.files.chain(1, 0));
            source.put("a");

            assertThat(writer.round()).isEqualTo(Recorder.State.LOST);
        }
        assertThat(site.files.chains()).isEmpty();
    }

    private Lineage.Link linkFromFirstChain(BackupHeader later) throws IOException {
        return Lineage.of(site.files.chains(), List.of()).link(1, later);
    }

    @Test
    void restartAfterAKilledWriterNeedsAChoice() throws IOException {
        RunningBackup killed = site.start(member);
        site.settle(member);
        killed.killAfter(0);
        site.stopAll();
        source.restart();

        assertThat(backUp().getReason()).contains("was killed");

        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
    }

    /* Each connection to k3s is a new run. */
    @Test
    void sourceWithoutRunsDoesNotFillDest() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            route.showRun(0);
            site.schedule(BackupSite.NEVER, BackupSite.LAG);
            site.start(List.of(route.endpoint()), FaultyDestination.Fault.NONE);
            site.await("the expiry of chain 1", () -> {
                source.put("a");
                site.settle(member);
                route.disconnect();
                return site.linesWith("deleted the old files of chain 1") > 0
                        && Files.notExists(site.dest.resolve(FileName.folder(1)));
            });
            site.settle(member);
            site.stopAll();
            assertThat(site.latest()).isEqualTo(source.state());
        }
    }

    @Test
    void listedCopyOfTheDiskFailsEachRoundUntilItStops() throws IOException {
        ModelledSource.Disk disk = source.copyDisk();
        try (OneMember twin = member.twin(disk.directory())) {
            twin.stop();
            RunningBackup command = site.start(List.of(twin.endpoint(), member.endpoint()),
                    FaultyDestination.Fault.NONE);
            site.settle(member);

            twin.start();
            site.awaitLine("two processes with the member ID");
            long revision = source.put("a").revision();
            long failureCount = command.status().failureCount();
            site.await("more failures", () -> command.status().failureCount() > failureCount + 1);
            assertThat(command.status().restorable().getRevision()).isLessThan(revision);

            twin.stop();
            assertThat(site.settle(member).getChain()).isOne();
            assertThat(site.latest()).isEqualTo(source.state());
        }
    }

    @Test
    void listedCopyDoesNotBecomeTheLatestWhileProductionIsDown() throws IOException {
        ModelledSource.Disk disk = source.copyDisk();
        try (OneMember twin = member.twin(disk.directory())) {
            twin.stop();
            site.start(List.of(twin.endpoint(), member.endpoint()), FaultyDestination.Fault.NONE);
            site.settle(member);
            member.stop();
            twin.start();

            assertThat(site.settle(twin).getChain()).isEqualTo(2);

            site.stopAll();
            assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
        }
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
