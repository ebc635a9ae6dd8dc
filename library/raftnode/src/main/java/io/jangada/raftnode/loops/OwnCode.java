// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import io.jangada.raft.model.InvariantViolation;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** Calls the application's code for a snapshot. That changes no state, so the group outlives a failure. */
public final class OwnCode {
    private OwnCode() {}

    /** Returns the result of {@code code}, or gives its failure to {@code failed}. A broken invariant or a full heap is still thrown. */
    public static <T> Optional<T> attempt(Callable<T> code, Consumer<Exception> failed) {
        try {
            return Optional.of(code.call());
        } catch (InvariantViolation ours) {
            throw ours;
        } catch (Exception own) {
            failed.accept(own);
        } catch (StackOverflowError | LinkageError | AssertionError own) {
            failed.accept(new IllegalStateException(
                    "the state machine threw an Error while writing a snapshot", own));
        }
        return Optional.empty();
    }
}
