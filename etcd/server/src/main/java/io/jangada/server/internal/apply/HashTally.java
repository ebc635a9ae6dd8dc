// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.api.etcd.CorruptCheck;
import io.jangada.api.etcd.CorruptHash;
import io.jangada.api.etcd.CorruptReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The comparison of the hashes that members reported for one check. Immutable; the same on every member.
 *
 * <p>It compares only hashes that must be equal: states after the same entry, or histories with the same revision and compact revision. The
 * hash that a majority of the voters has is taken for the right one.
 *
 * @param differing members with at least one hash that differs from the majority's
 * @param agreeing members with at least one hash equal to the majority's, and none that differs
 * @param isSplit whether all voters have reported, their hashes differ, and none has a majority
 * @param hasDifferences whether any two reports differ, with or without a majority
 */
public record HashTally(Set<Long> differing, Set<Long> agreeing, boolean isSplit,
        boolean hasDifferences) {

    public HashTally {
        differing = Collections.unmodifiableSet(new TreeSet<>(differing));
        agreeing = Collections.unmodifiableSet(new TreeSet<>(agreeing));
    }

    /** The state that a hash describes: hashes with equal fields here must be equal. */
    private record HashedState(int format, long revision, long compactRevision) {}

    /** Counts {@code reports} for a check of {@code subject} among {@code voters}. */
    public static HashTally of(CorruptCheck.Subject subject, List<CorruptReport> reports,
            Set<Long> voters) {
        Map<HashedState, Map<Long, CorruptHash>> hashesByState = new HashMap<>();
        for (CorruptReport report : reports) {
            for (CorruptHash hash : report.getHashesList()) {
                hashesByState
                        .computeIfAbsent(hashedState(subject, hash), _ -> new TreeMap<>())
                        .put(report.getMemberID(), hash);
            }
        }
        Set<Long> differing = new HashSet<>();
        Set<Long> agreeing = new HashSet<>();
        boolean isSplit = false;
        boolean hasDifferences = false;
        for (Map<Long, CorruptHash> held : hashesByState.values()) {
            List<CorruptHash> majority = majority(held, voters);
            held.forEach((member, hash) -> {
                if (!majority.isEmpty()) {
                    (majority.contains(hash) ? agreeing : differing).add(member);
                }
            });
            boolean differs = new HashSet<>(held.values()).size() > 1;
            hasDifferences |= differs;
            isSplit |= differs && majority.isEmpty() && held.keySet().containsAll(voters);
        }
        agreeing.removeAll(differing);
        return new HashTally(differing, agreeing, isSplit, hasDifferences);
    }

    private static HashedState hashedState(CorruptCheck.Subject subject, CorruptHash hash) {
        return switch (subject) {
            case STATE -> new HashedState(hash.getFormat(), 0, 0);
            case COMPACTIONS, UNRECOGNIZED -> new HashedState(hash.getFormat(), hash.getRevision(),
                    hash.getCompactRevision());
        };
    }

    /** The hash that more than half of {@code voters} have, in a list of one; empty if there is none. */
    private static List<CorruptHash> majority(Map<Long, CorruptHash> held, Set<Long> voters) {
        Map<CorruptHash, Integer> counts = new HashMap<>();
        List<CorruptHash> found = new ArrayList<>();
        held.forEach((member, hash) -> {
            if (voters.contains(member)
                    && counts.merge(hash, 1, Integer::sum) == voters.size() / 2 + 1) {
                found.add(hash);
            }
        });
        return found;
    }
}
