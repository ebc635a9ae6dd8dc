// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.cluster.Origin;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The origins that a member has found under its cluster's ID. Immutable.
 *
 * @param own how its own cluster began
 * @param rivals the origins of the {@link FormerPeers} that still run, by their addresses
 */
public record OriginFacts(Origin own, Map<String, Origin> rivals) {

    /** What to do about a split brain. It removes nothing: each side may have writes that the other lacks. */
    public static final String WAY_OUT = "Two separate clusters are running, and each may have writes that the"
            + " other does not. Choose the cluster to keep, stop the members of the other, and keep their data"
            + " directories. See docs/server/disasters.md: \"Split brain\".";
    /** The first words of each finding on two origins. */
    public static final String TWO_ORIGINS = "split brain: two origins under one cluster ID: ";

    /** Copies the map. */
    public OriginFacts {
        rivals = Map.copyOf(rivals);
    }

    List<Finding> judge(String name) {
        return new TreeMap<>(rivals).entrySet().stream()
                .map(rival -> against(name, "the former member at " + rival.getKey()
                        + " is still running in a cluster that was " + rival.getValue()))
                .toList();
    }

    /** The finding for a connected {@code peer} that the Raft group ignores because of its {@code history}. */
    Finding otherHistory(String name, String peer, long history) {
        return against(name, "its peer " + peer + (history == own.history()
                ? " has committed different entries"
                : " has the history " + Long.toHexString(history)));
    }

    private Finding against(String name, String otherSide) {
        return twoOrigins("the cluster of " + name + " was " + own + ", but " + otherSide);
    }

    static Finding twoOrigins(String evidence) {
        return Finding.problem(Check.ORIGIN, TWO_ORIGINS + evidence, WAY_OUT);
    }
}
