// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupSegment;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.backup.run.Recorder.State;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Idle rounds, takeovers and outages of DEST, round by round on a stepped clock. */
class RecorderIT extends BackupScenario {
    private static final int ROUNDS_PER_HEARTBEAT = 24;

    private final List<SteppedRecorder> commands = new ArrayList<>();
    private SteppedRecorder writer;

    @BeforeEach
    void startWriter() throws IOException {
        backUp();
        writer = start();
        assertThat(writer.recorder.isWriter()).as("after a clean stop").isTrue();
        rounds(1, writer);
    }

    @AfterEach
    void closeCommands() {
        commands.forEach(SteppedRecorder::close);
    }

    @Test
    void idleDayCostsAtMost2000RequestsAndTheNextWriteHasItsTime() throws IOException {
        Round idle = writer.observe();
        for (long round = 0; round < Duration.ofDays(1).dividedBy(SteppedRecorder.ROUND); round++) {
            site.clock.step(SteppedRecorder.ROUND);
            long now = site.clock.millis();
            writer.recorder.addRound(_ -> new Round(idle.revision(), now, now, idle.seen(),
                    idle.observedHash(), idle.identity()));
            assertThat(writer.recorder.store()).isEqualTo(State.STORED);
            writer.recorder.keepUp();
            writer.upkeep.awaitJob();
            assertThat(now - writer.job.status().restorable().getTimeMillis())
                    .as("the age for JangadaBackupTooOld").isLessThan(120_000);
        }
        System.out.println("requests of an idle day: " + writer.requestCount());
        assertThat(writer.requestCount()).isLessThanOrEqualTo(2_000);
        assertThat(site.linesWith("saved a snapshot")).isGreaterThanOrEqualTo(4);

        rounds(3, writer);
        SourceState before = source.state();
        Moment justBefore = now();
        source.put("a");
        writer.round();
        assertThat(site.latest()).isEqualTo(source.state());
        assertThat(site.restore(justBefore, 0).state()).isEqualTo(before);
    }

    @Test
    void idleBackupReplacesLostFilesWithinThreeHeartbeats() throws IOException {
        keepUp(1);
        try (Stream<Path> files = Files.walk(site.dest)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }

        keepUp(3 * ROUNDS_PER_HEARTBEAT + 2);

        assertThat(site.linesWith("has lost files")).isOne();
        assertThat(site.latest()).isEqualTo(source.state());
    }

    /** Other runs would make each idle round a segment. */
    @Test
    void silentEndpointLeavesTheRunsAsTheyAre() throws IOException {
        String silent;
        try (var unused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            silent = "127.0.0.1:" + unused.getLocalPort();
        }
        Side side = member.side();
        try (EtcdClient client = side.client().of(List.of(member.endpoint(), silent))) {
            Side both = side.with(client);
            both.connect();
            Set<Long> before = both.runs();

            both.findRestartedMembers();

            assertThat(both.runs()).isEqualTo(before);
        }
    }

    private void keepUp(int roundCount) {
        for (int round = 0; round < roundCount; round++) {
            rounds(1, writer);
            writer.recorder.keepUp();
            writer.upkeep.awaitJob();
        }
    }

    @Test
    void eachKindOfChangeGetsOneSegment() {
        for (Runnable change : changes()) {
            long before = writer.recorder.last().header().getNumber();
            change.run();
            rounds(3, writer);
            assertThat(writer.recorder.last().header().getNumber()).isEqualTo(before + 1);
        }
    }

    private List<Runnable> changes() {
        return List.of(() -> source.put("a"), () -> source.grant(1, 4_000), () -> source.revoke(1),
                () -> source.addOrDeleteUser("ana"),
                () -> member.compact(source.state().revision()));
    }

    @Test
    void secondCommandLeavesTheChainToALiveWriterAndRarelyReadsDest() throws IOException {
        SteppedRecorder second = start();
        rounds(2 * ROUNDS_PER_HEARTBEAT + 6, second, writer);
        assertThat(second.requestCount()).isLessThanOrEqualTo(5);
        for (Runnable change : changes()) {
            change.run();
            rounds(4, second, writer);
        }
        for (Runnable change : changes()) {
            change.run();
            rounds(4, writer, second);
        }
        assertThat(second.recorder.isWriter()).isFalse();
        assertThat(site.linesWith("taking over")).isZero();
    }

    @Test
    void missedChangeBringsATakeoverThatKeepsCompactedRevisionsAndTheirTimes() throws IOException {
        SteppedRecorder second = start();
        source.grant(1, 4_000);
        rounds(2, writer, second);
        source.grant(2, 5_000); // Only the writer sees this lease.
        writer.round();
        source.revoke(2);
        SourceState missed = source.txn(List.of(), List.of("a"), 1);
        assertThat(second.round()).isEqualTo(State.WAITING);
        Moment between = now();
        source.put("a");
        assertThat(second.round()).isEqualTo(State.WAITING);
        member.compact(source.state().revision());

        assertThat(second.round()).isEqualTo(State.STORED);

        assertThat(site.restore(between, 0).state()).isEqualTo(missed);
        assertThat(site.latest()).isEqualTo(source.state());
        rounds(5, writer, second);
        assertThat(writer.recorder.isWriter()).isFalse();
    }

    @Test
    void newcomerKeepsThePeriodIfTheWriterDiesBeforeItsNextSegment() throws IOException {
        SteppedRecorder second = new SteppedRecorder(site, member, Duration.ofDays(1));
        commands.add(second);

        source.put("a");
        rounds(3, second);

        assertThat(second.recorder.isWriter()).isTrue();
        assertThat(
                Duration.ofMillis(second.recorder.last().header().getRetention().getKeepMillis()))
                .hasDays(7);
    }

    @Test
    void pausedWriterFindsTheEndAlthoughItsNextSegmentHasExpired() throws IOException {
        SteppedRecorder second = start();
        rounds(3 * ROUNDS_PER_HEARTBEAT, second);
        site.files.destination().delete(writer.recorder.last().next().toString());

        SourceState written = source.put("a");
        writer.inject(call -> {
            if (call.method().equals("files")) {
                throw new IOException("the listing fails");
            }
        });
        assertThat(writer.round()).isEqualTo(State.FAILED);
        writer.inject(Fault.NONE);
        rounds(5, writer);

        assertThat(site.files.chain(1, 0).last().orElseThrow().header().getRevision())
                .isEqualTo(written.revision());
    }

    @Test
    void pausedWriterWithoutASegmentStaysOutOfAPrunedChain() throws IOException {
        var unborn = writer.recorder.last().header().toBuilder().setNumber(0).build();
        site.files.destination().delete(new FileName(1, 1, FileName.Kind.SEGMENT).toString());
        site.clock.step(Duration.ofHours(1));

        assertThat(new StaleWriter(writer.job, unborn).obstacle(false))
                .contains(Appender.Outcome.TAKEN);
        assertThat(
                new StaleWriter(writer.job, unborn.toBuilder().setChain(2).build()).obstacle(false))
                .isEmpty();
    }

    @Test
    void pausedWriterDoesNotRecreateAnExpiredChain() throws IOException {
        source.put("a");
        member.compact(source.put("b").revision());
        site.clock.step(Duration.ofHours(1));
        assertThat(backUp().getChain()).isEqualTo(2);
        site.files.destination().deleteAll(
                site.files.chain(1, 0).files().keySet().stream().map(Object::toString).toList());

        assertThat(writer.round()).isEqualTo(State.LOST);
        assertThat(site.files.chains()).hasSize(1);
    }

    @Test
    void pausedWriterAddsNoHeartbeatOnceItsChainHasASuccessor() throws IOException {
        rounds(1, writer);
        source.put("a");
        member.compact(source.put("b").revision());
        site.clock.step(Duration.ofHours(1));
        assertThat(backUp().getChain()).isEqualTo(2);

        assertThat(new StaleWriter(writer.job, writer.recorder.last().header()).obstacle(true))
                .contains(Appender.Outcome.REPLACED);

        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void missedHeartbeatBringsATakeover() throws IOException {
        SteppedRecorder second = start();
        rounds(ROUNDS_PER_HEARTBEAT + 3, second);
        assertThat(second.recorder.last().header().getNumber())
                .isGreaterThan(writer.recorder.last().header().getNumber());
    }

    @Test
    void afterACleanStopTheNextChangeIsStoredAtOnce() throws IOException {
        SteppedRecorder second = start();
        rounds(2, second, writer);
        writer.recorder.markStop();
        writer.recorder.store();
        source.put("a");
        assertThat(second.round()).isEqualTo(State.STORED);
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void revisionsOfSeveralConnectionsWaitForDest() throws IOException {
        writer.inject(Fault.CUT_OFF);
        List<SourceState> states = new ArrayList<>();
        for (int connection = 0; connection < 3; connection++) {
            states.add(putAndCompact());
            assertThat(writer.reconnect()).isTrue();
        }
        assertStoredAfterTheOutage(states);
    }

    @Test
    void memberThatRestartsWhileDestFailsEndsItsChainAfterTheBuffer() throws IOException {
        writer.inject(Fault.CUT_OFF);
        SourceState before = putAndCompact();
        source.restart();

        assertThat(writer.reconnect()).isFalse();

        writer.inject(Fault.NONE);
        assertThat(writer.recorder.store()).isEqualTo(State.STORED);
        assertThat(site.at(before.revision())).isEqualTo(before);
    }

    @Test
    void secondCommandLeavesAChainWithTheEventsOfAClone() throws IOException {
        SteppedRecorder second = start();
        long revision = source.put("a").revision();
        writer.round();
        rewriteLastSegment(
                segment -> segment.getRevisionsBuilder(0).getEventsBuilder(0).getKvBuilder()
                        .setValue(ByteString.copyFromUtf8("clone")));

        assertThat(second.round()).isEqualTo(State.LOST);

        commands.removeLast().close();
        assertThat(
                site.linesWith("discarding the buffered revisions " + revision + " to " + revision))
                .isOne();
    }

    @Test
    void equalEventsAllowNoTakeoverWithoutASharedRun() throws IOException {
        SteppedRecorder second = start();
        source.put("a");
        writer.round();
        rewriteLastSegment(segment -> segment.getHeaderBuilder().clearRuns());

        assertThat(second.round()).isEqualTo(State.LOST);
    }

    @Test
    void secondCommandExitsOnAStoreWithoutConditionalWrites() throws IOException {
        SteppedRecorder second = start();
        second.hasConditionalWrites = false;
        source.put("a");
        writer.round();

        assertThatThrownBy(second::round).isInstanceOf(CommandFailure.class)
                .hasMessageContaining("has no conditional writes");
    }

    @Test
    void longerLagOfAKilledWriterDoesNotApply() throws IOException {
        rewriteLastSegment(
                segment -> segment.getHeaderBuilder().getWriterBuilder().setLagMillis(600_000));
        SteppedRecorder second = start();
        source.put("a");
        rounds(3, second);
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void stoppingCommandStoresWhatTheWriterLacks() throws IOException {
        SteppedRecorder second = start();
        source.put("a");
        assertThat(second.round()).isEqualTo(State.WAITING);
        second.recorder.stopWaiting();
        assertThat(second.recorder.store()).isEqualTo(State.STORED);
        assertThat(site.latest()).isEqualTo(source.state());
    }

    @Test
    void stopWithoutASourceFreesTheChain() throws IOException {
        writer.recorder.unfollow();
        writer.recorder.store();
        writer.recorder.markStopWithoutSource();
        writer.recorder.store();
        assertThat(start().recorder.isWriter()).isTrue();
        assertThat(site.verify()).isEmpty();
    }

    /* Makes the segment look like one of another writer. */
    private void rewriteLastSegment(Consumer<BackupSegment.Builder> edit) throws IOException {
        FileName name = FileName.of(writer.recorder.last().header(), FileName.Kind.SEGMENT);
        BackupSegment.Builder segment = site.files.segment(name).content().toBuilder();
        edit.accept(segment);
        site.files.destination().delete(name.toString());
        site.files.append(Segment.of(segment.build()));
    }

    private SourceState putAndCompact() {
        SourceState compacted = source.put("a");
        source.put("a");
        assertThat(writer.round()).isEqualTo(State.FAILED);
        member.compact(source.state().revision());
        return compacted;
    }

    private void assertStoredAfterTheOutage(List<SourceState> states) throws IOException {
        writer.inject(Fault.NONE);
        assertThat(writer.round()).isEqualTo(State.STORED);
        for (SourceState state : states) {
            assertThat(site.at(state.revision())).isEqualTo(state);
        }
    }

    private SteppedRecorder start() throws IOException {
        commands.add(new SteppedRecorder(site, member, Duration.ofDays(7)));
        return commands.getLast();
    }

    private void rounds(int count, SteppedRecorder... inOrder) {
        for (int round = 0; round < count; round++) {
            site.clock.step(SteppedRecorder.ROUND);
            List.of(inOrder).forEach(SteppedRecorder::round);
        }
    }

    private Moment now() {
        Moment now = new Moment.AtTime(site.clock.millis() + 1, false);
        site.clock.step(Duration.ofMillis(2));
        return now;
    }
}
