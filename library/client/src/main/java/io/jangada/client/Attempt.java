// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import java.util.function.BiConsumer;

/** One operation on its way to one host. Belongs to the client's loop. */
final class Attempt {
    private final Host host;
    private final Route route;
    private final Operation operation;
    private final BiConsumer<Attempt, Outcome> listener;
    /** The ID of the request; 0 until the connection has taken it. */
    private long id;
    private Placement placement = Placement.NONE;

    Attempt(Host host, Route route, Operation operation, BiConsumer<Attempt, Outcome> listener) {
        this.host = host;
        this.route = route;
        this.operation = operation;
        this.listener = listener;
    }

    Host host() {
        return host;
    }

    /** The directions in the host's reply; none without a reply. */
    Placement placement() {
        return placement;
    }

    long id() {
        return id;
    }

    int bodyBytes() {
        return operation.body().size();
    }

    boolean isSent() {
        return id != 0;
    }

    boolean isWait() {
        return operation instanceof Operation.Wait;
    }

    /** Whether the host itself ends this attempt in time: it is a wait, or a read that the host refuses if its query cannot begin. */
    boolean isTimedByHost() {
        return isSent() && (operation instanceof Operation.Read || isWait());
    }

    /** Returns the request. From now on, the host may have received it. */
    ClientMessage.Request sendAs(long requestId) {
        id = requestId;
        return new ClientMessage.Request(id, route.group(), route.stamp(), operation);
    }

    void replied(ClientMessage.Reply reply) {
        boolean opens = operation instanceof Operation.Open;
        if (opens
                ? reply.outcome() instanceof Outcome.Done
                : reply.outcome() instanceof Outcome.Opened) {
            fail(Failure.UNKNOWN,
                    "the host's response has the wrong type for this request, so the outcome of the"
                            + " request is unknown");
            return;
        }
        placement = reply.placement();
        route.learn(host, placement);
        listener.accept(this, reply.outcome());
    }

    void fail(Failure failure, String explanation) {
        listener.accept(this, new Outcome.Failed(failure, explanation));
    }
}
