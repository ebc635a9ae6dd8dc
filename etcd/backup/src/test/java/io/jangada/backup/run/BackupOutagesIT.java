// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.restore.Moment;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.Tail;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The source, the destination, the clock or the command fails. */
class BackupOutagesIT extends BackupScenario {
    @Test
    void filesRemovedUnderARunningCommandBringANewSnapshot() throws IOException {
        RunningBackup command = site.start(member);
        site.settle(member);
        source.put("a");
        BackupHeader removed = site.settle(member);
        try (Hold upload = new Hold(call -> call.willCreate("snapshot"))) {
            site.inject(upload);
            site.files.destination().delete(FileName.of(removed, FileName.Kind.SEGMENT).toString());
            upload.awaitCall();
            assertThat(command.status().restorable().getTimeMillis()).isZero();
        }
        site.settle(member);
        assertThat(site.linesWith("has lost files")).isOne();
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void timeDuringWhichTheCommandWasDownIsRefusedWithTheChoices() {
        source.put("a");
        backUp();
        source.put("b");
        Moment down = new Moment.AtTime(site.clock.millis() + 1, false);
        site.clock.step(Duration.ofMillis(2));
        backUp();
        assertThatThrownBy(() -> site.restore(down, 0))
                .hasMessageContainingAll("was not receiving changes from 2030-", "--at 2 ");
    }

    @Test
    void sourceThatDiesHasItsLastReceivedRevisionsStored() throws IOException {
        site.start(member);
        site.settle(member);
        try (Hold round = new Hold(call -> call.willCreate("segment"))) {
            site.inject(round);
            round.awaitCall();
            putAndAwaitArrival();
            member.stop();
        }
        site.awaitLine("trying again: no member of the source responds");
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void revisionWithATimeInTheFutureDoesNotStopTheTime() throws IOException {
        site.start(member);
        site.settle(member);
        try (Hold round = new Hold(call -> call.willCreate("segment"))) {
            site.inject(round);
            round.awaitCall();
            site.clock.step(Duration.ofDays(1));
            putAndAwaitArrival();
            site.clock.step(Duration.ofDays(-1));
        }
        assertThat(site.restore(timeOf(site.settle(member)), 2).state()).isEqualTo(source.state());
    }

    private void putAndAwaitArrival() {
        long before = site.clock.arrivalCount();
        source.put("a");
        site.await("the event", () -> site.clock.arrivalCount() > before);
    }

    @Test
    void snapshotWithATimeInTheFutureDoesNotStopTheSchedule() {
        site.schedule(BackupSite.LAG, BackupSite.NEVER);
        try (Hold round = new Hold(call -> call.willCreate("2.segment"))) {
            try (Hold beforeDownload = new Hold(call -> call.method().equals("deleteUnfinished"))) {
                site.inject(round);
                site.start(List.of(member.endpoint()), beforeDownload);
                round.awaitCall();
                site.clock.step(Duration.ofDays(1));
            }
            site.awaitLine("saved a snapshot");
            site.clock.step(Duration.ofDays(-1));
        }
        site.await("the next snapshot", () -> site.linesWith("saved a snapshot") > 1);
    }

    @Test
    void commandJoinsTheChainThatASecondOneHasBegunAfterACompaction() throws IOException {
        RunningBackup first = site.start(member);
        site.settle(member);
        try (Hold round = new Hold(call -> call.willCreate(FileName.folder(1)))) {
            site.inject(round);
            round.awaitCall();
            putAndAwaitArrival();
            member.compact(source.state().revision());
            RunningBackup second = site.start(member);
            assertThat(site.settle(member).getChain()).isEqualTo(2);
            second.close();
            source.put("b");
        }
        site.await("the first command in chain 2",
                () -> first.status().restorable().getChain() == 2);
        site.settle(member);
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void commandThatWakesUpBehindTheRetentionOfAnotherNoticesIt() throws IOException {
        backUp();
        Segment.Link asleep = site.files.chain(1, 0).last().orElseThrow();
        site.schedule(BackupSite.LAG, BackupSite.LAG);
        site.start(member);
        site.await("a free name for the next segment",
                () -> assertDoesNotThrow(site::names).getFirst().number() > asleep.next().number());
        site.stopAll();
        Connection connection = new Connection(site.job(), member.side(), Tail.of(asleep.header()));
        try (Upkeep upkeep = new Upkeep(site.job())) {
            upkeep.maybeRun(asleep, () -> Optional.of(Map.of()), connection);
            site.await("the check", connection::isOvertaken);
        }
    }

    /* etcd 3.4 sends a late watch the revision of a compaction without its deletions. */
    @Test
    void compactionAtTheStartOfTheWatchLosesNoDeletion() throws IOException {
        try (OneMember etcd = OneMember.etcd(folder)) {
            ModelledSource model = new ModelledSource(etcd);
            model.put("deleted");
            site.start(etcd);
            site.settle(etcd);
            site.stopAll();
            SourceState last = model.txn(List.of("deleted"), List.of("new"), 0);
            site.onLine("continuing chain 1", () -> etcd.compact(last.revision()));
            site.start(etcd);
            site.awaitLine("continuing chain 1");
            site.settle(etcd);
            site.stopAll();
            assertThat(site.latest()).isEqualTo(last);
        }
    }

    /* Such a release also hides them from a watch that falls behind later. */
    @Test
    void compactionOfTheRoundsRevisionsIsAGapInAnOldEtcd() throws IOException {
        use(true);
        assumeTrue(Changes.mayHideDeletions(member.side()));
        source.put("a");
        backUp();
        try (SteppedRecorder command = new SteppedRecorder(site, member, BackupSite.NEVER)) {
            long whole = source.put("b").revision();
            command.round();
            member.compact(whole);
            command.round();
            long doubtful = source.put("c").revision();
            site.await("the event", () -> command.recorder.tip().getRevision() == doubtful);
            member.compact(doubtful);

            assertThatThrownBy(command::round)
                    .hasMessageContaining("may have hidden its deletions");

            command.recorder.unfollow();
            command.recorder.store();
            assertThat(site.latest().revision()).isEqualTo(whole);
        }
    }
}
