// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.SlotFile;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberFileTest {
    private static final Path FILE = Path.of("/member/wal/member");

    private final MemoryDisk disk = new MemoryDisk();
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final List<Throwable> failures = new ArrayList<>();
    private final EventLoop loop = loops.loop("wal", failures::add);

    private MemberFile open(long member) throws IOException {
        return new MemberFile(
                SlotFile.open(disk, FILE, MemberRecord.VERSION, MemberRecord.SLOT_BYTES),
                new WalIdentity(7, member), 11, loop, loop, failures::add);
    }

    @Test
    void updatesOnAFullDiskBecomeDurableOnceThereIsRoom() throws IOException {
        MemberFile identity = open(1);
        List<String> durable = new ArrayList<>();

        disk.faults((call, _) -> call == DiskCall.WRITE
                ? Optional.of(new DiskFault(DiskError.ENOSPC, DiskFault.Done.A_PART))
                : Optional.empty());
        identity.update(record -> record.addRun(12), () -> durable.add("first"));
        identity.update(record -> record.addRun(13), () -> durable.add("second"));
        loops.runFor(Duration.ofSeconds(10));
        assertThat(identity.isFull()).isTrue();
        assertThat(durable).isEmpty();

        disk.faults(DiskFaults.NONE);
        loops.runFor(Duration.ofSeconds(2));
        assertThat(identity.isFull()).isFalse();
        assertThat(durable).containsExactly("first", "second");
        assertThat(failures).isEmpty();
        assertThat(open(1).saved().run().number()).isEqualTo(4);
    }

    @Test
    void directoryIsProvisionalFromEachLossUntilItVotes() throws IOException {
        for (long lost = 1; lost <= 2; lost++) {
            open(1).addLostRun(new Run(9, lost), true, () -> {}, () -> {});
            loops.runFor(Duration.ofMillis(1));
            MemberFile restarted = open(1);
            assertThat(restarted.saved().isProvisional).isTrue();

            restarted.add(5);
            restarted.votesBesidePeer();
            loops.runFor(Duration.ofMillis(1));
            assertThat(open(1).saved().isProvisional).isFalse();
        }
    }

    /** The first releases wrote a group beside the lost run, and later ones 0. */
    @ParameterizedTest
    @CsvSource({"0, true", "0, false", "1, true", "1, false"})
    void recordOfAnEarlierReleaseIsProvisionalIfItHasALoss(long group, boolean hasLoss) {
        FieldWriter out = new FieldWriter().int64(7).int64(1).int64(1);
        out.list(List.of(11L), out::int64);
        out.map(Map.of(), _ -> {});
        out.map(hasLoss ? Map.of(1L, false) : Map.<Long, Boolean>of(),
                wasVoter -> out.int64(0).flag(wasVoter));
        out.list(List.of(new Run(9, 1)), run -> run.write(out.int64(group)));
        out.map(Map.of(), _ -> {});

        assertThat(new MemberRecord(out.toBytes()).isProvisional).isEqualTo(hasLoss);
    }

    @Test
    void theRecordOfAnotherMemberIsRefused() throws IOException {
        open(1);
        assertThatIOException().isThrownBy(() -> open(2))
                .withMessage(FILE + " belongs to cluster 7 member 1, not to cluster 7 member 2"
                        + ": check the data directory, the cluster ID and the member ID");
    }

    @Test
    void aRecordThatCannotNameAllLossesMeansAllGroups() throws IOException {
        MemberFile file = open(1);
        for (long group = 0; group <= MemberRecord.LOSSES_MAX; group++) {
            file.add(group);
        }
        loops.runFor(Duration.ofMillis(1));
        assertThat(file.saved().losses).doesNotContainKey((long) MemberRecord.LOSSES_MAX);
        assertThat(open(1).mayLackLosses()).isTrue();

        file.remove(0, () -> {});
        file.remove(1, () -> {});
        loops.runFor(Duration.ofMillis(1));
        MemberFile next = open(1);
        assertThat(next.mayLackLosses()).isFalse();
        assertThat(next.has(MemberRecord.LOSSES_MAX)).isTrue();
        assertThat(next.has(0)).isFalse();
    }

    @Test
    void fullRecordRemembersMixedLogsThatItHasNoRoomFor() throws IOException {
        long mixed = MemberRecord.LOSSES_MAX;
        MemberFile file = open(1);
        LongStream.range(0, mixed).forEach(file::add);
        file.update(record -> record.await(List.of(mixed), 5), () -> {});
        loops.runFor(Duration.ofMillis(1));

        MemberFile next = open(1);
        next.add(mixed); // As the host does for each group.
        LongStream.range(0, mixed).forEach(group -> next.remove(group, () -> {}));
        loops.runFor(Duration.ofMillis(1));

        assertThat(next.saved().awaited).isEqualTo(Map.of(mixed, MemberRecord.NO_VOLUME));
    }
}
