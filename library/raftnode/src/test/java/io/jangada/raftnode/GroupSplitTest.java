// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.raft.model.Message;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Group 2 begins with a state that group 1 gives it. In virtual time. */
class GroupSplitTest {
    private static final GroupConfig CHILD = config(2, NEW, 1, 2, 3);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void childBeginsOnEachMemberWithoutATransfer(boolean isPersistent) throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        List<Message> sent = new ArrayList<>();
        hosts.cluster.overhears = sent::add;
        split(hosts, 1, 2, 3);

        for (long id = 1; id <= 3; id++) {
            hosts.start(id, config(2, JOIN, 1, 2, 3),
                    isPersistent ? new Journal().keepState() : new Journal());
        }
        hosts.lead(1, 2);
        hosts.write(2, 2, "own");
        hosts.awaitLines(3, 2, "half", "own");
        hosts.crash(3);
        assertThat(hosts.open(3).create(CHILD, 0, half())).as("the replayed split").isFalse();
        hosts.start(3, CHILD, isPersistent ? hosts.journal(3, 2) : new Journal());

        hosts.write(1, 2, "more");
        hosts.awaitLines(3, 2, "half", "own", "more");
        assertThat(sent).noneMatch(Message.InstallSnapshot.class::isInstance);
    }

    /** Member 2 is down, so the child needs the vote of the member that has no state. */
    @Test
    void memberThatMissedTheSplitGetsTheStateFromTheLeader() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.lead(1, 1);
        hosts.crash(3);
        split(hosts, 1, 2);
        hosts.crash(2);
        hosts.startStored(1);

        hosts.open(3);
        hosts.start(3, config(2, JOIN, 1, 2, 3));

        hosts.write(1, 2, "own");
        hosts.awaitLines(3, 2, "half", "own");
    }

    @Test
    void memberThatBeginsTheChildEmptyStaysOut() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.host(1).create(CHILD, 0, half());
        hosts.host(2).create(CHILD, 0, half());
        try (LogLines lines = new LogLines("io.jangada.raftnode.repair.Fence")) {
            hosts.begin(2, 1, 2, 3);
            hosts.write(1, 2, "own");
            hosts.pause();

            assertThat(hosts.node(3, 2).status().leader()).isZero();
            assertThat(lines.beginningWith("peer"))
                    .anyMatch(
                            line -> line.contains("this member has generation 0 (created empty)"));
        }
    }

    @Test
    void replayedSplitDoesNotReviveADestroyedChild() throws IOException {
        Hosts hosts = new Hosts(1);
        hosts.host(1).create(CHILD, 0, half());
        hosts.destroy(2, 1);
        hosts.crash(1);

        assertThat(hosts.open(1).create(CHILD, 0, half())).isFalse();
        assertThat(hosts.host(1).groups()).isEmpty();
    }

    @Test
    void splitIsRepeatedAfterACrashAtAnyStep() throws IOException {
        GroupConfig alone = config(2, NEW, 1);
        boolean hasCrashed = true;
        for (int step = 0; hasCrashed; step++) {
            Hosts hosts = new Hosts(1);
            MemoryDisk disk = hosts.cluster.disk(1);
            disk.crashAt(disk.operations() + step);
            try {
                hosts.host(1).create(alone, 0, half());
            } catch (IOException failed) {
                assertThat(disk.isCrashed()).as("%s", failed).isTrue();
            }
            hasCrashed = disk.isCrashed();
            hosts.crash(1);

            assertThat(hosts.open(1).create(alone, 0, half())).isEqualTo(hasCrashed);
            hosts.startStored(1);

            hosts.write(1, 2, "own");
            hosts.awaitLines(1, 2, "half", "own");
        }
    }

    @Test
    void childWithSessionsBeginsFromTheSnapshotOfAWrappedPart() throws IOException {
        Hosts hosts = new Hosts(1);
        GroupConfig alone = config(2, NEW, 1);
        hosts.host(1).create(alone, 0,
                SessionStateMachineTest.machine(halfJournal(), SessionLimits.DEFAULT).snapshot());
        Journal journal = new Journal();

        var child = hosts.host(1).start(alone,
                SessionStateMachineTest.machine(journal, SessionLimits.DEFAULT));
        hosts.pause();
        hosts.cluster.succeed(child.propose(Journal.line("own")));

        assertThat(journal.lines()).containsExactly("half", "own");
    }

    @Test
    void splitIsRepeatedAfterAFullDisk() throws IOException {
        Hosts hosts = new Hosts(1);
        GroupConfig alone = config(2, NEW, 1);
        hosts.cluster.disk(1).capacityBytes(0);
        assertThatIOException().isThrownBy(() -> hosts.host(1).create(alone, 0, half()));
        hosts.cluster.disk(1).capacityBytes(Long.MAX_VALUE);

        assertThat(hosts.host(1).create(alone, 0, half())).isTrue();

        hosts.crash(1);
        assertThat(hosts.open(1).groups().get(0).members()).isEqualTo(alone.members());
        hosts.startStored(1);
        hosts.awaitLines(1, 2, "half");
    }

    @Test
    void replayedSplitDoesNotWriteTheStateAgain() throws IOException {
        Hosts hosts = new Hosts(1);
        GroupConfig alone = config(2, NEW, 1);
        hosts.host(1).create(alone, 0, out -> half().writeTo(out));

        assertThat(hosts.host(1).create(alone, 0, _ -> {
            throw new IOException("written again");
        })).isFalse();

        hosts.startStored(1);
        hosts.awaitLines(1, 2, "half");
    }

    private static void split(Hosts hosts, long... members) {
        for (long id : members) {
            hosts.journal(id, 1).whenNextApplied(() -> {
                try {
                    hosts.host(id).create(CHILD, 0, half());
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            });
        }
        hosts.write(1, 1, "split");
        for (long id : members) {
            hosts.awaitLines(id, 1, "split");
        }
    }

    private static StateSnapshot half() {
        return halfJournal().snapshot();
    }

    private static Journal halfJournal() {
        Journal half = new Journal();
        half.apply(List.of(new Command(1, 1, Journal.line("half"))));
        return half;
    }
}
