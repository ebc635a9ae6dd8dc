// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The recoveries in place of one group, as far as a host knows them. They say which generations may run (ADR 30).
 *
 * <p>A recovery replaces all those that its host knew. The others <em>stand</em>. If one stands, its generation and the later ones are
 * valid. If several stand, they are <em>rivals</em>, and none of them is valid: a higher generation proves neither a later decision nor
 * better data. Immutable.
 *
 * @param recoveries each recovery, and whether another one has replaced it
 */
public record Lineage(NavigableMap<Recovery, Boolean> recoveries) {
    /** A further recovery drops the oldest. */
    static final int RECOVERIES_MAX = 100;
    /** The lineage of a group that nobody has recovered. */
    public static final Lineage NONE = new Lineage(new TreeMap<>());

    /**
     * One decision of an operator.
     *
     * @param survivor 0 if only a term tells of this recovery, because an earlier release has made or reported it
     * @param nonce a random number: two copies of one disk would begin the same generation
     */
    public record Recovery(int generation, long survivor,
            long nonce) implements Comparable<Recovery> {

        private static final Comparator<Recovery> ORDER = Comparator
                .comparingInt(Recovery::generation)
                .thenComparingLong(Recovery::survivor).thenComparingLong(Recovery::nonce);

        private static Recovery anonymous(int generation) {
            return new Recovery(generation, 0, 0);
        }

        private boolean isAnonymous() {
            return survivor == 0;
        }

        @Override
        public int compareTo(Recovery that) {
            return ORDER.compare(this, that);
        }

        @Override
        public String toString() {
            return "generation " + generation
                    + (isAnonymous() ? "" : " of member " + Long.toHexString(survivor));
        }
    }

    public Lineage {
        NavigableMap<Recovery, Boolean> kept = new TreeMap<>(recoveries);
        for (Recovery named : recoveries.keySet()) {
            if (!named.isAnonymous()
                    && Boolean.TRUE.equals(kept.remove(Recovery.anonymous(named.generation())))) {
                kept.put(named, true);
            }
        }
        while (kept.size() > RECOVERIES_MAX) {
            kept.pollFirstEntry();
        }
        recoveries = Collections.unmodifiableNavigableMap(kept);
    }

    /** The recovery to which {@code term} belongs, if there is one. */
    public static Lineage ofTerm(long term) {
        return Generations.isRecovered(term)
                ? new Lineage(
                        new TreeMap<>(Map.of(Recovery.anonymous(Generations.of(term)), false)))
                : NONE;
    }

    /** All that this lineage and {@code other} know. */
    public Lineage merge(Lineage other) {
        NavigableMap<Recovery, Boolean> all = new TreeMap<>(recoveries);
        other.recoveries.forEach(
                (recovery, isReplaced) -> all.merge(recovery, isReplaced, Boolean::logicalOr));
        return new Lineage(all);
    }

    /** The lineage after {@code next}, whose generation is above {@link #newest}. */
    public Lineage replacedBy(Recovery next) {
        NavigableMap<Recovery, Boolean> all = new TreeMap<>(Map.of(next, false));
        recoveries.keySet().forEach(recovery -> all.put(recovery, true));
        return new Lineage(all);
    }

    public boolean isEmpty() {
        return recoveries.isEmpty();
    }

    /** The highest recovered generation; 0 if there is none. */
    public int newest() {
        return isEmpty() ? 0 : recoveries.lastKey().generation();
    }

    /** The first term of {@link #newest}; 0 if there is none. */
    public long newestTerm() {
        return isEmpty() ? 0 : Generations.recoveredStart(newest()).term();
    }

    /** Whether a recovery has begun the generation of {@code term}, or a later one. */
    public boolean reaches(long term) {
        return !isEmpty() && Generations.of(term) <= newest();
    }

    /**
     * The recoveries that nobody has replaced, in the order of their generations. Earlier releases did not record what a recovery replaced.
     * Among their recoveries, their rule stays: the highest generation stands.
     */
    public List<Recovery> standing() {
        return recoveries.entrySet().stream().filter(entry -> !entry.getValue())
                .map(Map.Entry::getKey)
                .filter(one -> !one.isAnonymous() || recoveries.tailMap(one, false).keySet()
                        .stream().noneMatch(Recovery::isAnonymous))
                .toList();
    }

    /** Whether several recoveries have begun the generation of {@code term}, because their survivors knew different pasts. */
    public boolean isAmbiguous(long term) {
        return recoveries.keySet().stream().filter(one -> one.generation() == Generations.of(term))
                .count() > 1;
    }

    public boolean hasRivals() {
        return standing().size() > 1;
    }

    /** The lowest valid {@linkplain Generations range} of terms. */
    public int rangeMin() {
        return Generations.range(newestTerm()) + (hasRivals() ? 1 : 0);
    }

    /** Whether {@code term} belongs to a valid generation. */
    public boolean admits(long term) {
        return Generations.range(term) >= rangeMin();
    }

    public void write(FieldWriter out) {
        out.list(recoveries.entrySet(), entry -> out.int32(entry.getKey().generation())
                .int64(entry.getKey().survivor()).int64(entry.getKey().nonce())
                .flag(entry.getValue()));
    }

    public static Lineage read(FieldReader in) {
        NavigableMap<Recovery, Boolean> all = new TreeMap<>();
        in.list(RECOVERIES_MAX, () -> Map.entry(readRecovery(in), in.flag()))
                .forEach(entry -> all.put(entry.getKey(), entry.getValue()));
        return new Lineage(all);
    }

    private static Recovery readRecovery(FieldReader in) {
        int generation = in.int32();
        if (generation < 1 || generation > Generations.MAX) {
            throw new MalformedFieldException(
                    "malformed data: the generation number in the record of a disaster recovery is "
                            + generation
                            + ", must be between 1 and " + Generations.MAX);
        }
        return new Recovery(generation, in.int64(), in.int64());
    }
}
