// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.cluster.Origin;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The origins that a member has found under its cluster's ID. Immutable.
 *
 * @param own how its own cluster began
 * @param rivals the origins of the {@link FormerPeers} that still run, by their addresses
 * @param otherHistories the history IDs of the connected peers that the Raft group ignores because of them, by their names
 */
public record OriginFacts(Origin own, Map<String, Origin> rivals,
        Map<String, Long> otherHistories) {

    /** What to do about a split brain. It removes nothing: each side may have writes that the other lacks. */
    public static final String WAY_OUT = "Two separate clusters are running, and each may have writes that the"
            + " other does not. Choose the cluster to keep, stop the members of the other, and keep their data"
            + " directories. See docs/server/disasters.md: \"Split brain\".";
    /** The first words of each finding on two origins. */
    public static final String TWO_ORIGINS = "split brain: two origins under one cluster ID: ";

    /** Copies the maps. */
    public OriginFacts {
        rivals = Map.copyOf(rivals);
        otherHistories = Map.copyOf(otherHistories);
    }

    List<Finding> judge(String name) {
        String ownSide = "the cluster of " + name + " was " + own;
        return Stream.concat(
                new TreeMap<>(rivals).entrySet().stream()
                        .map(rival -> ", but the former member at " + rival.getKey()
                                + " is still running in a cluster that was " + rival.getValue()),
                new TreeMap<>(otherHistories).entrySet().stream()
                        .map(peer -> ", but its peer " + peer.getKey()
                                + (peer.getValue() == own.history()
                                        ? " has committed different entries"
                                        : " has the history " + Long.toHexString(peer.getValue()))))
                .map(otherSide -> twoOrigins(ownSide + otherSide)).toList();
    }

    static Finding twoOrigins(String evidence) {
        return Finding.problem(Check.ORIGIN, TWO_ORIGINS + evidence, WAY_OUT);
    }
}
