// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.identity.Doubt;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.fixture.Route;
import io.jangada.toolclient.reader.Download;
import io.jangada.toolclient.reader.Tail;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that seems to have run all the time has another history. */
class RollbacksIT extends BackupScenario {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void revertedMachineBeginsAChain(boolean isEtcd) throws IOException {
        use(isEtcd);
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk older = source.copyDisk();
            source.put("undone");
            SourceState undone = source.put("undone too");
            backUp(route);
            source.startOn(older);
            putMany(5);
            backUp(route);

            assertTwoHistories(undone);
            assertThat(site.toString()).contains(Doubt.OTHER_KEYS.text());
        }
    }

    /* The key is absent from both histories, and the compaction hides whether it was there before. */
    @Test
    void compactedDeletionProvesNothing() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk older = source.copyDisk();
            source.put("lock");
            SourceState undone = source.txn(List.of("lock"), List.of(), 0);
            backUp(route);
            source.startOn(older);
            putMany(2);
            source.compact(undone.revision());
            putMany(5);
            backUp(route);

            assertTwoHistories(undone);
        }
    }

    /* Only the users differ, and they have the same revision. */
    @Test
    void fallenIndexCausesAFullComparison() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            source.put("kept");
            ModelledSource.Disk older = source.copyDisk();
            source.addOrDeleteUser("undone");
            IntStream.range(1, 20).forEach(id -> source.grant(id, ModelledSource.TTL_SECONDS));
            SourceState undone = source.state();
            backUp(route);
            source.startOn(older);
            source.addOrDeleteUser("other");
            backUp(route);

            assertTwoHistories(undone);
        }
    }

    @Test
    void fallenIndexShowsARollbackDespiteACompaction() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk older = source.copyDisk();
            IntStream.range(1, 30).forEach(id -> source.grant(id, ModelledSource.TTL_SECONDS));
            SourceState undone = source.put("undone");
            backUp(route);
            source.startOn(older);
            putMany(3);
            source.compact(source.state().revision());

            assertThat(doubtAsPast(route, 1)).contains(Doubt.OTHER_LOG);
            backUp(route);
            assertTwoHistories(undone);
        }
    }

    @Test
    void divergedChainStaysInDoubtAfterACompaction() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk older = source.copyDisk();
            source.put("undone");
            backUp(route);
            source.startOn(older);
            putMany(20);
            backUp(route);
            putMany(2);
            source.compact(source.state().revision());

            assertThat(doubtAsPast(route, 1)).contains(Doubt.DIVERGED);
            assertThat(doubtAsPast(route, 2)).isEmpty();
        }
    }

    /* The source is behind the newest chain, but fits an older one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackDoesNotFollowTheNewestChain(boolean hasSameRun) throws Exception {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            source.put("kept");
            Callable<BackupHeader> backUp = () -> hasSameRun ? backUp(route) : backUp();
            backUp.call();
            putMany(3);
            source.compact(source.state().revision());
            ModelledSource.Disk older = source.copyDisk();
            putMany(5);
            assertThat(backUp.call().getChain()).isEqualTo(2);
            source.startOn(older);

            BackupHeader end = backUp.call();

            assertThat(end.getChain()).isEqualTo(3);
            assertDoesNotFollow(end, 2);
        }
    }

    /* The compaction hides whether the disk is that of chain 1. */
    @Test
    void gapAfterADrillAtTheSameAddressNeedsAChoice() throws IOException {
        source.put("kept");
        backUp();
        ModelledSource.Disk production = source.copyDisk();
        BackupSite.Restored end = site.restore(new Moment.Latest(), 0);
        source.restore(end.file(), end.state(), 0);
        assertThat(backUp().getChain()).isEqualTo(2);
        source.startOn(production);
        putMany(3);
        source.compact(source.state().revision());

        BackupHeader next = backUp();

        assertThat(next.getChain()).isEqualTo(3);
        assertThat(next.getRetention().getAncestry().getSameSourceList()).isEmpty();
        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
        assertThat(site.restore(new Moment.Latest(), 3).state()).isEqualTo(source.state());
    }

    /* The disk fits the end of chain 1, but so would any copy of it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void rollbackReopensNoEarlierChain(int secondRun) throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            source.put("kept");
            backUp(route);
            ModelledSource.Disk older = source.copyDisk();
            route.showRun(secondRun);
            putMany(3);
            source.compact(source.state().revision());
            assertThat(backUp(route).getChain()).isEqualTo(2);
            source.startOn(older);
            source.restart();
            route.showRun(3);

            assertThat(backUp(route).getChain()).isEqualTo(3);
            pruneAndVerify(route);
        }
    }

    /* Each connection reaches another member, so each chain knows only one of the runs, and follows the chain before it. */
    @Test
    void balancerLeadsBackToNoEarlierChain() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            source.put("kept");
            backUp(route);
            putMany(3);
            for (int run : List.of(2, 1, 2, 1)) {
                source.restart(); // One member must have a new term for each run that it shows.
                route.showRun(run);
                source.put("again");
                assertThat(backUp(route).getChain()).isEqualTo(site.files.chains().size());
            }
            assertThat(site.latest()).isEqualTo(source.state());
        }
    }

    /* The gap leaves the chains of the two members unlinked, so each member's run leads to its own chain. */
    @Test
    void balancerAfterAGapNeedsAChoice() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            source.put("kept");
            backUp(route);
            putMany(3);
            source.compact(source.state().revision());
            long chain = 0;
            for (int run : List.of(2, 1, 2)) {
                source.restart();
                route.showRun(run);
                source.put("again");
                chain = backUp(route).getChain();
            }

            assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
            assertThat(site.restore(new Moment.Latest(), chain).state()).isEqualTo(source.state());
        }
    }

    /* The VM returns to the run of chains 1 and 2. */
    @Test
    void rollbackToAnEarlierRunIsRecordedAgainstThatRunsLastChain() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            source.put("kept");
            backUp(route);
            ModelledSource.Disk older = source.copyDisk();
            putMany(3);
            source.compact(source.state().revision());
            backUp(route);
            source.restart();
            route.showRun(route.run() + 1);
            assertThat(backUp(route).getChain()).isEqualTo(3);
            source.startOn(older);
            route.showRun(route.run() - 1);

            BackupHeader end = backUp(route);

            assertThat(end.getChain()).isEqualTo(4);
            assertThat(end.getDivergedChain()).isEqualTo(2);
            assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
        }
    }

    /* The source has the run of chain 1, and also the past of chain 2, which a rollback began. */
    @Test
    void runningSourceKeepsItsChainBesideAnIdleDrill() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk older = source.copyDisk();
            putMany(5);
            backUp(route);
            source.restart();
            ModelledSource.Disk newer = source.copyDisk();
            source.startOn(older);
            route.showRun(route.run() + 1);
            assertThat(backUp(route).getChain()).isEqualTo(2);
            source.startOn(newer);
            route.showRun(route.run() - 1);
            site.schedule(Duration.ofMillis(100), BackupSite.NEVER);

            site.start(List.of(route.endpoint()), Fault.NONE);

            site.await("three more snapshots", () -> {
                source.put("busy");
                assertThat(site.linesWith("continuing chain")).isLessThan(2);
                return site.linesWith("saved a snapshot") >= 5;
            });
            assertThat(site.settle(member).getChain()).isOne();
        }
    }

    /* The first drill's chain is a true past of production. It may even have a write that production's chain lacks. */
    @ParameterizedTest
    @CsvSource({"false, true", "true, false", "true, true"})
    void runningSourceKeepsItsChainAfterDrills(boolean isAhead, boolean hasSecondDrill)
            throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            putMany(2);
            source.restart();
            source.restart();
            backUp(route);
            SourceState saved = isAhead ? source.put("not backed up") : source.state();
            Path snapshot = member.backUp();
            ModelledSource.Disk production = source.copyDisk();
            source.restore(snapshot, saved, 0);
            route.showRun(2);
            source.restart();
            assertThat(backUp(route).getChain()).isEqualTo(2);
            if (hasSecondDrill) {
                source.restore(snapshot, saved, 0);
                source.put("drill");
                route.showRun(3);
                assertThat(backUp(route).getChain()).isEqualTo(3);
            }
            source.startOn(production);
            route.showRun(1);
            source.put("production");

            assertThat(backUp(route).getChain()).isOne();
        }
    }

    /* Behind a balancer, a member's run outlasts the rollback of its VM. With enough writes, the source passes the end of chain 1. */
    @ParameterizedTest
    @ValueSource(ints = {1, 25})
    void revertedSourceNeverReturnsToItsOldChain(int putCount) throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk older = source.copyDisk();
            putMany(20);
            backUp(route);
            source.startOn(older);
            for (int run : List.of(2, 1, 2, 1)) {
                source.restart();
                route.showRun(run);
                IntStream.range(0, run == 1 ? putCount : 1).forEach(_ -> source.put("again"));
                assertThat(backUp(route).getRetention().getAncestry().getSameSourceList())
                        .doesNotContain(1L);
                assertThat(site.files.chain(1, 0).last().orElseThrow().header().getRevision())
                        .isEqualTo(21);
            }
        }
    }

    /* Chain 3 follows the idle drill. Then the balancer picks the member of chain 1 again. */
    @Test
    void balancerDoesNotMergeADrillIntoProductionsHistory() throws IOException {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            ModelledSource.Disk drill = source.copyDisk();
            putMany(2);
            backUp(route);
            ModelledSource.Disk production = source.copyDisk();
            source.startOn(drill);
            route.showRun(2);
            backUp(route);
            source.startOn(production);
            putMany(3);
            source.compact(source.state().revision());
            route.showRun(3);
            assertThat(backUp(route).getChain()).isEqualTo(3);
            source.restart();
            route.showRun(1);

            assertThat(backUp(route).getRetention().getAncestry().getSameSourceList())
                    .containsExactly(1L);
            assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
        }
    }

    /* The source fits chain 1, whose end it has compacted. But chain 2 is its past. */
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "true, 9"})
    void secondRollbackDoesNotFollowTheSecondChain(boolean hasSameRun, int laterPuts)
            throws Exception {
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            Callable<BackupHeader> backUp = () -> hasSameRun ? backUp(route) : backUp();
            ModelledSource.Disk first = source.copyDisk();
            source.put("undone");
            backUp.call();
            source.startOn(first);
            backUp.call();
            putMany(9);
            backUp.call();
            source.compact(source.state().revision());
            ModelledSource.Disk second = source.copyDisk();
            putMany(5);
            long last = backUp.call().getChain();
            source.startOn(second);
            IntStream.range(0, laterPuts).forEach(_ -> source.put("later"));

            assertDoesNotFollow(backUp.call(), last);
        }
    }

    /* Production's term and index also fit the drill's chain. After its restart, production looks like a copy of old disks. */
    @Test
    void restartedEtcdBeginsANewChainAfterADrillAtTheSameAddress() throws IOException {
        use(true);
        source.put("kept");
        source.restart();
        backUp();
        ModelledSource.Disk production = source.copyDisk();
        BackupSite.Restored end = site.restore(new Moment.Latest(), 0);
        source.restore(end.file(), end.state(), 0);
        source.put("drill");
        assertThat(backUp().getChain()).isEqualTo(2);
        source.startOn(production);
        putMany(9);

        assertThat(backUp().getChain()).isEqualTo(3);
    }

    @Test
    void rollbackFollowsNeitherItsOldChainNorADrillElsewhere() throws IOException {
        ModelledSource.Disk older = source.copyDisk();
        source.put("undone");
        backUp();
        try (OneMember copy = member.copy(1_000)) {
            site.start(copy);
            assertThat(site.settle(copy).getChain()).isEqualTo(2);
            site.stopAll();
        }
        source.startOn(older);

        assertThat(backUp().getRetention().getAncestry().getSameSourceList()).isEmpty();
    }

    private Optional<Doubt> doubtAsPast(Route route, long chain) throws IOException {
        return site.job().proof(route.side()).doubtAsPast(site.files.chain(chain, 0),
                site.files.chains());
    }

    /* No round sees the source while it is behind, and the proxy resumes the watch. Both histories have the same last event. */
    @Test
    void rollbackBetweenTwoRoundsBehindAProxyEntersNoSegment() throws IOException {
        use(true);
        ModelledSource.Disk older = source.copyDisk();
        try (Route route = new Route(Route.Kind.PROXY, member, folder)) {
            source.put("undone");
            member.put("heartbeat", "");
            SourceState undone = SourceState.of(member);
            backUp(route);
            try (SteppedRecorder command = new SteppedRecorder(site, route.side(),
                    Duration.ofHours(1))) {
                command.round();
                source.startOn(older);
                // With etcd 3.7, the Raft index would be lower, and show the rollback first.
                IntStream.range(1, 20).forEach(id -> source.grant(id, ModelledSource.TTL_SECONDS));
                source.put("kept");
                member.put("heartbeat", "");
                long revision = member.put("later", "");
                site.await("the events of the new history",
                        () -> command.recorder.tip().getRevision() == revision);

                assertThatThrownBy(command::round).hasMessageContaining(
                        "may have been rolled back: it no longer has the events up to revision 3");
                assertThat(command.reconnect()).isFalse();
                command.recorder.store();
            }
            backUp(route);

            assertTwoHistories(undone);
        }
    }

    /* The twin hashes the password with its own salt, as each member does. */
    @Test
    void otherPasswordHashOfEtcd34IsNoOtherHistory() throws IOException {
        use(true);
        assumeTrue(member.side().isEtcd34());
        ModelledSource.Disk shared = source.copyDisk();
        try (OneMember twin = member.twin(shared.directory())) {
            source.addOrDeleteUser("user");
            ModelledSource other = source.ofTwin(twin, shared);
            other.addOrDeleteUser("user");
            backUp();
            source.startOn(other.copyDisk());
            assertThat(site.job().proof(member.side()).doubtAsPast(site.files.chain(1, 0),
                    site.files.chains()))
                    .isEmpty();
        }
    }

    @Test
    void nextConnectionProvesASnapshotThatOutlastsItsOwn() throws IOException {
        long revision = source.put("a").revision();
        Tail watched = Tail.read(member.side(), revision, folder);
        Connection lost = new Connection(site.job(), member.side(), watched);
        try (Download snapshot = lost.download()) {
            source.restart();
            lost.end(new Connection(site.job(), member.side(), watched));

            assertThat(lost.provedRevision(snapshot.content())).isEqualTo(revision);
        }
    }

    @Test
    void snapshotMustFitBothTheSourceAndItsWatch() throws IOException {
        ModelledSource.Disk shared = source.copyDisk();
        long revision = source.put("first half").revision();
        Tail watched = Tail.read(member.side(), revision, folder);
        try (OneMember twin = member.twin(shared.directory())) {
            twin.put("second half", "");
            try (Download snapshot = Download.of(twin.side(), folder, site.files.progress())) {
                assertThatThrownBy(() -> new Connection(site.job(), member.side(), watched)
                        .provedRevision(snapshot.content()))
                        .hasMessageContaining("differs from the source at or before revision 2");
                assertThatThrownBy(() -> new Connection(site.job(), twin.side(), watched)
                        .provedRevision(snapshot.content()))
                        .hasMessageContaining("no longer has the events up to revision 2");
            }
        }
    }

    /* Both histories end with the same event, so the snapshot's last revision would show no difference. */
    @Test
    void sourceThatLacksTheWatchedEventsSendsNoSnapshotAndEndsItsChain() throws IOException {
        ModelledSource.Disk shared = source.copyDisk();
        source.put("first half");
        Tail watched = Tail.read(member.side(), member.put("same", ""), folder);
        try (OneMember twin = member.twin(shared.directory())) {
            twin.put("second half", "");
            twin.put("same", "");
            Connection connection = new Connection(site.job(), twin.side(), watched);

            assertThatThrownBy(connection::download)
                    .hasMessageContaining("no longer has the events up to revision 3");
            assertThat(connection.continuity().isBroken()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void twentyReconnectionsReadLessThanAHundredthOfTheStore(boolean isEtcd, boolean isCompacted)
            throws IOException {
        use(isEtcd);
        int keyCount = 4_000;
        String value = "x".repeat(20_000);
        IntStream.range(0, keyCount).parallel().forEach(i -> member.put("k" + i, value));
        if (isCompacted) {
            member.compact(member.side().revision());
        }
        try (Route route = new Route(Route.Kind.SAME_RUN, member, folder)) {
            backUp(route);
            try (SteppedRecorder command = new SteppedRecorder(site, route.side(),
                    Duration.ofHours(1))) {
                long bytesBefore = route.grpcBytes();
                for (int i = 0; i < 20; i++) {
                    route.disconnect();
                    assertThat(command.reconnect()).isTrue();
                    command.round();
                }

                assertThat(route.grpcBytes() - bytesBefore)
                        .isLessThan((long) keyCount * value.length() / 100);
            }
        }
        assertThat(site.linesWith("saved a snapshot")).isOne();
    }

    private void assertDoesNotFollow(BackupHeader end, long undone) {
        assertThat(end.getChain()).isGreaterThan(undone);
        assertThat(end.getRetention().getAncestry().getSameSourceList()).doesNotContain(undone);
        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
    }

    private void putMany(int count) {
        IntStream.range(0, count).forEach(i -> source.put("kept" + i));
    }

    private void assertTwoHistories(SourceState undone) throws IOException {
        List<Chain> chains = site.files.chains();
        assertThat(chains).as("%s", site).hasSize(2);
        assertThat(site.restore(new Moment.Latest(), 1).state()).isEqualTo(undone);
        assertThat(site.restore(new Moment.Latest(), 2).state()).isEqualTo(SourceState.of(member));
        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
    }
}
