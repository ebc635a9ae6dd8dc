// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

import java.util.List;
import java.util.Set;

/**
 * The requests of clients with the responses, and the events of watchers. It must contain every
 * write since the initial state, and all its times must come from one clock. Immutable.
 *
 * @param initial the state of the store before the first operation
 * @param omitted revisions whose writes were left out on purpose; the checker assumes that they
 *     changed nothing
 * @param operations the operations, in any order
 * @param watches the watchers
 */
public record History(InitialState initial, Set<Long> omitted, List<Operation> operations,
        List<Watch> watches) {
    /** Copies the collections. */
    public History {
        omitted = Set.copyOf(omitted);
        operations = List.copyOf(operations);
        watches = List.copyOf(watches);
    }

    /** Returns a builder for a history that begins with an empty store. */
    public static HistoryBuilder builder() {
        return new HistoryBuilder(InitialState.EMPTY);
    }

    /** Returns a builder for a history that begins with the store {@code initial}. */
    public static HistoryBuilder builder(InitialState initial) {
        return new HistoryBuilder(initial);
    }
}
