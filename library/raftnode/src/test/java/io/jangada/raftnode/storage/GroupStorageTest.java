// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.SlabPool;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.VirtualEventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The logs of 200 groups share the memory and the turns of one host. */
final class GroupStorageTest {
    private static final int GROUPS = 200;
    private static final long HOST_BYTES = 4 << 20;
    private static final Bytes COMMAND = Bytes.wrap(new byte[200_000]);
    private static final List<Entry> FIRST = List.of(new Entry(1, 1, EntryType.NORMAL, COMMAND));

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final EventLoop nodeLoop = loops.loop("node", thrown -> {
        throw new AssertionError(thrown);
    });
    private final FairScheduler turns = new FairScheduler(nodeLoop, loops.background(),
            _ -> false, 1);
    private final LogMemory memory = new LogMemory(HOST_BYTES);
    private final List<GroupStorage> logs = Stream
            .generate(() -> new GroupStorage(() -> Snapshot.EMPTY, new SlabPool(0), 64 << 20,
                    memory, turns.newFlow()))
            .limit(GROUPS).toList();
    /** The groups whose entry the apply loop has got, in order. */
    private final List<GroupStorage> applying = new ArrayList<>();
    private int readCount;

    @Test
    void appliedEntriesLeaveMemoryOnceAllLogsTogetherAreTooLarge() {
        long peakBytes = 0;
        for (GroupStorage log : logs) {
            commit(log);
            assertThat(log.firstIndexInMemory()).as("the state machine gets it first").isOne();
            log.applying(FIRST);
            log.applied(FIRST);
            assertThat(bytes()).isLessThanOrEqualTo(HOST_BYTES);
            peakBytes = Math.max(peakBytes, bytes());
        }

        assertThat(peakBytes).isGreaterThan(HOST_BYTES - COMMAND.size());
    }

    @Test
    void aBusyGroupGetsTheMemoryOfGroupsThatWriteLittle() {
        logs.forEach(log -> write(log, 1, 100));
        GroupStorage busy = logs.get(0);

        write(busy, 300, 10_000);

        assertThat(busy.firstIndexInMemory()).isOne();
        assertThat(busy.bytesMax()).isGreaterThan(HOST_BYTES * 9 / 10);
        assertThat(logs.getLast().bytesMax()).isEqualTo(LogMemory.GROUP_BYTES_MIN);
    }

    @Test
    void aGroupThatWasBusyGivesItsMemoryToOneThatIs() {
        write(logs.get(0), 1_000, 10_000);

        write(logs.getLast(), 1_000, 10_000);

        assertThat(logs.get(0).bytes()).isLessThan(HOST_BYTES / 8);
        assertThat(logs.getLast().bytes()).isGreaterThan(HOST_BYTES / 2);
    }

    private void write(GroupStorage log, int count, int commandBytes) {
        for (int i = 0; i < count; i++) {
            long index = log.lastIndex() + 1;
            List<Entry> added = List
                    .of(new Entry(1, index, EntryType.NORMAL, COMMAND.slice(0, commandBytes)));
            log.setHardState(new HardState(1, 0, index));
            log.append(added);
            log.applying(added);
            log.applied(added);
            assertThat(bytes()).isLessThanOrEqualTo(HOST_BYTES + HOST_BYTES / 16);
        }
    }

    @Test
    void committedEntriesLeaveMemoryWhileTheApplyLoopIsBehind() {
        turns.newFlow().addApplying(FairScheduler.APPLYING_BYTES_MAX);

        logs.forEach(GroupStorageTest::commit);

        assertThat(bytes()).isLessThanOrEqualTo(HOST_BYTES);
    }

    @Test
    void aStartKeepsTheSameLimit() {
        for (GroupStorage log : logs) {
            log.setHardState(new HardState(1, 0, 1));
            log.appendRecovered(FIRST);
        }

        assertThat(bytes()).isLessThanOrEqualTo(HOST_BYTES);
    }

    @Test
    void stoppedGroupsLeaveTheMemoryToTheOthers() {
        logs.forEach(log -> log.append(FIRST));
        assertThat(memory.isFull()).isTrue();

        logs.forEach(GroupStorage::release);

        assertThat(memory.isFull()).isFalse();
    }

    @Test
    void aPageIsReadOnlyIfTheApplyLoopHasRoomForIt() {
        for (GroupStorage log : logs) {
            commit(log);
            log.unloadTo(1);
            Runnable wake = () -> nodeLoop.execute(() -> maybeApply(log));
            log.flow().wakeWith(wake);
            log.pages().readWith(_ -> log.flow().read(() -> nodeLoop.execute(() -> {
                readCount++;
                log.pages().loaded(FIRST);
                wake.run();
            })));
            wake.run();
        }

        loops.runFor(Duration.ofMillis(1));

        assertThat(applying).hasSize((int) (FairScheduler.APPLYING_BYTES_MAX / COMMAND.size()) + 1);
        for (int i = 0; i < GROUPS; i++) {
            assertThat(readCount).isEqualTo(applying.size());
            applying.get(i).applied(FIRST);
            loops.runFor(Duration.ofMillis(1));
        }
        assertThat(applying).isEqualTo(logs);
    }

    /** Asks as the core does. */
    private void maybeApply(GroupStorage log) {
        if (!applying.contains(log) && log.mayApply() && log.maybeLoad(1)) {
            try {
                log.applying(log.entries(1, 2, Long.MAX_VALUE));
            } catch (CompactedException impossible) {
                throw new AssertionError(impossible);
            }
            applying.add(log);
        }
    }

    private static void commit(GroupStorage log) {
        log.setHardState(new HardState(1, 0, 1));
        log.append(FIRST);
    }

    private long bytes() {
        return logs.stream().mapToLong(GroupStorage::bytes).sum();
    }
}
