// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a program learns about its leadership, and about its followers. */
class LeadershipEventsTest {
    private final Hosts hosts = new Hosts(3);
    private final Cluster cluster = hosts.cluster;
    private final List<String> events = new ArrayList<>();
    private final long term;

    LeadershipEventsTest() throws IOException {
        hosts.begin(1, 1, 2, 3);
        term = hosts.lead(1, 1).status().term();
    }

    @Test
    void leadershipBeginsOnlyAfterTheEarlierEntries() {
        observe(1);
        observe(2);
        cluster.stalls.stallApplies(2, true);
        hosts.write(1, 1, "a");
        cluster.loses = parcel -> parcel.to() == 2
                && parcel.message().orElse(null) instanceof Message.AppendResponse;
        hosts.lead(2, 1);
        assertThat(events).containsExactly("1 began " + term + " []", "1 ended " + term);

        cluster.stalls.stallApplies(2, false);
        cluster.loops.runFor(Duration.ofMillis(100));
        assertThat(events).as("before the first entry of the term is committed").hasSize(2);
        cluster.loses = _ -> false;
        hosts.pause();

        assertThat(events).hasSize(3).endsWith("2 began " + (term + 1) + " [a]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "failure", "partition"})
    void leadershipEndsOnce(String cause) {
        observe(1);
        hosts.pause();
        switch (cause) {
            case "stop" -> hosts.stop(1, 1);
            case "failure" -> hosts.node(1, 1).running().inbox().fail(new IOException("as asked"));
            default -> cluster.hub.isolate(1);
        }
        hosts.pause();
        assertThat(hosts.node(1, 1).status().isLeader()).isFalse();
        assertThat(hosts.node(1, 1).status().leader()).isZero();
        observe(1);
        hosts.stop(1, 1);

        assertThat(events).containsExactly("1 began " + term + " []", "1 ended " + term);
    }

    @Test
    void boundProposalIsNeverForwardedNorAppliedInAnotherTerm() {
        RaftNode<Integer> first = hosts.node(1, 1);
        cluster.succeed(first.proposeAsLeader(Journal.line("a"), term));
        assertRefused(hosts.node(2, 1).proposeAsLeader(Journal.line("of a follower"), term));

        // The core gets this message before the proposal, which has passed the first check by then.
        first.running().gate().receive(new Message.Heartbeat(2, 1, term + 1, 0, 0));
        assertRefused(first.proposeAsLeader(Journal.line("overtaken"), term));
        hosts.pause();
        hosts.lead(1, 1);
        assertRefused(first.proposeAsLeader(Journal.line("outdated"), term));

        hosts.awaitLines(3, 1, "a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void detailsShowTheLagAndTheLastContact(boolean sleeps) throws IOException {
        if (sleeps) {
            hosts.begin(2, 1, 2, 3);
        }
        cluster.loops.runFor(Cluster.LONG);
        cluster.hub.isolate(3);
        hosts.write(1, 1, "a");
        cluster.loops.runFor(Duration.ofSeconds(20));

        List<FollowerDetails> followers = hosts.node(1, 1).details().followers();

        assertThat(followers).map(FollowerDetails::lagEntries).containsExactly(0L, 1L);
        assertThat(followers.get(0).sinceContact()).isLessThanOrEqualTo(Duration.ofSeconds(1));
        assertThat(followers.getLast().sinceContact()).isBetween(Duration.ofSeconds(18),
                Duration.ofSeconds(21));
        assertThat(hosts.node(3, 1).details().problems()).map(GroupProblem::explanation)
                .singleElement().asString().startsWith("no majority: the voters 1,2 ");
    }

    @Test
    void observerThatThrowsKeepsTheEndFromNoOtherOne() {
        hosts.node(1, 1).addObserver(new RaftObserver() {
            @Override
            public void leadershipEnded(long ended) {
                throw new IllegalStateException("as asked");
            }
        });
        observe(1);

        hosts.lead(2, 1);

        assertThat(events).endsWith("1 ended " + term);
        assertThat(hosts.node(1, 1).status().stopped()).isTrue();
    }

    /* Until its core has stopped, a leader may still commit. No follower does that by itself. */
    @Test
    void stoppingLeaderLeadsNoLongerButKeepsItsRoleUntilItsCoreStops() {
        RaftNode<Integer> leader = hosts.node(1, 1);

        CompletableFuture<Void> stopped = leader.stop();

        assertThat(leader.status().isLeader()).isFalse();
        assertThat(leader.status().role()).isEqualTo(RoleName.LEADER);
        cluster.result(stopped);
        assertThat(leader.status().role()).isEqualTo(RoleName.FOLLOWER);
    }

    private void assertRefused(CompletableFuture<ProposalResult<Integer>> proposal) {
        assertThat(cluster.result(proposal)).isInstanceOfSatisfying(ProposalResult.Refused.class,
                refused -> {
                    assertThat(refused.reason()).isEqualTo(DropReason.LEADER_CHANGED);
                    assertThat(refused.retry()).isFalse();
                });
    }

    private void observe(long id) {
        hosts.node(id, 1).addObserver(new RaftObserver() {
            @Override
            public void leadershipBegan(long began) {
                events.add(id + " began " + began + " " + hosts.journal(id, 1).lines());
            }

            @Override
            public void leadershipEnded(long ended) {
                events.add(id + " ended " + ended);
            }
        });
    }
}
