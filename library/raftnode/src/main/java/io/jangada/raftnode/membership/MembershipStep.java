// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.state.MembershipView;

/** A step of a call of {@code Membership}. Belongs to the node loop. */
interface MembershipStep {
    /** The result of checking a step. */
    sealed interface Verdict {
        /** The step is done, and the next one begins. */
        record Next() implements Verdict {}

        /** The step must be checked again, at the next tick or earlier. */
        record Wait() implements Verdict {}

        /** The call ends with a result. */
        record End(ChangeResult result) implements Verdict {}
    }

    /** Starts or checks the step. Called when its turn comes, and then at least at each tick. */
    Verdict advance(MembershipView view);
}
