// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.group;

import io.jangada.raft.LocalEvent;
import io.jangada.raftnode.RaftObserver;
import java.util.function.Consumer;

/** Something that the caller of {@link Group#step} must do. Immutable. */
public sealed interface GroupEffect {
    /** Give the core an event. */
    record StepCore(LocalEvent event) implements GroupEffect {}

    /** Tell each {@link GroupPart} of a new leader; 0 for none. */
    record FollowLeader(long leader) implements GroupEffect {}

    /** Let another member lead, because this one's disk is full or its state machine hangs or lags. */
    record GiveUpLeadership(boolean lags) implements GroupEffect {}

    /** Let the balancer plan its transfers of this group anew. */
    record Rebalance() implements GroupEffect {}

    /** Give the host the members and their addresses. If the group {@code movesAway} from this host, the host remembers them. */
    record UpdatePeers(GroupEvent.MembershipChanged change,
            boolean movesAway) implements GroupEffect {}

    /** Send the peers an introduction now. */
    record Introduce() implements GroupEffect {}

    /** Send the peers this group's report for recovery, if it has changed. */
    record SendReport() implements GroupEffect {}

    /** Call the observers. */
    record Notify(Consumer<RaftObserver> news) implements GroupEffect {}
}
