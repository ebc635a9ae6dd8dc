// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Builds a history. The caller adds each operation when it ends. Belongs to one thread. */
public final class HistoryBuilder {
    private final InitialState initial;
    private final List<Operation> operations = new ArrayList<>();
    private final List<WatchRecorder> watches = new ArrayList<>();

    HistoryBuilder(InitialState initial) {
        this.initial = initial;
    }

    /**
     * Adds an operation that ended. Pass a {@link Response.Refused} only if the store certainly did
     * not carry out the request.
     *
     * @return the operation with its new ID
     * @throws IllegalArgumentException if the response does not fit the request, or if the
     *     operation returned before its call
     */
    public Operation add(long client, long callNanos, long returnNanos, Request request,
            Response response) {
        Operation added = new Operation(operations.size(), client, callNanos, returnNanos, request,
                response);
        operations.add(added);
        return added;
    }

    /** Adds an operation that has an unknown outcome or has not ended. */
    public Operation addUnknown(long client, long callNanos, Request request) {
        return add(client, callNanos, Operation.NEVER, request, new Response.Unknown());
    }

    /** Adds a watcher. The caller passes each of its responses to the returned recorder. */
    public WatchRecorder watch(long client, long callNanos, WatchRequest request) {
        WatchRecorder added = new WatchRecorder(watches.size(), client, callNanos, request);
        watches.add(added);
        return added;
    }

    /** The number of operations so far. */
    public int operationCount() {
        return operations.size();
    }

    /** Returns the history so far. The caller can add more afterwards. */
    public History build() {
        return new History(initial, Set.of(), operations,
                watches.stream().map(WatchRecorder::watch).toList());
    }
}
