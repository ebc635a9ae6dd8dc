// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.WHILE;
import static io.jangada.raftnode.Hosts.config;
import static io.jangada.raftnode.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A removal counts only for its own group, and only until the member is added again. In virtual time. */
class FalseRemovalTest {
    @Test
    void removalDoesNotHitALaterGroup() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.done(hosts.lead(1, 1).membership().remove(2));
        hosts.pause();
        hosts.stop(2, 1);
        hosts.host(2).discard(1);

        for (long id : List.of(2L, 1L, 3L)) {
            hosts.start(id, config(2, NEW, 1, 2, 3));
            hosts.pause();
        }

        assertThat(hosts.removals).containsExactly(List.of(2L, 1L));
        assertThat(hosts.cluster.result(hosts.lead(2, 2).readIndex()))
                .isInstanceOf(ReadResult.Ready.class);
    }

    @Test
    void removalDoesNotHitAGroupThatThePeerHasNotStartedYet() throws IOException {
        Hosts hosts = new Hosts(2);
        hosts.begin(1, 1, 2);
        hosts.begin(2, 1, 2);
        hosts.write(2, 2, "one");
        hosts.crash(1);
        hosts.open(1);
        hosts.start(1, config(1, NEW, 1, 2));

        hosts.done(hosts.lead(1, 1).membership().remove(2));
        hosts.pause();

        assertThat(hosts.removals).containsExactly(List.of(2L, 1L));
    }

    @Test
    void laggingMemberFollowsALeaderThatItHasRemovedFromAnotherGroup() throws IOException {
        Hosts hosts = new Hosts(4);
        hosts.begin(1, 1, 4);
        hosts.done(hosts.lead(1, 1).membership().remove(4));
        hosts.pause();
        hosts.begin(2, 1, 2, 3);
        hosts.lead(2, 2);
        hosts.stop(1, 2);
        hosts.start(4, config(2, JOIN, 1, 2, 3, 4));
        hosts.done(hosts.node(2, 2).membership().addVoter(member(4), WHILE));
        hosts.lead(4, 2);
        hosts.write(4, 2, "one");

        hosts.startStored(1);

        hosts.awaitLines(1, 2, "one");
        assertThat(hosts.removals).containsExactly(List.of(4L, 1L));
    }

    @Test
    void delayedNoticeDoesNotHitAMemberThatWasAddedAgain() throws IOException {
        Hosts hosts = new Hosts(2);
        hosts.begin(1, 1, 2);
        hosts.begin(2, 1, 2);
        RaftNode<Integer> leader = hosts.lead(1, 1);
        hosts.done(leader.membership().remove(2));
        Bytes notice = new PeerMessage.Removed(1, leader.status().applied()).encode();
        hosts.destroy(1, 2);
        hosts.removals.clear();
        hosts.start(2, config(1, JOIN, 1, 2));

        hosts.host(1).network().sendNote(2, notice);
        hosts.done(leader.membership().addVoter(member(2), Cluster.LONG));
        hosts.host(1).network().sendNote(2, notice);
        hosts.pause();

        assertThat(hosts.removals).isEmpty();
    }
}
