// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;

/** One operation on its way to one host. Belongs to the client's loop. */
final class Attempt {
    private final Host host;
    private final Route route;
    private final Operation operation;
    private final Exchange exchange;
    /** The ID of the request; 0 until the connection has taken it. */
    private long id;

    Attempt(Host host, Route route, Operation operation, Exchange exchange) {
        this.host = host;
        this.route = route;
        this.operation = operation;
        this.exchange = exchange;
    }

    Host host() {
        return host;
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
            fail(Failure.UNKNOWN, "the reply does not fit the request");
            return;
        }
        route.learn(host, reply.placement());
        exchange.answered(this, reply.outcome());
    }

    void fail(Failure failure, String explanation) {
        exchange.answered(this, new Outcome.Failed(failure, explanation));
    }
}
