// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * A feature with one of its two inputs. Immutable.
 *
 * @param name such as {@code txn:small}
 * @param seed chooses the row's keys and values
 */
record Row(String name, Section section, Feature feature, int size, long seed) {
    /** The seed makes an input up to this share smaller than its feature says. */
    private static final double SHRINK_SHARE_MAX = 0.2;

    /** All rows, for a store of at most {@code keysMax} keys. */
    static List<Row> all(long seed, int keysMax) {
        List<Row> rows = new ArrayList<>();
        for (Section section : Section.values()) {
            for (Feature feature : section.features()) {
                rows.add(of(section, feature, "small", feature.small(), seed, keysMax));
                rows.add(of(section, feature, "large", feature.large(), seed, keysMax));
            }
        }
        return rows;
    }

    private static Row of(Section section, Feature feature, String input, int sizeMax, long seed,
            int keysMax) {
        String name = feature.name() + ":" + input;
        int size = sizeOf(sizeMax, seed);
        if (feature.unit().equals(Feature.STORED_KEYS)) {
            size = sizeOf(Math.min(sizeMax, keysMax), seed);
        } else if (feature.unit().equals(Feature.KEYS)) {
            size = Math.min(size, sizeOf(keysMax, seed));
        }
        return new Row(name, section, feature, size, seed * 31 + name.hashCode());
    }

    /** The size that {@code seed} chooses. Equal limits give equal sizes, so rows can share a store. */
    static int sizeOf(int sizeMax, long seed) {
        return sizeMax - (int) (sizeMax
                * new SplittableRandom(seed * 31 + sizeMax).nextDouble(SHRINK_SHARE_MAX));
    }

    /** Whether {@code word} names this row, its feature, its section or its input. */
    boolean isNamed(String word) {
        return word.equals(name) || word.equals(feature.name()) || name.endsWith(":" + word)
                || word.equalsIgnoreCase(section.name());
    }

    boolean measuresStore() {
        return feature.unit().equals(Feature.STORED_KEYS);
    }

    boolean isWarm() {
        return section != Section.COMMANDS;
    }

    String input() {
        return String.format(Locale.ROOT, "%s: %,d", feature.unit(), size);
    }
}
