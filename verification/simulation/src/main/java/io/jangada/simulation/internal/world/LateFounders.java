// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raftnode.AlreadyBegunException;
import io.jangada.raftnode.RaftStatus;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Recognizes a founder that its group has removed before it stored any entry. Such a member tries to begin the group again. Its peers
 * refuse, and it stops with an {@link AlreadyBegunException}, as it should.
 */
final class LateFounders {
    private LateFounders() {}

    /**
     * Whether {@code failure} is that refusal, and {@code member} is missing from the newest configuration that another member has applied.
     *
     * @param group the status of each running member of the group
     */
    static boolean wasRemoved(long member, Throwable failure, Stream<RaftStatus> group) {
        return failure instanceof AlreadyBegunException && group
                .filter(other -> other.memberId() != member)
                .max(Comparator.comparingLong(RaftStatus::applied))
                .filter(newest -> Stream
                        .of(newest.confState().voters(), newest.confState().votersOutgoing(),
                                newest.confState().learners())
                        .noneMatch(ids -> ids.contains(member)))
                .isPresent();
    }
}
