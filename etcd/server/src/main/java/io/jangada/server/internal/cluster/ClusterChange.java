// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

/** A client's request to change the membership. */
public sealed interface ClusterChange {
    /** The ID of the member that changes. */
    long id();

    /**
     * Adds a new member, which is started afterwards.
     *
     * @param isLearner whether the member stays a learner until it is promoted; otherwise it votes as soon as it has the log
     */
    record Add(long id, PeerUrls peerUrls, boolean isLearner) implements ClusterChange {}

    /** Removes a member for good. */
    record Remove(long id) implements ClusterChange {}

    /** Changes a member's peer URLs. */
    record Update(long id, PeerUrls peerUrls) implements ClusterChange {}

    /** Makes a learner a voter. */
    record Promote(long id) implements ClusterChange {}
}
