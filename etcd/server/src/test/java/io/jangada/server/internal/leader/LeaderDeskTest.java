// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.server.VirtualPair;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderDeskTest {
    @Test
    void leaderRefusesPeerUrlsThatItCannotParse() throws Exception {
        VirtualPair pair = new VirtualPair();
        LocalMember leader = pair.leader();
        var desk = new LeaderDesk(leader,
                new LeaseKeeper(leader.loop(), pair.loops().clock(), Duration.ZERO),
                new ClusterChanges(leader, _ -> true));
        Member malformed = Member.newBuilder().setID(3)
                .setRaftAttributes(RaftAttributes.newBuilder().addPeerUrls("no URL")).build();
        List<LeaderAnswer> answers = new ArrayList<>();

        for (ServerQuestion.ForLeader question : List.of(new ServerQuestion.AddMember(malformed),
                new ServerQuestion.UpdateMember(malformed))) {
            desk.answerPeer(question, reply -> answers.add(LeaderAnswer.decode(reply)));
        }

        assertThat(answers).hasSize(2)
                .containsOnly(new LeaderAnswer.Failed(EtcdError.MEMBER_BAD_URLS));
    }
}
