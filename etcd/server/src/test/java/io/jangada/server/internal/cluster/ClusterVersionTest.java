// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.Member;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.server.VirtualPair;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests two members in virtual time, and a third one that only the state lists. */
class ClusterVersionTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private final VirtualPair pair;

    ClusterVersionTest() throws Exception {
        pair = new VirtualPair();
    }

    /* Seed 62363: a member that had just got a snapshot raised the version, although a member in that snapshot was older. */
    @ParameterizedTest
    @CsvSource({"0, false", Applier.VERSION + ", true"})
    void memberThatOnlyTheStateListsHoldsTheVersionBack(int itsVersion, boolean isRaised) {
        LocalMember member = pair.follower();
        Member added = Member.newBuilder().setID(3)
                .setMemberAttributes(Attributes.newBuilder().addClientUrls("http://m3:1")).build();
        new Applier(member.store(), List.of(added), new ApplyObserver() {})
                .initialize(new AppliedState(new EntryId(1, 1), member.status().confState()));
        pair.loops().runFor(LONG);
        long applied = member.status().applied();

        ClusterVersion
                .of(pair.leader(), Applier.VERSION, id -> id == 3 ? itsVersion : Applier.VERSION)
                .start();
        pair.loops().runFor(LONG);

        assertThat(member.status().applied() > applied).isEqualTo(isRaised);
    }
}
