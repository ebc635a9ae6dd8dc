// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.linear;

/**
 * One call of an object. Immutable.
 *
 * @param id the ID by which the result names the call
 * @param callNanos time of the call
 * @param returnNanos time of the return; ignored if the outcome is unknown
 * @param input the call's argument
 * @param outcome the call's outcome
 * @param <I> type of the arguments
 * @param <O> type of the answers
 */
public record Call<I, O>(int id, long callNanos, long returnNanos, I input, Outcome<O> outcome) {

    /**
     * The outcome of a call.
     *
     * @param <O> type of the answers
     */
    public sealed interface Outcome<O> {}

    /**
     * The call returned an answer.
     *
     * @param output the answer
     * @param <O> type of the answers
     */
    public record Told<O>(O output) implements Outcome<O> {}

    /**
     * Nobody saw an answer. The call takes effect at some time after it began, or never.
     *
     * @param <O> type of the answers
     */
    public record Unknown<O>() implements Outcome<O> {}

    /** Whether nobody saw an answer. */
    public boolean isUnknown() {
        return outcome instanceof Unknown<O>;
    }
}
