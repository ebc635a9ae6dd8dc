// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** A call, a read or a wait of a {@link TypedGroup} has no result. Only after a {@link Refused} can you repeat a command without further checks. */
public abstract sealed class CallException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    private CallException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** The group has not applied the command, and never will. Reads and waits fail only in this way. */
    public static final class Refused extends CallException {
        @Serial
        private static final long serialVersionUID = 1;

        private final boolean retry;

        /** A refusal that may be over at the next attempt if {@code retry} is true. */
        public Refused(String message, boolean retry, @Nullable Throwable cause) {
            super(message, cause);
            this.retry = retry;
        }

        /** Whether the same request may succeed later, as after an outage. It is false for an invalid request, and after a stop or a close. */
        public boolean retry() {
            return retry;
        }
    }

    /** The group applies the command at most once: it may have done so, may do so later, or never. */
    public static final class Unknown extends CallException {
        @Serial
        private static final long serialVersionUID = 1;

        /** An unknown outcome, with its explanation for people. */
        public Unknown(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }
}
