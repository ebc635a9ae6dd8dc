// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import io.jangada.raftnode.AppliedState;
import java.io.IOException;

/**
 * What the files of a group allow its start to do. Nothing is loaded, moved or deleted before {@link #loading} runs. Immutable.
 *
 * @param held the position of the state machine after the loading
 * @param found the newest state on the disk. It differs from {@code held} only if the member waits
 * @param flaw why the member waits; otherwise empty
 * @param advice what the operator can do about the flaw; empty for the usual remedies
 */
public record StartPlan(Step step, AppliedState held, AppliedState found, String flaw,
        String advice, Loading loading) {

    /** The log's part in the start. */
    public enum Step {
        /** The log continues the state. A member that joins has neither. */
        RESUME,
        /** The member has no log, and begins one after {@code held}. */
        FOUND,
        /** The log does not continue the state. The member needs a leader, or the right files. */
        WAIT
    }

    /** Brings the state machine to {@code held}. Blocks. */
    public interface Loading {
        void run() throws IOException;
    }

    public static StartPlan resume(AppliedState held, Loading loading) {
        return new StartPlan(Step.RESUME, held, held, "", "", loading);
    }

    public static StartPlan found(AppliedState first, Loading loading) {
        return new StartPlan(Step.FOUND, first, first, "", "", loading);
    }
}
