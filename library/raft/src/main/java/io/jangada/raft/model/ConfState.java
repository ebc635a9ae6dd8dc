// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The membership in the form that snapshots store and that an applied change returns (etcd raftpb:
 * ConfState). The core lists IDs in ascending order. Immutable.
 *
 * @param voters the voters; in a joint configuration, those of the incoming half
 * @param learners the members that receive the log but do not vote
 * @param votersOutgoing the outgoing half of a joint configuration; otherwise empty
 * @param learnersNext the outgoing voters that become learners when the group leaves the joint
 *     configuration
 * @param autoLeave whether the leader leaves the joint configuration by itself
 */
public record ConfState(
        List<Long> voters,
        List<Long> learners,
        List<Long> votersOutgoing,
        List<Long> learnersNext,
        boolean autoLeave) {

    /** No members. */
    public static final ConfState EMPTY = new ConfState(List.of(), List.of(), List.of(), List.of(),
            false);

    public ConfState {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        votersOutgoing = List.copyOf(votersOutgoing);
        learnersNext = List.copyOf(learnersNext);
    }

    /** A configuration of voters alone. */
    public static ConfState ofVoters(List<Long> voters) {
        return new ConfState(voters, List.of(), List.of(), List.of(), false);
    }

    /** Whether this is a joint configuration. */
    public boolean isJoint() {
        return !votersOutgoing.isEmpty();
    }

    /** Whether both have the same members, in any order. */
    public boolean isEquivalentTo(ConfState that) {
        return sorted().equals(that.sorted());
    }

    private ConfState sorted() {
        return new ConfState(sorted(voters), sorted(learners), sorted(votersOutgoing),
                sorted(learnersNext), autoLeave);
    }

    private static List<Long> sorted(List<Long> ids) {
        return ids.stream().sorted().toList();
    }

    /**
     * Shows the members with IDs in the operators' format,
     * {@code voters=8e9e05c52164694d,... learners=...}, and the state of a joint configuration.
     */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("voters=").append(hex(voters));
        append("learners", learners, text);
        append("voters-outgoing", votersOutgoing, text);
        append("learners-next", learnersNext, text);
        return text.toString();
    }

    private static void append(String name, List<Long> ids, StringBuilder text) {
        if (!ids.isEmpty()) {
            text.append(' ').append(name).append('=').append(hex(ids));
        }
    }

    private static String hex(List<Long> ids) {
        return ids.stream().map(Long::toHexString).collect(Collectors.joining(","));
    }
}
