// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.simulation.internal.kit.BrokenPromise;

/** The longest {@link Journal} that one generation of a group has acknowledged. */
final class Acknowledged {
    private static final int SHOWN_CHARS = 60;

    final int generation;
    private String longest;

    /** @param first the writes with which the generation must begin */
    Acknowledged(int generation, String first) {
        this.generation = generation;
        longest = first;
    }

    String text() {
        return longest;
    }

    /** Checks the result of a write against all others. Results may arrive in any order. */
    void add(int inGeneration, String journal) {
        if (inGeneration != generation) {
            throw new BrokenPromise("a group has one history",
                    "a member of generation " + generation
                            + " acknowledges " + end(journal) + " in generation " + inGeneration);
        }
        if (journal.startsWith(longest)) {
            longest = journal;
        } else if (!longest.startsWith(journal)) {
            throw new BrokenPromise("an old group keeps its writes",
                    "a group acknowledges " + end(journal) + " after " + end(longest));
        }
    }

    private static String end(String journal) {
        return "[..." + journal.substring(Math.max(0, journal.length() - SHOWN_CHARS)) + "]";
    }
}
