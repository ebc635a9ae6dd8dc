// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ten busy groups share a log with one that cannot release its entries. */
@Tag("slow")
class LogSpaceTest {
    private static final long SEGMENT_BYTES = 1 << 16;
    private static final long LIMIT_BYTES = 16 * SEGMENT_BYTES;
    private static final int BUSY_COUNT = 10;
    private static final long ODD = 100;
    private static final Path LOG = Path.of("/member/wal");
    private static final String LINE = "o".repeat(2_000);

    private final Hosts hosts = new Hosts(0);
    private int snapshotCount;

    LogSpaceTest() throws IOException {}

    /** Has no state, so its snapshots are small. */
    private final class Busy implements MemoryState<Integer> {
        @Override
        public Integer apply(Bytes command) {
            return 0;
        }

        @Override
        public Bytes save() {
            snapshotCount++;
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void groupThatIsStoppedOrLacksAMajorityAddsFourTimesItsEntries(boolean isStopped)
            throws IOException {
        begin(DamagedLog.REJOIN, 1, 2);
        hosts.crash(2);
        for (int i = 0; i < 20; i++) {
            var _ = hosts.node(1, ODD).propose(Journal.line(LINE));
        }
        hosts.pause();
        if (isStopped) {
            hosts.stop(1, ODD);
        }

        assertThat(peakBytesUnderLoad()).isLessThanOrEqualTo(bound(22));
        assertThat(hosts.node(1, ODD).running().host().writer().stored(ODD).bytes())
                .isGreaterThan(20L * LINE.length());
    }

    @Test
    void groupsMakeAboutOneSnapshotWhileTheyWriteTheLimit() throws IOException {
        begin(DamagedLog.REJOIN, 1);

        assertThat(peakBytesUnderLoad()).isLessThanOrEqualTo(bound(0));
        assertThat(snapshotCount).isBetween(3 * BUSY_COUNT, 6 * BUSY_COUNT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void runningGroupReplacesEntriesOnABadSector(boolean isCommitted) throws IOException {
        begin(DamagedLog.REJOIN, 1, 2);
        if (!isCommitted) {
            hosts.crash(2);
        }
        var _ = hosts.node(1, ODD).propose(Journal.line("b".repeat(2_000)));
        hosts.pause();
        long last = hosts.node(1, ODD).status().last().index();
        breakSectorWith("b");

        assertThat(peakBytesUnderLoad()).isLessThanOrEqualTo(bound(3));
        assertThat(hosts.host(1).status().failed()).isZero();
        hosts.crash(1);
        hosts.open(1);
        hosts.start(1, config(ODD, 1, 2));
        assertThat(hosts.node(1, ODD).status().last().index()).isEqualTo(last);
    }

    @Test
    void stoppedGroupWithABadSectorIsReportedAndTheAdviceKeepsAllWrites() throws IOException {
        begin(DamagedLog.REJOIN, 1, 2, 3);
        hosts.stop(1, ODD);
        breakSectorWith("o");

        assertThat(peakBytesUnderLoad()).isGreaterThan(bound(2));
        assertThat(problems()).containsExactly(GroupProblem.STOPPED, GroupProblem.LOG_UNREADABLE);
        assertThat(hosts.host(1).groups()).extracting(HostedGroup::group).contains(ODD);

        hosts.lead(2, ODD);
        hosts.write(2, ODD, "without 1");
        hosts.host(1).discard(ODD);
        hosts.start(1, GroupConfig.builder(ODD, GroupStart.JOIN, config(ODD, 1, 2, 3).members())
                .limits(Cluster.LIMITS).build());
        hosts.awaitLines(1, ODD, LINE, LINE, "without 1");
        assertThat(problems()).doesNotContain(GroupProblem.LOG_UNREADABLE);
        assertThat(closedBytes()).isLessThanOrEqualTo(bound(2));
    }

    @Test
    void onlyVoterHasAllWritesOnceReadsWorkAgain() throws IOException {
        begin(DamagedLog.REJOIN, 1);
        hosts.stop(1, ODD);
        hosts.cluster.disk(1).failReads(Integer.MAX_VALUE);
        assertThat(peakBytesUnderLoad()).isGreaterThan(bound(2));

        hosts.cluster.disk(1).failReads(0);
        for (int i = 0; i < 100; i++) {
            hosts.cluster.succeed(
                    hosts.host(1).node(1).orElseThrow().propose(Bytes.wrap(new byte[2_000])));
        }

        assertThat(closedBytes()).isLessThanOrEqualTo(bound(2));
        assertThat(problems()).containsExactly(GroupProblem.STOPPED);
        hosts.start(1, config(ODD, 1));
        hosts.awaitLines(1, ODD, LINE, LINE);
    }

    @Test
    void onlyVoterKeepsItsDamagedLogForARepair() throws IOException {
        begin(DamagedLog.REJOIN, 1);
        hosts.stop(1, ODD);
        long offset = offsetOf("o");
        hosts.cluster.disk(1).flipBit(segments().get(0), offset, 0);

        assertThat(peakBytesUnderLoad()).isGreaterThan(bound(2));
        assertThatThrownBy(() -> hosts.start(1, config(ODD, 1))).hasMessageContaining("is corrupt");

        hosts.cluster.disk(1).flipBit(segments().get(0), offset, 0);
        hosts.start(1, config(ODD, 1));
        hosts.awaitLines(1, ODD, LINE, LINE);
    }

    @Test
    void hostThatRefusesDamagedLogsDropsNothing() throws IOException {
        begin(DamagedLog.REFUSE, 1);
        hosts.stop(1, ODD);
        breakSectorWith("o");

        assertThat(peakBytesUnderLoad()).isGreaterThan(bound(2));
        hosts.host(1).destroy(ODD);
        hosts.pause();
        assertThat(closedBytes()).isLessThanOrEqualTo(bound(0));
    }

    private List<String> problems() {
        return hosts.node(1, ODD).details().problems().stream().map(GroupProblem::kind).toList();
    }

    private void begin(DamagedLog ifDamaged, long... members) throws IOException {
        hosts.cluster.hostOptions = host -> host.logDiskBytesMax(LIMIT_BYTES).damagedLog(ifDamaged);
        for (long id : members) {
            hosts.open(id);
            hosts.start(id, config(ODD, members));
        }
        hosts.lead(1, ODD);
        hosts.write(1, ODD, LINE);
        hosts.write(1, ODD, LINE);
    }

    private static GroupConfig config(long group, long... members) {
        return GroupConfig
                .builder(group, GroupStart.NEW,
                        LongStream.of(members).mapToObj(Hosts::member).toList())
                .limits(Cluster.LIMITS).build();
    }

    private static long bound(int keptEntryCount) {
        return LIMIT_BYTES + 4 * SEGMENT_BYTES + 4L * keptEntryCount * LINE.length();
    }

    /** Writes about four times the limit. */
    private long peakBytesUnderLoad() throws IOException {
        List<RaftNode<Integer>> busy = new ArrayList<>();
        for (long group = 1; group <= BUSY_COUNT; group++) {
            busy.add(hosts.host(1).start(config(group, 1), new MemoryStateMachine<>(new Busy())));
        }
        hosts.pause();
        long peakBytes = 0;
        for (int round = 0; round < 200; round++) {
            busy.forEach(node -> hosts.cluster.succeed(node.propose(Bytes.wrap(new byte[2_000]))));
            peakBytes = Math.max(peakBytes, closedBytes());
        }
        return peakBytes;
    }

    private long closedBytes() throws IOException {
        long bytes = -SEGMENT_BYTES;
        for (Path segment : segments()) {
            try (DiskFile file = hosts.cluster.disk(1).open(segment)) {
                bytes += file.bytes();
            }
        }
        return bytes;
    }

    private List<Path> segments() throws IOException {
        return hosts.cluster.disk(1).list(LOG).stream().filter(name -> name.endsWith(".wal"))
                .sorted().map(LOG::resolve).toList();
    }

    private void breakSectorWith(String letter) throws IOException {
        hosts.cluster.disk(1).breakSector(segments().get(0), offsetOf(letter));
    }

    /** The middle of the first command that consists of {@code letter}. */
    private long offsetOf(String letter) throws IOException {
        return content(segments().get(0)).indexOf(letter.repeat(2_000)) + 1_000L;
    }

    private String content(Path path) throws IOException {
        try (DiskFile file = hosts.cluster.disk(1).open(path)) {
            byte[] all = new byte[(int) file.bytes()];
            file.read(ByteBuffer.wrap(all), 0);
            return new String(all, StandardCharsets.ISO_8859_1);
        }
    }
}
