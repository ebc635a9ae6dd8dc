// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import java.util.Set;

/**
 * The members of etcd at one index of its log. Immutable.
 *
 * <p>In older releases of etcd 3.5 and 3.6, an update of the peer URLs clears a member's learner flag, although Raft keeps the member as a
 * learner (etcd: UpdateRaftAttributes). These releases then reject its promotion, and do not count it toward the learner limit. Later
 * releases keep the flag. The files do not show which release ran.
 *
 * @param cluster the members, with their roles in Raft
 * @param updatedLearners IDs of the learners whose flag etcd may have cleared
 */
public record KnownMembers(StoredCluster cluster, Set<Long> updatedLearners) {
    public KnownMembers {
        updatedLearners = Set.copyOf(updatedLearners);
    }

    /** A cluster without updated learners. */
    public KnownMembers(StoredCluster cluster) {
        this(cluster, Set.of());
    }
}
