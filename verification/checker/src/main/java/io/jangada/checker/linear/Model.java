// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.linear;

import java.util.Optional;

/**
 * A sequential specification: how an object behaves if its operations come one after the other.
 * Stateless. States must be immutable and have {@code equals} and {@code hashCode}.
 *
 * @param <S> type of the states
 * @param <I> type of the arguments
 * @param <O> type of the answers
 */
public interface Model<S, I, O> {
    /** The state before all operations. */
    S initial();

    /**
     * Returns the state after the object answered {@code input} with {@code output}. Returns
     * nothing if that answer is impossible in {@code state}.
     */
    Optional<S> step(S state, I input, O output);

    /**
     * Returns the state after {@code input}, whose answer nobody saw. Returns nothing if
     * {@code input} cannot take effect in {@code state}.
     */
    Optional<S> effect(S state, I input);
}
