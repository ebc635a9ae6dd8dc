// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.state.MembershipView;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a linearizable read, after which this member has applied every change that was committed before the call. A leader needs it too: it
 * may apply late, or may have been replaced. Belongs to the node loop.
 */
final class CurrentView implements MembershipStep {
    private final Supplier<CompletableFuture<ReadResult>> readIndex;
    /** Advances the call. Any thread. */
    private final Runnable resume;
    private @Nullable CompletableFuture<ReadResult> read;

    CurrentView(Supplier<CompletableFuture<ReadResult>> readIndex, Runnable resume) {
        this.readIndex = readIndex;
        this.resume = resume;
    }

    @Override
    public Verdict advance(MembershipView view) {
        if (read == null) {
            read = readIndex.get();
            var _ = read.thenRun(resume);
        }
        return switch (read.getNow(null)) {
            case null -> MembershipSteps.WAIT;
            case ReadResult.Ready _ -> MembershipSteps.NEXT;
            case ReadResult.Refused refused ->
                MembershipSteps.refused(ChangeRefusal.NOT_TAKEN, view,
                        "cannot confirm the current membership, because the linearizable read was refused: "
                                + refused.reason());
        };
    }
}
