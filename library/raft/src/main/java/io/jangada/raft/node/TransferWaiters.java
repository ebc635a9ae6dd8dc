// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import io.jangada.raft.TransferEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The callers that wait for the result of an accepted transfer. Belongs to the loop. */
final class TransferWaiters {
    private record Waiter(long target, Consumer<? super TransferEnd> end) {}

    private final List<Waiter> waiters = new ArrayList<>();

    void add(long target, Consumer<? super TransferEnd> end) {
        waiters.add(new Waiter(target, end));
    }

    /**
     * The core combines requests for the same target into one transfer, whose result goes to all of
     * them.
     */
    void tell(List<TransferEnd> ends) {
        for (int i = 0; i < ends.size(); i++) {
            TransferEnd end = ends.get(i);
            List<Waiter> told = waiters.stream()
                    .filter(waiter -> waiter.target == end.target()).toList();
            waiters.removeAll(told);
            told.forEach(waiter -> waiter.end.accept(end));
        }
    }

    /** Reports to all callers that the node has stopped and the result will stay unknown. */
    void stop(long leader) {
        List<Waiter> told = List.copyOf(waiters);
        waiters.clear();
        told.forEach(waiter -> waiter.end.accept(
                new TransferEnd(waiter.target, TransferEnd.Result.STOPPED, leader)));
    }
}
