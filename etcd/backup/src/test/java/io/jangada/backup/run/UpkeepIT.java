// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSegment;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.DirectoryDestination;
import io.jangada.backup.run.FaultyDestination.Call;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Tail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/** Drives an {@link Upkeep} round by round, in virtual time. The cluster is idle, and a snapshot is due every six hours. */
class UpkeepIT extends BackupScenario {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private Segment.Link last = new Segment.Link(
            BackupHeader.newBuilder().setChain(1).setRevision(1).build(), ByteString.EMPTY);

    @Test
    void sixIdleHoursTakeOneSnapshotAndFewRequests() throws IOException {
        try (Command command = new Command(7 * 24, 0, Fault.NONE)) {
            command.write(30, Duration.ofHours(6).plusMinutes(1));
            calls.clear();
            command.write(183, Duration.ofMinutes(2));
        }
        assertThat(count("create", "snapshot")).isOne();
        // A bucket deletes in batches, but needs about 8 more requests for them and for the pages of listings.
        int probeCount = 4 * 12; // Four between two checks.
        assertThat(calls.size() - count("delete", "")).isLessThan(105 + probeCount);
        assertThat(site.verify()).isEmpty();
    }

    @Test
    void refusedDeletionIsRetriedWithGrowingPausesAndNoDownload() throws IOException {
        try (Command command = new Command(6, 0, Fault.NO_DELETIONS)) {
            command.write(24, HOUR);
            calls.clear();
            for (int round = 0; round < 4 * Backoff.PAUSE_ROUNDS_MAX; round++) {
                command.round(Optional.of(Map.of()));
            }
        }
        assertThat(calls).extracting(Call::method).containsOnly("delete").hasSizeBetween(7, 10);
        // A batch may also fail in part.
        site.files.destination().delete(new FileName(1, 3, Kind.SEGMENT).toString());
        assertThat(site.verify()).isEmpty();
    }

    @Test
    void deletesOnlyAsTheWriterAndAfterASegmentHasTheNewStart() throws IOException {
        backUpADay();
        try (Command command = new Command(6, 0, Fault.NONE)) {
            command.write(1, Duration.ZERO);
            command.round(Optional.of(Map.of()));
            command.append(Duration.ZERO);
            command.round(Optional.empty());
            assertThat(count("delete", "")).isZero();
            command.write(2, Duration.ZERO);
            assertThat(command.job.status().oldestMillis())
                    .isEqualTo(site.files.chain(1, 0).spans().getFirst().start().getTimeMillis());
        }
        assertThat(count("delete", "")).isPositive();
    }

    @Test
    void commandThatStandsByReportsTheRecordedPeriodAndKeepsIt() throws IOException {
        backUpADay();
        try (Command command = new Command(6, 0, Fault.NONE)) {
            command.round(Optional.empty());
            assertThat(Duration.ofMillis(command.job.status().keepMillis())).hasHours(100);
            command.job.history().stoodBy();
            command.round(Optional.empty());
            assertThat(site.linesWith("does not shorten")).isOne();
            command.write(8, HOUR);
        }
        assertThat(site.linesWith("changing the retention")).isZero();
        assertThat(count("delete", "")).isZero();
    }

    @Test
    void fullDestinationIsPrunedWithOneDownload() throws IOException {
        backUpADay();
        try (Command command = new Command(6, 0, Fault.FULL)) {
            command.failToWrite(3);
            assertThat(calls).isEmpty();
            command.failToWrite(100);
            assertThat(count("delete", "snapshot")).isPositive();
            assertThat(count("read", "snapshot")).isOne();
            assertThat(count("folders", "")).isLessThan(10);
            command.append(Duration.ZERO);
        }
        assertThat(site.verify()).isEmpty();
    }

    @Test
    void commandThatCannotWriteLeavesThePruningToOneThatCan() throws IOException {
        backUpADay();
        last = site.files.segment(new FileName(1, 23, Kind.SEGMENT)).link();
        try (Command command = new Command(6, 0, Fault.FULL)) {
            command.failToWrite(10);
        }
        assertThat(count("delete", "")).isZero();
    }

    @Test
    void lossIsReportedUntilTheFileIsBackOrTheOperatorAcceptsIt() throws IOException {
        backUpADay();
        Path file = site.dest.resolve(new FileName(1, 1, Kind.MANIFEST).toString());
        Path moved = Files.move(file, folder.resolve("moved"));
        assertThat(incompleteChainsAfterRestart(0)).isOne();
        Files.move(moved, file);
        assertThat(incompleteChainsAfterRestart(0)).isZero();
        Files.delete(file);
        String advice = site.verify().getFirst();
        assertThat(incompleteChainsAfterRestart(
                Instant.parse(advice.substring(advice.lastIndexOf(' ') + 1)).toEpochMilli()))
                .isZero();
        assertThat(incompleteChainsAfterRestart(0)).isZero();
        assertThat(site.verify()).isEmpty();
    }

    private long incompleteChainsAfterRestart(long acceptedLossMillis) throws IOException {
        try (Command command = new Command(100, acceptedLossMillis, Fault.NONE)) {
            command.write(2, Duration.ZERO);
            return command.job.status().incompleteChainCount();
        }
    }

    private void backUpADay() throws IOException {
        try (Command command = new Command(100, 0, Fault.NONE)) {
            command.write(24, HOUR);
        }
        calls.clear();
    }

    private long count(String method, String kind) {
        return calls.stream()
                .filter(call -> call.method().equals(method) && call.name().contains(kind)).count();
    }

    /** Only the upkeep's calls are counted, and meet the fault. */
    private final class Command implements AutoCloseable {
        private final Job job;
        private final Upkeep upkeep;
        private final Connection connection = new Connection(site.job(), member.side(),
                Tail.unknownAt(member.side().revision()));

        Command(long keepHours, long acceptedLossMillis, Fault fault) {
            Destination counted = new FaultyDestination(new DirectoryDestination(site.dest),
                    call -> {
                        if (!call.isDone()) {
                            calls.add(call);
                        }
                        fault.at(call);
                    }, new ReentrantLock());
            job = new Job(new ChainFiles(counted, new Progress(site::note)),
                    new BackupSettings(Duration.ofSeconds(10), Duration.ofHours(6),
                            Optional.of(Duration.ofHours(keepHours)), acceptedLossMillis, folder,
                            site.clock),
                    new BackupStatus());
            upkeep = new Upkeep(job);
        }

        void write(int segmentCount, Duration pause) throws IOException {
            for (int i = 0; i < segmentCount; i++) {
                append(pause);
                round(Optional.of(Map.of()));
            }
        }

        void append(Duration pause) throws IOException {
            site.clock.step(pause);
            BackupHeader.Builder next = last.header().toBuilder().setNumber(last.next().number())
                    .setPrevious(last.sha256())
                    .setTimeMillis(site.clock.millis())
                    .setRecordedMillis(last.header().getRecordedMillis() + pause.toMillis());
            job.history().stamp(next);
            Segment segment = Segment.of(BackupSegment.newBuilder().setHeader(next).build());
            assertThat(site.files.append(segment)).isTrue();
            last = segment.link();
        }

        void failToWrite(int roundCount) {
            for (int i = 0; i < roundCount; i++) {
                upkeep.writeFailed();
                round(Optional.empty());
            }
        }

        void round(Optional<Map<Long, Long>> leases) {
            upkeep.maybeRun(last, () -> leases, connection);
            upkeep.awaitJob();
        }

        @Override
        public void close() {
            upkeep.close();
        }
    }
}
