// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import io.jangada.api.membership.Member;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.member.LocalMember;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tells the group which members the store lists as voters. The group has such a member as a learner until it has the log, or if its removal
 * was not completed. Whichever member leads then promotes it. Thread-safe: the server loop does the work.
 */
public record IntendedVoters(LocalMember member) implements RaftObserver {
    /** Follows the store's member list from now on. */
    public void start() {
        member.node().addObserver(this);
        update();
    }

    @Override
    public void membershipChanged(ConfState confState, Optional<ConfChange> change) {
        update();
    }

    /* The group may have applied a change before it had this observer. */
    @Override
    public void leaderChanged(long leader, long term) {
        update();
    }

    private void update() {
        member.loop().execute(() -> {
            if (!member.status().stopped()) {
                try (ReadView view = member.store().view()) {
                    GroupInternals.of(member.node()).intendVoters(Members.all(view).stream()
                            .filter(one -> !one.getRaftAttributes().getIsLearner())
                            .map(Member::getID).collect(Collectors.toUnmodifiableSet()));
                }
            }
        });
    }
}
