// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.status.internal.MemberFact;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Member 1 begins a group alone. The user then adds members 2 and 3 to the initial members, and
 * starts all three.
 */
@Tag("slow")
class EditedMembersTest {
    private static final Duration WHILE = Duration.ofSeconds(5);

    private final Cluster cluster = new Cluster(3, builder -> builder);

    private void start(long id, int count) throws IOException {
        List<Member> members = LongStream.rangeClosed(1, count)
                .mapToObj(member -> new Member(member, List.of())).toList();
        RaftHost host = cluster.open(id);
        Journal journal = new Journal();
        cluster.running.put(id, new Cluster.Running(host, cluster.start(host, GroupConfig
                .builder(1, GroupStart.NEW, members).limits(Cluster.LIMITS).build(), journal),
                journal));
    }

    @BeforeEach
    void beginAlone() throws IOException {
        start(1, 1);
        cluster.write(cluster.awaitLeader(), "first");
        cluster.stop(1);
    }

    @Test
    void newMembersStopIfTheGroupHasBegunAndCanThenJoinIt() throws IOException {
        for (long id = 1; id <= 3; id++) {
            start(id, 3);
        }
        cluster.await(() -> cluster.node(2).status().stopped()
                && cluster.node(3).status().stopped(), "the new ones stop");
        assertThat(cluster.propose(1, "second")).isInstanceOf(ProposalResult.Applied.class);

        for (long id = 2; id <= 3; id++) {
            cluster.stop(id);
            cluster.disks.put(id, new MemoryDisk());
            cluster.start(id, GroupStart.JOIN);
            assertThat(cluster.result(cluster.node(1).membership()
                    .addVoter(Member.of(id, "member" + id + ":1"), Cluster.LONG)))
                    .isInstanceOf(ChangeResult.Done.class);
        }
        cluster.await(() -> cluster.journal(3).lines().equals(List.of("first", "second")),
                "all is there");
    }

    @Test
    void originalMemberThatStartsLastLogsThatThereAreTwoGroups() throws IOException {
        cluster.waivesFounders = true;
        start(2, 3);
        start(3, 3);
        cluster.write(cluster.awaitLeader(), "another");
        cluster.write(cluster.leader(), "and another");
        try (LogLines lines = new LogLines()) {
            start(1, 3);
            cluster.loops.runFor(WHILE);
            assertThat(lines.beginningWith("there are two groups of this number")).hasSize(1);
        }
        cluster.loops.runFor(Duration.ofMinutes(1));
        assertThat(GroupInternals.of(cluster.node(1)).facts(MemberFact.RivalHeard.class))
                .as("long after the other leader was refused").hasSize(1);
        assertThat(GroupInternals.of(cluster.node(2)).facts(MemberFact.RivalHeard.class)).isEmpty();
    }
}
