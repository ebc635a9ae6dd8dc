// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static io.jangada.wal.WalFixture.CONFIG;
import static io.jangada.wal.WalFixture.DIRECTORY;
import static io.jangada.wal.WalFixture.IDENTITY;
import static io.jangada.wal.WalFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/** All that two groups do with a log, by chance, and what it has to hold then. Goes on from what is on the disk. */
class WalScript {
    private final MemoryDisk disk;
    /** What was forced last. */
    private LogModel forced = new LogModel();
    /** What the force in flight was to make durable. */
    private LogModel inFlight = new LogModel();

    WalScript(MemoryDisk disk) {
        this.disk = disk;
    }

    MemoryDisk disk() {
        return disk;
    }

    List<WalRecovery.Group> forced() {
        return forced.groups();
    }

    /** What is held once the present force is done. */
    List<WalRecovery.Group> inFlight() {
        return inFlight.groups();
    }

    /** Until the last round, or until the disk fails. */
    void run(long seed, int rounds) throws IOException {
        var random = new SplittableRandom(seed);
        try (Wal wal = Wal.open(disk, DIRECTORY, CONFIG, IDENTITY).wal()) {
            for (int round = 0; round < rounds; round++) {
                inFlight = forced.copy();
                step(wal, random, 1L + random.nextInt(2));
                if (random.nextInt(3) == 0) {
                    step(wal, random, 1L + random.nextInt(2));
                }
                force(wal);
                forced = inFlight;
                wal.purge();
            }
        }
    }

    void force(Wal wal) throws WalException {
        wal.force();
    }

    /** Goes on from {@code found}, which must be what was forced last, with or without what was in flight. */
    void checkRecovered(List<WalRecovery.Group> found, String when) {
        assertThat(found).as(when).isIn(forced.groups(), inFlight.groups());
        forced = new LogModel();
        for (WalRecovery.Group group : found) {
            forced.mark(group.group(), group.mark());
            forced.append(group.group(), group.hardState(), group.entries());
        }
        inFlight = forced.copy();
    }

    private void step(Wal wal, SplittableRandom random, long group) throws WalException {
        WalRecovery.Group before = inFlight.group(group);
        long term = before.hardState().term() + random.nextInt(2) + 1;
        long last = before.lastIndex();
        long committed = before.hardState().commit();
        if (random.nextInt(12) == 0) {
            reset(wal, group, random.nextLong(last + 1), term);
            return;
        }
        if (random.nextInt(4) == 0) {
            boolean replaces = random.nextInt(3) == 0;
            long index = replaces ? last + 5 : Math.max(committed, before.mark().index());
            mark(wal, group, new SnapshotMark(id(before, index, term),
                    ConfState.ofVoters(List.of(1L, 2L, index))));
            return;
        }
        long first = committed + 1 + random.nextLong(last - committed + 1);
        int count = random.nextInt(5);
        List<Entry> entries = entries(term, first, first + count - 1, random.nextInt(600));
        long lastThen = entries.isEmpty() ? last : first + count - 1;
        long commit = committed + random.nextLong(lastThen - committed + 1);
        HardState state = random.nextInt(5) == 0
                ? HardState.EMPTY
                : new HardState(term, 1 + random.nextInt(3), commit);
        wal.append(group, state, entries);
        inFlight.append(group, state, entries);
    }

    private void reset(Wal wal, long group, long index, long term) throws WalException {
        wal.reset(group);
        inFlight.reset(group);
        SnapshotMark mark = new SnapshotMark(new EntryId(term, index),
                ConfState.ofVoters(List.of(1L, 2L, 3L)));
        wal.mark(group, mark);
        inFlight.mark(group, mark);
        HardState state = new HardState(term, 0, index);
        wal.append(group, state, List.of());
        inFlight.append(group, state, List.of());
    }

    private static EntryId id(WalRecovery.Group group, long index, long term) {
        for (Entry entry : group.entries()) {
            if (entry.index() == index) {
                return entry.id();
            }
        }
        return index == group.mark().index() ? group.mark().id() : new EntryId(term, index);
    }

    private void mark(Wal wal, long group, SnapshotMark mark) throws WalException {
        wal.mark(group, mark);
        inFlight.mark(group, mark);
        HardState before = inFlight.group(group).hardState();
        HardState state = new HardState(Math.max(1, before.term()), before.vote(),
                Math.max(before.commit(), mark.index()));
        wal.append(group, state, List.of());
        inFlight.append(group, state, List.of());
    }
}
