// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.turns;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.server.internal.text.ScriptMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers calls whose work fails with an unexpected exception, so that no client waits for ever. */
public final class Unexpected {
    private static final Logger LOGGER = LoggerFactory.getLogger(Unexpected.class);

    private Unexpected() {}

    /**
     * Work that never leaves {@code out} without an answer: if {@code work} throws, the log gets the reason, and the client the error
     * {@code INTERNAL}.
     */
    public static Runnable guarded(Runnable work, StreamObserver<?> out) {
        return () -> {
            try {
                work.run();
            } catch (RuntimeException | LinkageError | VirtualMachineError unexpected) {
                LOGGER.warn(ScriptMessages.REQUEST_FAILED, unexpected);
                answerInternal(out);
            }
        };
    }

    /** Sends that error, unless {@code out} is already answered. */
    public static void answerInternal(StreamObserver<?> out) {
        try {
            out.onError(Status.INTERNAL
                    .withDescription("request failed unexpectedly: see the member's log")
                    .asRuntimeException());
        } catch (IllegalStateException answered) {
            LOGGER.debug("request failed after its response was sent", answered);
        }
    }
}
