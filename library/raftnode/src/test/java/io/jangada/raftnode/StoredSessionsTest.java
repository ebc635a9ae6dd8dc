// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions around a state machine with its own storage, without a host. */
class StoredSessionsTest {
    private static final SessionLimits TIGHT = new SessionLimits(4, 600, Duration.ofMillis(40));

    private final MemoryDisk disk = new MemoryDisk();
    private DiskJournal journal = new DiskJournal(disk);
    private SessionStateMachine<Integer> machine = SessionStateMachineTest.machine(journal, TIGHT);

    /** The table in memory is the oracle. Sessions expire, and reach both limits. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void crashesAndBatchesChangeNoAnswer(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        List<Command> log = randomLog(random);
        Journal oracle = new Journal();
        List<SessionAnswer<Integer>> expected = SessionStateMachineTest.machine(oracle, TIGHT)
                .apply(log);
        DiskJournal undisturbed = new DiskJournal(new MemoryDisk());
        SessionStateMachineTest.machine(undisturbed, TIGHT).apply(log);

        while (journal.at.index() < log.size()) {
            int from = (int) journal.at.index();
            int to = Math.min(log.size(), from + random.nextInt(1, 9));
            assertThat(machine.apply(log.subList(from, to))).isEqualTo(expected.subList(from, to));
            if (random.nextBoolean()) {
                journal.flush();
            }
            if (random.nextInt(3) == 0) {
                restart();
            }
        }

        assertThat(journal.lines).hasSizeGreaterThan(50).isEqualTo(oracle.lines());
        assertThat(journal.rows).hasSizeLessThanOrEqualTo(10).isEqualTo(undisturbed.rows);
    }

    private static List<Command> randomLog(SplittableRandom random) {
        List<Command> log = new ArrayList<>();
        List<Long> opened = new ArrayList<>(List.of(0L));
        for (long index = 1; index <= 600; index++) {
            long session = opened.get(Math.max(0, opened.size() - random.nextInt(1, 6)));
            long millis = index / 30 * 30 - random.nextInt(20);
            log.add(command(index, switch (random.nextInt(20)) {
                case 0, 1 -> {
                    opened.add(index);
                    yield new SessionCommand.Open(millis);
                }
                case 2 -> new SessionCommand.Close(session);
                case 3, 4 -> new SessionCommand.Renew(session, millis);
                case 5 -> new SessionCommand.Plain(Bytes.utf8("plain"));
                default -> new SessionCommand.Call(session, random.nextInt(1, 6),
                        random.nextInt(1, 4), millis, Bytes.utf8("call " + index));
            }));
        }
        return log;
    }

    @Test
    void aCommandThatFailsCommitsNothingOfItsBatch() {
        assertThatThrownBy(
                () -> machine.apply(List.of(open(1), call(2, 1, "a"), call(3, 2, "fail"))))
                .hasRootCauseMessage("as asked");

        assertThat(journal.at).isEqualTo(AppliedState.NONE);
        assertThat(journal.lines).isEmpty();
        assertThat(journal.rows).isEmpty();
    }

    @Test
    void aCallChangesFourRowsHoweverManySessionsThereAre() {
        List<Integer> changed = new ArrayList<>();
        machine = SessionStateMachineTest.machine(new DiskJournal(disk) {
            @Override
            public void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows) {
                changed.add(putRows.size() + deletedRows.size());
            }
        }, SessionLimits.DEFAULT);
        for (long index = 1; index <= 100; index++) {
            machine.apply(List.of(open(index)));
        }
        machine.apply(List.of(call(101, 1, "a")));
        machine.apply(List.of(call(102, 2, "b")));

        assertThat(changed.getLast()).isEqualTo(4);
    }

    @Test
    void theStoredFormStays() {
        machine.apply(List.of(open(1), call(2, 3, "a")));

        assertThat(journal.rows).isEqualTo(Map.of(numbers(0), numbers(1, 9, 2), numbers(1),
                numbers(3, 9, 2), numbers(1, 3), Bytes.utf8("1"), numbers(-1),
                numbers(1, Long.MIN_VALUE / 2, 0), numbers(-1, 1),
                Bytes.wrap(ByteBuffer.allocate(25).putInt(TIGHT.countMax())
                        .putLong(TIGHT.bytesMax()).putLong(TIGHT.idleMax().toMillis()).array())));
    }

    @Test
    void rowsThatAreNoTableAreRefused() {
        Bytes head = numbers(1, 0, 0);
        assertRefused(Map.of(numbers(0), numbers(3)),
                "version 3, but this release reads versions up to 2");
        assertRefused(Map.of(numbers(0), numbers(2, 0, 0)), "the stored timers are incomplete");
        assertRefused(Map.of(numbers(1), head), "is missing its header record");
        assertRefused(Map.of(numbers(0), head, numbers(5, 1), head), "the record of session 5");
        assertRefused(Map.of(numbers(0), head, Bytes.utf8("own"), head), "a key of 3 bytes");
        assertRefused(Map.of(numbers(0), head, numbers(5), numbers(1)), "a value of 8 bytes");
    }

    @Test
    void aStagedMachineAlsoWorksWithoutSessions() {
        assertThat(journal.apply(
                List.of(new Command(1, 2, Bytes.utf8("a")), new Command(1, 4, Bytes.utf8("b")))))
                .containsExactly(1, 2);
        assertThat(journal.at.index()).isEqualTo(4);
    }

    private void assertRefused(Map<Bytes, Bytes> rows, String words) {
        journal.rows.clear();
        journal.rows.putAll(rows);
        assertThatThrownBy(() -> machine.apply(List.of(open(9)))).hasMessageContaining(words);
    }

    private void restart() throws IOException {
        journal = new DiskJournal(disk);
        machine = SessionStateMachineTest.machine(journal, TIGHT);
        machine.recover();
    }

    private static Command open(long index) {
        return command(index, new SessionCommand.Open(9));
    }

    private static Command call(long index, long number, String line) {
        return command(index, new SessionCommand.Call(1, number, number, 9, Bytes.utf8(line)));
    }

    private static Command command(long index, SessionCommand command) {
        return new Command(1, index, command.encode());
    }

    private static Bytes numbers(long... numbers) {
        ByteBuffer encoded = ByteBuffer.allocate(numbers.length * Long.BYTES);
        encoded.asLongBuffer().put(numbers);
        return Bytes.copyOf(encoded);
    }
}
