// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group goes on after the loss of its majority, on the same hosts: ADR 30. */
@Tag("slow")
class RecoveryInPlaceTest {
    @Test
    void survivorReportsItsLossAndTheOldMajorityIsFenced() throws IOException {
        Program program = new Program(false).start(1, 2, 3);
        Hosts hosts = program.hosts;
        hosts.begin(2, 3);
        EntryId kept = program.write(1, Bytes.utf8("kept"));
        hosts.pause();
        hosts.cluster.hub.isolate(3);
        EntryId lost = program.write(1, Bytes.utf8("lost"));

        RecoveryPlan plan = recover(program, 3);
        hosts.write(3, 2, "another group");
        program.start(3).write(3, Bytes.utf8("new"));
        hosts.cluster.hub.heal();
        hosts.pause();

        assertThat(List.of(kept, lost)).map(plan::keeps).containsExactly(true, false);
        assertThat(plan.missing()).containsExactly(1L, 2L);
        assertThat(program.node(3).details().generation()).isEqualTo(plan.generation());
        hosts.cluster.hub.isolate(3);
        program.restart(1, 2);
        assertThat(program.problem(1, GroupProblem.FAILED)).contains("SupersededException");
        assertThat(hosts.cluster.result(program.node(1).export(Path.of("/lost"))).last())
                .isEqualTo(lost);

        hosts.cluster.hub.heal();
        for (long id = 1; id <= 2; id++) {
            hosts.destroy(1, id);
            hosts.host(id).start(program.config(GroupStart.JOIN, id, 3), program.machine(id));
            hosts.done(program.node(3).membership().addVoter(Hosts.member(id), Cluster.LONG));
            hosts.pause();
        }
        program.assertAllHave("kept", "new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashAtAnyStepLosesNothing(boolean isOnDisk) throws IOException {
        boolean hasCrashed = true;
        for (int step = 1; hasCrashed; step++) {
            Program program = new Program(isOnDisk).start(1, 2, 3);
            program.write(1, Bytes.utf8("committed"));
            program.cluster.hub.isolate(1);
            program.cluster.result(program.node(1).propose(Bytes.utf8("in doubt")));
            recover(program, 1);
            MemoryDisk disk = program.cluster.disk(1);
            long crashAt = disk.operations() + step;
            disk.crashAt(crashAt);
            hasCrashed = catchThrowable(() -> program.hosts.host(1)
                    .start(program.config(GroupStart.NEW, 1, 2, 3), program.machine(1))) != null
                    || disk.operations() >= crashAt;
            program.hosts.crash(1);
            program.hosts.open(1);

            program.start(1).write(1, Bytes.utf8("new"));

            assertThat(program.lines(1)).as("a crash at step %s", step).containsExactly("committed",
                    "in doubt", "new");
        }
    }

    @Test
    void onlyTheBestSurvivorOfAGroupWithoutMajorityGetsAPlan() throws IOException {
        Hosts hosts = new Hosts(5);
        hosts.begin(1, 1, 2, 3, 4, 5);
        hosts.lead(5, 1);
        assertThatThrownBy(() -> hosts.cluster.result(hosts.node(1, 1).planRecovery()))
                .hasMessageContaining("has a leader with a majority");
        hosts.cluster.hub.cut(5, 1);
        hosts.write(5, 1, "a");
        LongStream.of(5, 4, 3).forEach(id -> hosts.stop(id, 1));

        assertThatThrownBy(() -> hosts.cluster.result(hosts.node(1, 1).planRecovery()))
                .hasMessageContaining("recover the group on member 2");
        assertThatThrownBy(() -> hosts.cluster.result(hosts.node(3, 1).planRecovery()))
                .hasMessageContaining("stopped");
        assertThat(hosts.cluster.result(hosts.node(2, 1).planRecovery()).missing())
                .containsExactly(3L, 4L, 5L);
    }

    /** Only group 2 connects host 3 to the present member of group 1. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatHasMissedAMoveGetsNoPlan(boolean hasMovedAgain) throws IOException {
        Hosts hosts = new Hosts(5);
        hosts.begin(2, 3, 4);
        hosts.begin(1, 1, 2, 3);
        hosts.write(3, 1, "before the move");
        hosts.lead(1, 1);
        hosts.stop(3, 1);
        hosts.done(hosts.node(1, 1).membership().remove(3));
        hosts.done(hosts.node(1, 1).membership().remove(2));
        move(hosts, 1, 4);
        if (hasMovedAgain) {
            move(hosts, 4, 5);
        }
        hosts.crash(1);
        hosts.crash(2);
        hosts.cluster.hub.isolate(5);
        // A notice of its removal would end the plan for another reason.
        hosts.cluster.peers(4).losesNote = note -> PeerMessage.decode(note)
                .orElseThrow() instanceof PeerMessage.Removed;
        hosts.startStored(3);

        assertThatThrownBy(() -> hosts.cluster.result(hosts.node(3, 1).planRecovery()))
                .hasMessageContainingAll("may have moved", "Plan the recovery on member 4");
    }

    /** Member 1 has an equal log and the lower ID, but would refuse to recover. */
    @Test
    void removedMemberIsNoBetterSurvivor() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(2, 1, 2);
        hosts.begin(1, 1, 2, 3);
        hosts.pause();
        hosts.done(hosts.lead(3, 1).membership().remove(1));
        hosts.pause();
        hosts.stop(3, 1);

        assertThat(hosts.node(1, 1).status().last()).isEqualTo(hosts.node(2, 1).status().last());
        assertThat(hosts.cluster.result(hosts.node(2, 1).planRecovery()).missing())
                .containsExactly(3L);
    }

    @Test
    void founderThatWaitsInAnotherGenerationIsNoSurvivor() throws IOException {
        Hosts hosts = new Hosts(2);
        hosts.begin(1, 1, 2);
        hosts.write(1, 1, "kept");
        hosts.destroy(1, 2);
        hosts.start(2, Hosts.config(1, GroupStart.NEW, 1, 2));

        assertThat(hosts.cluster.result(hosts.node(1, 1).planRecovery()).missing())
                .containsExactly(2L);
    }

    @Test
    void planServesOnceAndOnlyWhileItIsTrue() throws IOException {
        Program program = new Program(false).start(1, 2, 3);
        RaftHost host = program.hosts.host(1);
        program.cluster.hub.isolate(1);
        RecoveryPlan outdated = program.cluster.result(program.node(1).planRecovery());
        assertThatIllegalArgumentException().isThrownBy(() -> host.recover(outdated))
                .withMessageContaining("stop it first");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> program.hosts.host(2).recover(outdated))
                .withMessageContaining("made on a different host");
        program.cluster.hub.heal();
        program.hosts.pause();
        program.hosts.stop(1, 1);
        assertThatIllegalArgumentException().isThrownBy(() -> host.recover(outdated))
                .withMessageContaining("has changed");

        program.cluster.hub.isolate(1);
        RecoveryPlan used = recover(program.start(1), 1);
        assertThatIllegalArgumentException().isThrownBy(() -> host.recover(used));
    }

    @Test
    void survivorsThatCannotReachEachOtherBeginDifferentGenerations() throws IOException {
        Program program = new Program(false).start(1, 2, 3);
        program.cluster.hub.isolate(1);
        program.cluster.hub.isolate(2);

        assertThat(recover(program, 1).generation()).isNotEqualTo(recover(program, 2).generation());
    }

    private static void move(Hosts hosts, long from, long to) throws IOException {
        hosts.start(to, Hosts.config(1, GroupStart.JOIN, to));
        hosts.done(hosts.node(from, 1).membership().move(from, Hosts.member(to), Cluster.LONG));
        hosts.pause();
    }

    private static RecoveryPlan recover(Program program, long id) throws IOException {
        RecoveryPlan plan = program.cluster.result(program.node(id).planRecovery());
        program.hosts.stop(id, 1);
        program.hosts.host(id).recover(plan);
        return plan;
    }
}
