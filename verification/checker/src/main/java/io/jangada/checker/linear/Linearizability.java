// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.linear;

import io.jangada.checker.linear.LinearResult.Answer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Searches for a linearization: an order of the calls that the model allows. If one call returned
 * before another began, it must come first in that order (Wing and Gong 1993). The search remembers
 * the configurations that it has visited, and visits none twice (Lowe 2017).
 *
 * <p>Thread-safe: keeps nothing between calls.
 */
public final class Linearizability {
    /** The default for the number of configurations that a search remembers before it gives up. */
    public static final int STATES_MAX = 1_000_000;

    private Linearizability() {}

    /** Searches for a linearization of {@code calls} with the limit {@link #STATES_MAX}. */
    public static <S, I, O> LinearResult check(Model<S, I, O> model, List<Call<I, O>> calls) {
        return check(model, calls, STATES_MAX);
    }

    /**
     * Searches for a linearization of {@code calls}.
     *
     * @param statesMax the maximum number of configurations to remember. Each takes about 250
     *     bytes and a state. The search remembers fewer if there are more than 1,000 calls, because
     *     each configuration has one bit for each call. Beyond the limit the answer is
     *     {@link Answer#UNKNOWN}
     */
    public static <S, I, O> LinearResult check(Model<S, I, O> model, List<Call<I, O>> calls,
            int statesMax) {
        return new Search<>(model, calls, statesMax).run();
    }

    /**
     * Searches for a linearization for each object separately. That is enough, because
     * linearizability is local: the whole is linearizable if every part is.
     *
     * @param objectOf returns the object of a call
     * @param statesMax the limit for each object
     */
    public static <S, I, O, K> LinearResult check(Model<S, I, O> model, List<Call<I, O>> calls,
            Function<Call<I, O>, K> objectOf, int statesMax) {
        Map<K, List<Call<I, O>>> parts = new LinkedHashMap<>();
        for (Call<I, O> call : calls) {
            parts.computeIfAbsent(objectOf.apply(call), _ -> new ArrayList<>()).add(call);
        }
        LinearResult worst = new LinearResult(Answer.OK, List.of());
        for (List<Call<I, O>> part : parts.values()) {
            LinearResult result = check(model, part, statesMax);
            if (result.answer() == Answer.ILLEGAL) {
                return result;
            }
            if (worst.answer() == Answer.OK) {
                worst = result;
            }
        }
        return worst;
    }
}
