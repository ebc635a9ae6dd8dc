// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

/**
 * Checks conditions that hold regardless of what peers and callers do. These checks are always on.
 */
public final class Invariant {
    private Invariant() {}

    /**
     * Checks {@code holds}.
     *
     * @param rule the violation in words, with a {@code %s} for each number; if it has none, the numbers are appended
     * @param first the first number of the condition
     * @param second the second number of the condition
     * @throws InvariantViolation if the condition does not hold; the member must stop, and its
     *     data stays
     */
    public static void check(boolean holds, String rule, long first, long second) {
        if (!holds) {
            throw new InvariantViolation(rule.contains("%s")
                    ? rule.replaceFirst("%s", Long.toString(first))
                            .replaceFirst("%s", Long.toString(second))
                    : rule + ": " + first + ", " + second);
        }
    }
}
