// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Sends an operation to one host, and does not repeat it. Belongs to the client's loop. */
final class SingleAttempt implements Pending {
    private final Attempt attempt;

    /** Completes {@code outcome}, and then calls {@code ended} with a result that only says that the request is over. */
    SingleAttempt(Host host, Route route, Operation operation, CompletableFuture<Outcome> outcome,
            Consumer<CallResult> ended) {
        attempt = new Attempt(host, route, operation, (_, answer) -> {
            outcome.complete(answer);
            ended.accept(new CallResult.Unknown(
                    "internal placeholder: the caller has already received the result of this request"));
        });
    }

    @Override
    public void start() {
        attempt.host().send(attempt);
    }

    @Override
    public CallResult.Refused obstacle() {
        return new CallResult.Refused(Refusal.UNAVAILABLE, "the host did not respond");
    }

    @Override
    public void giveUp(CallResult.Refused refusal) {
        attempt.host().withdraw(attempt);
        attempt.fail(attempt.isSent() ? Failure.UNKNOWN : Failure.UNREACHABLE,
                refusal.explanation());
    }
}
