// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.checker.history.History;
import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.client.Recorder;
import io.jangada.simulation.wire.EtcdWords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Adds the true outcomes of requests whose clients got no answer. The simulator knows them from the
 * applied entries. If the completed history is correct, so is the history that the clients saw. It
 * also leaves the checker nothing to guess; with many unknown outcomes there would be too many
 * possibilities.
 */
public final class TrueOutcomes {
    /** The outcomes, by the number in the proposal. */
    private final Map<Long, Response> outcomes = new HashMap<>();
    /** For each operation without an answer, the number of its proposal. */
    private final Map<Integer, Long> untold = new HashMap<>();
    /** The entry of a large deletion returns no key-values. Its member reads them from the history instead. */
    private final Set<Long> withoutPrevKvs = new HashSet<>();
    private long lastNumber;

    /** Returns the number for a new proposal; never 0. */
    public long number() {
        return ++lastNumber;
    }

    public boolean isApplied(long number) {
        return outcomes.containsKey(number);
    }

    /** Records that the cluster applied the proposal {@code number}. */
    public void applied(long number, InternalRaftRequest entry, ApplyResult result) {
        if (entry.hasDeleteRange() && !entry.getDeleteRange().getPrevKv()) {
            withoutPrevKvs.add(number);
        }
        outcomes.put(number, switch (result) {
            case ApplyResult.Done(MessageLite response, long revision) ->
                EtcdWords.response(response, revision);
            case ApplyResult.Rejected(EtcdError error) -> Recorder.failure(error);
        });
    }

    /**
     * Records that the client got no answer to {@code operation}, whose proposal has
     * {@code number}.
     */
    public void untold(Operation operation, long number) {
        untold.put(operation.id(), number);
    }

    /**
     * Returns {@code told} with all outcomes. Call it after the cluster has applied its last entry.
     */
    public History of(History told, long nowNanos) {
        List<Operation> operations = new ArrayList<>();
        for (Operation each : told.operations()) {
            Long number = untold.get(each.id());
            operations.add(number == null
                    ? each
                    : new Operation(each.id(), each.client(), each.callNanos(), nowNanos,
                            proposed(each.request(), number), outcomes.getOrDefault(number,
                                    new Response.Refused(Response.Reason.OTHER))));
        }
        return new History(told.initial(), told.omitted(), operations, told.watches());
    }

    private Request proposed(Request request, long number) {
        return request instanceof Request.DeleteRange deletion && withoutPrevKvs.contains(number)
                ? new Request.DeleteRange(deletion.range(), false)
                : request;
    }
}
