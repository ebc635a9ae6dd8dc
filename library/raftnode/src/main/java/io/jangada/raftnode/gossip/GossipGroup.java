// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.Laziness;
import io.jangada.raftnode.recovery.VotingGroup;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * The parts of one group that introductions report on. Immutable.
 *
 * @param voting the group's recovery
 * @param wasRemoved finds out with a linearizable read whether a peer was removed: see {@link PeerRemovals}; any thread
 * @param skipped the entries that the state machine does not get
 */
public record GossipGroup(VotingGroup voting, Laziness laziness,
        LongFunction<CompletableFuture<Boolean>> wasRemoved, SkippedEntries skipped) {

    long id() {
        return voting.id();
    }

    Group state() {
        return voting.group();
    }
}
