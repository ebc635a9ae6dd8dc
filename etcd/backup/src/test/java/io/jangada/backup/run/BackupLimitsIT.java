// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupObservation;
import io.jangada.api.internal.BackupSegment;
import io.jangada.api.internal.BackupSource;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Segment;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Continuity;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.Tail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Drives an {@link Appender} or an {@link Observer} round by round. */
class BackupLimitsIT extends BackupScenario {
    private static final Segment.Link START = new Segment.Link(
            BackupHeader.newBuilder().setChain(1).setRevision(1).build(), ByteString.EMPTY);

    @Test
    void largeRoundTakesSeveralSegmentsOfWholeRevisions() throws IOException {
        backUp();
        String tail = "x".repeat(10_000);
        for (int bytes = 0; bytes < 5 * Appender.SEGMENT_BYTES / 4; bytes += 3 * tail.length()) {
            source.txn(List.of(), List.of("a" + tail, "b" + tail, "c" + tail), 0);
        }
        backUp();
        for (long number : site.files.chain(1, 0).numbers(FileName.Kind.SEGMENT)) {
            BackupSegment segment = segment(number);
            assertThat(segment.getSerializedSize())
                    .isLessThan(Appender.SEGMENT_BYTES + 4 * tail.length());
            assertThat(segment.getRevisionsList())
                    .allMatch(revision -> revision.getEventsCount() == 3);
        }
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void waitingRoundsFillTheAppenderUntilTheyAreStored() {
        BackupObservation.Builder seen = BackupObservation.newBuilder();
        seen.getUsersBuilder().addUsersBuilder()
                .setName(ByteString.copyFrom(new byte[(int) Backlog.BYTES_MAX / 8]));
        Round half = new Round(1, 1, 0, Optional.of(seen.build()), 1,
                BackupSource.getDefaultInstance());
        try (Appender appender = new Appender(site.job(), START)) {
            Side side = member.side();
            appender.follow(side, Set::of, new Continuity(Tail.of(appender.tip())));
            appender.add(half, side);
            assertThat(appender.isFull()).isFalse();
            appender.add(half, side);
            assertThat(appender.isFull()).isTrue();
            assertThat(appender.flush()).isEqualTo(Appender.Outcome.STORED);
            assertThat(appender.isFull()).isFalse();
        }
    }

    @Test
    void revisionThatArrivesLateHasNoKnownTime() throws IOException {
        long sinceMillis = site.clock.millis();
        try (Appender appender = new Appender(site.job(), START)) {
            Side side = member.side();
            appender.follow(side, Set::of, new Continuity(Tail.of(appender.tip())));
            site.clock.step(Duration.ofSeconds(6));
            appender.add(Round.unobserved(source.put("a").revision(), sinceMillis,
                    BackupSource.getDefaultInstance()), side);
            assertThat(appender.flush()).isEqualTo(Appender.Outcome.STORED);
        }
        assertThat(segment(1).getRevisions(0).getEarliestMillis()).isEqualTo(sinceMillis);
    }

    private BackupSegment segment(long number) throws IOException {
        return site.files.segment(new FileName(1, number, FileName.Kind.SEGMENT)).content();
    }

    @Test
    void leasesThatWereGrantedAgainGetTheirNewTtlsInTurn() {
        int count = Observer.REREAD_LEASES_MAX + 3;
        LongStream.rangeClosed(1, count).forEach(id -> source.grant(id, 4_000));
        try (Observer observer = new Observer(site.job(), member.side(), START.header())) {
            assertThat(observe(observer).getGrantedLeasesMap()).hasSize(count);
            for (long id = 1; id <= count; id++) {
                source.revoke(id);
                source.grant(id, 5_000);
            }
            assertThat(observe(observer).getGrantedLeasesMap()).hasSize(Observer.REREAD_LEASES_MAX);
            assertThat(observe(observer).getGrantedLeasesMap().values()).containsExactly(5_000L,
                    5_000L, 5_000L);
        }
    }

    @Test
    void failedSnapshotForTheUsersOfEtcdIsNotRetriedInEachRound() throws IOException {
        Path tempDir = folder.resolve("missing");
        // A round waits for the users for a part of the lag.
        Job job = new Job(site.files,
                new BackupSettings(Duration.ofHours(1), BackupSite.NEVER, BackupSite.NEVER, tempDir,
                        site.clock),
                new BackupStatus());
        try (OneMember etcd = OneMember.etcd(folder);
                Observer observer = new Observer(job, etcd.side(), START.header())) {
            new ModelledSource(etcd).addOrDeleteUser("ana");
            for (int round = 0; round <= Observer.USERS_PAUSE_ROUNDS; round++) {
                assertThat(observe(observer).hasUsers()).isFalse();
            }
            assertThat(job.status().failureCount()).isOne();
            Files.createDirectory(tempDir);
            assertThat(observe(observer).getUsers().getUsersCount()).isOne();
        }
    }

    private static BackupObservation observe(Observer observer) {
        return observer.observe(START.header()).seen().orElseThrow();
    }
}
