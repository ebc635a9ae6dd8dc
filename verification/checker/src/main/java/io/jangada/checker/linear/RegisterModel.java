// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.linear;

import java.util.Optional;

/** A register that holds a number, 0 at first, with compare-and-set. Immutable. */
public final class RegisterModel
        implements
            Model<Long, RegisterModel.Input, RegisterModel.Output> {

    /** A call of the register. */
    public sealed interface Input {}

    /** Reads the number. */
    public record Read() implements Input {}

    /**
     * Replaces the number.
     *
     * @param value the new number
     */
    public record Write(long value) implements Input {}

    /**
     * Replaces the number if it has the expected value.
     *
     * @param expected the expected number
     * @param value the new number
     */
    public record CompareAndSet(long expected, long value) implements Input {}

    /** An answer of the register. */
    public sealed interface Output {}

    /**
     * The register returned its number.
     *
     * @param value the number
     */
    public record Value(long value) implements Output {}

    /** The register replaced its number. */
    public record Written() implements Output {}

    /** The register had another number than expected. */
    public record Unequal() implements Output {}

    /** Creates the model. */
    public RegisterModel() {}

    @Override
    public Long initial() {
        return 0L;
    }

    @Override
    public Optional<Long> step(Long state, Input input, Output output) {
        boolean isLegal = switch (input) {
            case Read _ -> output.equals(new Value(state));
            case Write _ -> output instanceof Written;
            case CompareAndSet(long expected, long _) -> expected == state
                    ? output instanceof Written
                    : output instanceof Unequal;
        };
        return isLegal ? effect(state, input) : Optional.empty();
    }

    @Override
    public Optional<Long> effect(Long state, Input input) {
        return Optional.of(switch (input) {
            case Read _ -> state;
            case Write(long value) -> value;
            case CompareAndSet(long expected, long value) -> expected == state ? value : state;
        });
    }
}
