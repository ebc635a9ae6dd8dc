// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raftnode.Command;
import io.jangada.raftnode.loops.Interrupts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of a batch one by one. If one of them fails, the batch ends before it, and the next batch, which begins with that
 * command, fails with the same exception. So the log names the right entry, and no command runs twice: a second attempt could see what the
 * first has changed. Belongs to the apply loop.
 *
 * @param <R> the result of a command
 */
public final class OneByOne<R> {
    private @Nullable RuntimeException failure;
    private @Nullable Error error;

    /** Returns the results of the commands before the first that fails. */
    public List<R> apply(List<Command> batch, Function<Command, R> each) {
        throwAgain();
        List<R> results = new ArrayList<>(batch.size());
        for (Command command : batch) {
            try {
                results.add(each.apply(command));
                Interrupts.clear();
            } catch (RuntimeException own) {
                failure = own;
                break;
            } catch (StackOverflowError | LinkageError | AssertionError own) {
                error = own;
                break;
            }
        }
        if (results.isEmpty()) {
            throwAgain();
        }
        return results;
    }

    private void throwAgain() {
        if (failure != null) {
            throw failure;
        }
        if (error != null) {
            throw error;
        }
    }
}
