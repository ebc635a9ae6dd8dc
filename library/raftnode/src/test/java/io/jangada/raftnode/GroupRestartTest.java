// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.Hosts.WHILE;
import static io.jangada.raftnode.Hosts.config;
import static io.jangada.raftnode.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.wal.disk.DiskCall;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A host lists its groups, and starts a stopped one again. In virtual time. */
class GroupRestartTest {
    @Test
    void stoppedGroupStartsAgainBesideARunningOne() throws IOException {
        Hosts hosts = new Hosts(1);
        hosts.begin(1, 1);
        hosts.begin(2, 1);
        hosts.write(1, 1, "one");
        assertThatIllegalArgumentException().isThrownBy(() -> hosts.begin(1, 1))
                .withMessage("group 1 is already running on this host: stop it first");
        hosts.stop(1, 1);
        hosts.write(1, 2, "other");
        assertThat(hosts.host(1).groups()).extracting(HostedGroup::isRunning).containsExactly(false,
                true);

        hosts.begin(1, 1);

        hosts.write(1, 1, "two");
        hosts.awaitLines(1, 1, "one", "two");
    }

    @Test
    void failedMemberStartsAgainAndLeads() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.lead(1, 1);
        hosts.journal(2, 1).whenNextApplied(() -> {
            throw new IllegalStateException("a passing fault");
        });
        hosts.write(1, 1, "one");
        hosts.pause();
        assertThat(hosts.node(2, 1).status().stopped()).isTrue();

        hosts.startStored(2);

        hosts.lead(2, 1);
        hosts.write(2, 1, "two");
        hosts.awaitLines(2, 1, "one", "two");
    }

    /** The commit index waits in the log writer's queue until the next append. */
    @Test
    void restartSeesTheRecordsThatWereStillQueued() throws IOException {
        Hosts hosts = new Hosts(1);
        hosts.begin(1, 1);
        hosts.write(1, 1, "one");
        long commit = hosts.node(1, 1).status().commit();
        hosts.stop(1, 1);

        hosts.begin(1, 1);

        assertThat(hosts.node(1, 1).status().commit()).isEqualTo(commit);
    }

    @Test
    void stopAtAnyStepOfAProposalKeepsResultsApart() throws IOException {
        Hosts hosts = new Hosts(1);
        hosts.begin(1, 1);
        for (int steps = 0; steps < 25; steps++) {
            var open = hosts.lead(1, 1).propose(Journal.line("old" + steps));
            for (int i = 0; i < steps; i++) {
                hosts.cluster.loops.runNext();
            }
            hosts.stop(1, 1);
            hosts.begin(1, 1);
            hosts.cluster.await(() -> hosts.node(1, 1).status().isLeader(), "it leads");

            var result = hosts.cluster
                    .result(hosts.node(1, 1).propose(Journal.line("new" + steps)));

            List<String> lines = hosts.journal(1, 1).lines();
            assertThat(lines).doesNotHaveDuplicates().endsWith("new" + steps);
            assertThat(((ProposalResult.Applied<Integer>) result).result()).isEqualTo(lines.size());
            assertThat(open).isDone();
            if (open.join() instanceof ProposalResult.Applied) {
                assertThat(lines).contains("old" + steps);
            }
        }
    }

    @Test
    void listHasTheMembersAndAddressesAfterACrash() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.begin(2, 1, 2);
        hosts.write(1, 2, "one");
        hosts.start(3, config(2, JOIN, 1, 2, 3));
        hosts.done(hosts.lead(1, 2).membership().move(2, member(3), WHILE));
        hosts.pause();
        hosts.crash(1);

        assertThat(hosts.open(1).groups()).extracting(HostedGroup::members).containsExactly(
                List.of(member(1), member(2), member(3)), List.of(member(1), member(3)));
        hosts.startStored(1);
        hosts.awaitLines(1, 2, "one");
    }

    @Test
    void furtherGroupsWriteNoAddressFile() throws IOException {
        Hosts hosts = new Hosts(1);
        hosts.begin(1, 1);
        hosts.pause();
        List<Path> forced = new ArrayList<>();
        hosts.cluster.disk(1).faults((call, path) -> {
            if (call == DiskCall.FORCE && path.startsWith("/member/peers")) {
                forced.add(path);
            }
            return Optional.empty();
        });

        hosts.begin(2, 1);
        hosts.pause();

        assertThat(forced).isEmpty();
    }

    @Test
    void hostKeepsNoEarlierStartInTheHeap() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.begin(2, 1, 2, 3);
        hosts.write(1, 1, "one");
        hosts.write(1, 2, "one");
        var restarted = new WeakReference<>(hosts.journal(1, 1));
        var destroyed = new WeakReference<>(hosts.journal(1, 2));

        hosts.stop(1, 1);
        hosts.startStored(1);
        hosts.destroy(2, 1);
        hosts.pause();
        System.gc();

        assertThat(restarted.get()).isNull();
        assertThat(destroyed.get()).isNull();
        hosts.awaitLines(1, 1, "one");
    }
}
