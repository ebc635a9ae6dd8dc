// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raftnode.ChangeResult;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One call of {@code Membership} in progress. It runs its steps one after the other, and checks the
 * current step until that is done or ends the call. Belongs to the node loop, except {@link #end},
 * which any thread may call.
 */
public final class MembershipCall {

    /** The result of checking a step. */
    public sealed interface Verdict {
        /** The step is done, and the next one begins. */
        record Next() implements Verdict {}

        /** The step must be checked again, at the next tick or earlier. */
        record Wait() implements Verdict {}

        /** The call ends with a result. */
        record End(ChangeResult result) implements Verdict {}
    }

    /** A step of a call. */
    public interface Step {
        /**
         * Starts or checks the step. Called when its turn comes, and then at least at each tick.
         */
        public Verdict advance(MembershipView view);
    }

    private final ArrayDeque<Step> steps;
    private final CompletableFuture<ChangeResult> future;

    public MembershipCall(List<Step> steps, CompletableFuture<ChangeResult> future) {
        this.steps = new ArrayDeque<>(steps);
        this.future = future;
    }

    public boolean isOver() {
        return future.isDone();
    }

    /** Checks the current step. Returns whether to check the next one too, with a new view. */
    public boolean advance(MembershipView view) {
        if (isOver()) {
            return false;
        }
        if (steps.isEmpty()) {
            end(new ChangeResult.Done(view.config().toConfState()));
            return false;
        }
        return switch (steps.getFirst().advance(view)) {
            case Verdict.Next() -> {
                steps.removeFirst();
                yield true;
            }
            case Verdict.Wait() -> false;
            case Verdict.End(ChangeResult result) -> {
                end(result);
                yield false;
            }
        };
    }

    public void end(ChangeResult result) {
        future.complete(result);
    }
}
