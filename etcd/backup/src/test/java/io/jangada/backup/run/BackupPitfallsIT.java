// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupRevision;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.identity.Identities;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways in which other backup tools for etcd have failed. */
class BackupPitfallsIT extends BackupScenario {
    @Test
    void restoredMemberHasTheLeasesAndUsersThatHaveEndedSince() throws IOException {
        backUp();
        source.grant(1, 4_000);
        source.grant(2, 5_000);
        source.addOrDeleteUser("ana");
        SourceState before = source.txn(List.of(), List.of("a"), 1);
        BackupHeader then = backUp();
        source.revoke(1);
        source.revoke(2);
        source.addOrDeleteUser("ana");
        backUp();
        assertThat(site.latest()).isEqualTo(source.state());
        source.restore(site.restore(timeOf(then), 0).file(), before, 1_000);
    }

    @Test
    void leaseThatNoRoundHasSeenGetsAMinute() throws IOException {
        backUp();
        source.grant(1, 4_000);
        SourceState leased = source.txn(List.of(), List.of("a"), 1);
        source.revoke(1);
        backUp();
        assertThat(site.at(leased.revision())).isEqualTo(
                new SourceState(leased.revision(), leased.keys(), Map.of(1L, 60L), Set.of()));
    }

    @Test
    void revisionOfASnapshotComesFromItsContent() throws IOException {
        try (Hold beforeDownload = new Hold(call -> call.method().equals("deleteUnfinished"))) {
            site.inject(beforeDownload);
            site.start(member);
            beforeDownload.awaitCall();
            source.put("a");
        }
        site.settle(member);
        assertThat(site.files.chain(1, 0).spans().getFirst().start().getRevision()).isEqualTo(2);
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void twoCommandsStoreEachRevisionOnce() throws IOException {
        RunningBackup first = site.start(member);
        site.start(member);
        site.await("a waiting command", () -> {
            source.put("a");
            return site.linesWith("another command appends") > 0;
        });
        first.close();
        source.put("b");
        site.settle(member);
        site.stopAll();
        assertThat(site.files.chains()).as("%s", site).hasSize(1);
        assertThat(storedRevisions()).extracting(BackupRevision::getNumber).isSorted()
                .doesNotHaveDuplicates();
        assertThat(site.latest()).isEqualTo(source.state());
    }

    /* Until the chain has a snapshot, only the events in its first segment show that it belongs to this cluster. */
    @Test
    void secondCommandJoinsAChainWhoseFirstSegmentRacedWithAWrite() throws IOException {
        Side side = member.side();
        BackupHeader start = BackupHeader.newBuilder().setCluster(side.clusterId())
                .setSource(Identities.read(side)).setChain(1)
                .setRevision(member.put("a", "")).build();
        Job job = site.job();
        try (Upkeep upkeep = new Upkeep(job);
                Recorder first = new Recorder(job, side, upkeep,
                        new Segment.Link(start, ByteString.EMPTY));
                Observer observer = new Observer(job, side, start)) {
            first.follow();
            first.observe(observer::observe);
            long later = member.put("b", "");
            site.await("the later write", () -> first.tip().getRevision() == later);
            assertThat(first.store()).isEqualTo(Recorder.State.STORED);
        }

        assertThat(backUp().getChain()).as("%s", site).isOne();
    }

    @Test
    void eachTransactionStaysOneRevision() throws IOException {
        backUp();
        SourceState first = source.txn(List.of(), List.of("a1", "a2", "b"), 0);
        SourceState second = source.txn(List.of("a"), List.of("b", "c"), 0);
        backUp();
        assertThat(storedRevisions()).extracting(BackupRevision::getEventsCount).containsExactly(3,
                4);
        assertThat(List.of(site.at(2), site.at(3))).containsExactly(first, second);
    }

    private List<BackupRevision> storedRevisions() throws IOException {
        List<BackupRevision> revisions = new ArrayList<>();
        for (FileName name : site.names()) {
            if (name.kind() == FileName.Kind.SEGMENT) {
                revisions.addAll(site.files.segment(name).content().getRevisionsList());
            }
        }
        return revisions;
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "snapshot", "manifest"})
    void fileThatDoesNotReadBackIsAFailureAndDoesNotPileUp(String kind) throws IOException {
        site.inject(call -> {
            if (call.hasCreated(kind)) {
                site.damage(call.name());
            }
        });
        RunningBackup command = site.start(member);
        site.await("three failures", () -> command.status().failureCount() >= 3);
        assertThat(command.status().restorable().getTimeMillis()).isZero();
        site.inject(Fault.NONE);
        assertThat(site.settle(member).getChain()).isOne();
        assertThat(site.names()).filteredOn(name -> name.kind() != FileName.Kind.SEGMENT)
                .hasSize(2);
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void slowSnapshotRunsAloneWhileTheSegmentsContinue() throws IOException {
        backUp();
        site.schedule(Duration.ofMillis(1), BackupSite.NEVER);
        try (Hold upload = new Hold(call -> call.willCreate("snapshot"))) {
            site.inject(upload);
            site.start(member);
            upload.awaitCall();
            for (int hour = 0; hour < 3; hour++) {
                site.clock.step(Duration.ofHours(1));
                source.put("a");
                site.settle(member);
            }
            assertThat(upload.callCount()).isOne();
            assertThat(site.latest()).isEqualTo(source.state());
        }
        site.await("the slow snapshot", () -> site.linesWith("saved a snapshot") > 1);
    }

    @Test
    void retentionDeletesTheOldChainsOfItsHistoryOnly() throws IOException {
        try (OneMember other = OneMember.jangada(folder)) {
            site.start(other);
            site.settle(other);
            site.stopAll();
        }
        List<FileName> others = site.names();
        backUp();
        Path note = Files.writeString(site.dest.resolve(FileName.folder(2)).resolve("note"),
                "mine");
        source.put("a");
        member.compact(source.put("a").revision());
        site.schedule(BackupSite.LAG, BackupSite.LAG);
        site.start(member);
        site.await("the end of chain 2", () -> assertDoesNotThrow(site::names).stream()
                .noneMatch(name -> name.chain() == 2));
        assertThat(site.names()).containsAll(others);
        assertThat(note).exists();
        assertThat(site.restore(new Moment.Latest(), 3).state()).isEqualTo(source.state());
    }

    @Test
    void eachRevisionHasItsTime() throws IOException {
        site.start(member);
        site.settle(member);
        SourceState before = source.put("a");
        BackupHeader between = site.settle(member);
        SourceState after = source.put("a");
        site.settle(member);
        long arrivalMillis = storedRevisions().getLast().getTimeMillis();
        assertThat(site.restore(timeOf(between), 0).state()).isEqualTo(before);
        assertThat(site.restore(new Moment.AtTime(arrivalMillis, false), 0).state())
                .isEqualTo(after);
    }
}
