// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import io.jangada.server.internal.trace.KeptTrace;
import io.jangada.server.internal.trace.Step;
import io.jangada.server.internal.trace.TraceStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Answers the page's questions about single requests. Thread-safe.
 *
 * @param isShown takes the user of a request. Timelines contain keys, so only root sees those of other users
 * @param nanos the member's clock
 */
record Requests(TraceStore store, Predicate<String> isShown, LongSupplier nanos) {

    private static final String STEPS = "requests/";

    /**
     * The answer as JSON; empty if there is none. {@code requests} lists the timelines, {@code requests/ID} has the steps that all members took
     * for one of them, and {@code next-write} lists them and asks for the timeline of the next write.
     */
    Optional<CompletableFuture<String>> answer(String question) {
        if (question.startsWith(STEPS)) {
            return store.find(question.substring(STEPS.length()))
                    .filter(kept -> isShown.test(kept.user()))
                    .map(kept -> kept.steps().thenApply(steps -> Step.json(steps).toString()));
        }
        if (question.equals("next-write")) {
            store.traceNextWrite(nanos.getAsLong());
        } else if (!question.equals("requests")) {
            return Optional.empty();
        }
        return Optional.of(CompletableFuture.completedFuture(
                "{\"recent\":" + KeptTrace.json(store.recent(), isShown) + ",\"slow\":"
                        + KeptTrace.json(store.slow(), isShown) + "}"));
    }
}
