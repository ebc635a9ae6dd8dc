// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.sessions.SessionSetup;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.status.internal.StateChecksums;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Computes the checksum of this member's state after a given entry. A request ends one that still waits for another entry. Thread-safe. */
public final class OwnChecksum {
    private static final Logger LOGGER = System.getLogger(OwnChecksum.class.getName());

    private final boolean hasChecksums;
    private final @Nullable SessionSetup sessions;
    private final EntryApplier<?> applier;
    private final AtomicReference<@Nullable Request> waiting = new AtomicReference<>();

    /** @param hasChecksums false for a directory whose files differ for equal states */
    public OwnChecksum(boolean hasChecksums, @Nullable SessionSetup sessions,
            EntryApplier<?> applier) {
        this.hasChecksums = hasChecksums;
        this.sessions = sessions;
        this.applier = applier;
    }

    /**
     * The result is empty if the state has passed {@code index}, cannot be written, or still waits for the limits of its sessions. It never
     * comes if the state does not get there.
     */
    CompletableFuture<OptionalLong> at(long index) {
        Request request = new Request(index);
        Request before = waiting
                .getAndUpdate(open -> open != null && open.wantedIndex == index ? open : request);
        if (before != null && before.wantedIndex == index) {
            return before.checksum;
        }
        if (before != null) {
            before.checksum.complete(OptionalLong.empty());
            applier.forgetOver();
        }
        applier.endBatchAt(index);
        applier.await(index, request);
        return request.checksum;
    }

    private final class Request implements AppliedIndex.Waiter {
        private final CompletableFuture<OptionalLong> checksum = new CompletableFuture<>();
        private final long wantedIndex;

        Request(long wantedIndex) {
            this.wantedIndex = wantedIndex;
        }

        @Override
        public void ready(long index) {
            if (waiting.compareAndSet(this, null) && !isOver() && hasChecksums
                    && applier.index() == index
                    && (sessions == null || !sessions.lacksLoggedLimits())) {
                applier.takeStateNow(state -> checksum.complete(compute(state)),
                        _ -> checksum.complete(OptionalLong.empty()));
            } else {
                checksum.complete(OptionalLong.empty());
            }
        }

        @Override
        public boolean isOver() {
            return checksum.isDone();
        }
    }

    private static OptionalLong compute(StateSnapshot state) {
        try (state) {
            return OptionalLong.of(StateChecksums.of(state));
        } catch (IOException | RuntimeException | StackOverflowError | LinkageError
                | AssertionError failed) {
            LOGGER.log(Level.DEBUG,
                    "cannot compute the checksum of the state machine, so this member is left out when the"
                            + " members' states are compared",
                    failed); // The next snapshot fails too, and reports it.
            return OptionalLong.empty();
        }
    }
}
