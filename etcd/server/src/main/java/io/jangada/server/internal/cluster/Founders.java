// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The random numbers of the members that began a restored or imported cluster, as far as one member knows them. Members connect only once
 * they know a majority of the numbers. Any two majorities share a member, so members of two such clusters know two numbers for it. Immutable.
 *
 * <p>A restored member draws its number at its first start, and an imported member during the import. Members exchange all numbers that
 * they know in the handshake. A founder that starts late can still join, since no peer knows a number for it. Imported members may list
 * different founders: the list that has a majority of its numbers takes precedence.
 *
 * @param numbers by member ID; 0 for a founder whose number is unknown
 */
record Founders(Map<Long, Long> numbers) {
    static final Founders NONE = new Founders(Map.of());
    /** So many founders fit into a handshake. In a larger cluster, only those with the lowest IDs draw a number. */
    static final int COUNT_MAX = 25;

    private static final long UNKNOWN = 0;

    Founders {
        numbers = Map.copyOf(numbers);
    }

    /** {@code members}, before any of them has drawn a number. */
    static Founders of(Collection<Long> members) {
        return new Founders(members.stream().sorted().limit(COUNT_MAX)
                .collect(Collectors.toMap(id -> id, _ -> UNKNOWN)));
    }

    /** These founders with a number for {@code member}, unless it has one or is no founder. */
    Founders drawn(long member, long random) {
        return filledFrom(new Founders(Map.of(member, random == UNKNOWN ? 1 : random)));
    }

    /** These founders, with the numbers that only {@code other} knows of them. */
    Founders filledFrom(Founders other) {
        Map<Long, Long> all = new HashMap<>(numbers);
        all.replaceAll((id, number) -> number == UNKNOWN ? other.number(id) : number);
        return new Founders(all);
    }

    boolean hasMajority() {
        return 2 * numbers.values().stream().filter(number -> number != UNKNOWN).count() > numbers
                .size();
    }

    /** Whether the two know different numbers for one member. */
    boolean contradicts(Founders other) {
        return numbers.keySet().stream().anyMatch(id -> number(id) != UNKNOWN
                && other.number(id) != UNKNOWN && number(id) != other.number(id));
    }

    private long number(long founder) {
        return numbers.getOrDefault(founder, UNKNOWN);
    }

    void write(ByteBuffer target) {
        new TreeMap<>(numbers).forEach((id, number) -> target.putLong(id).putLong(number));
    }

    /** Reads the rest of {@code from}. */
    static Founders read(ByteBuffer from) {
        Map<Long, Long> numbers = new HashMap<>();
        while (from.hasRemaining()) {
            numbers.put(from.getLong(), from.getLong());
        }
        if (numbers.size() > COUNT_MAX) {
            throw new IllegalArgumentException(
                    "the record of how the cluster was created is invalid: it lists "
                            + numbers.size() + " initial members, but the limit is " + COUNT_MAX);
        }
        return new Founders(numbers);
    }
}
