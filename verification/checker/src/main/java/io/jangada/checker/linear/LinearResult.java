// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.linear;

import java.util.List;

/**
 * The result of the search for a linearization. Immutable.
 *
 * @param answer whether there is a linearization
 * @param prefix the IDs of the calls of the longest linearization found, in order; if the calls
 *     were split by object, those of the object that decided the answer
 */
public record LinearResult(Answer answer, List<Integer> prefix) {

    /** Copies the list. */
    public LinearResult {
        prefix = List.copyOf(prefix);
    }

    /** Whether there is a linearization. */
    public enum Answer {
        /** There is a linearization. */
        OK,
        /** There is no linearization. */
        ILLEGAL,
        /** The search reached its limit of states first. */
        UNKNOWN
    }
}
