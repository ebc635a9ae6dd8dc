// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A turn, or the wish for one. The scheduler's lock guards its fields. */
final class Claim extends Chain.Link<Claim> implements Turn {
    /** The stream window lets this much of a request arrive before it has a turn. */
    private static final int WINDOW_BYTES = 64 << 10;

    final Call call;
    final Lane lane;
    /** Whether the turn is for a message of a response stream, or for a request that is still at its client. */
    final boolean isStreamed;
    long amount;
    /** Whether the turn lasts until the client has sent or read more. */
    boolean needsClient;
    /** Orders the claims of a {@link Line}. */
    long place;
    /** Null unless the claim waits. */
    @Nullable
    Wait wait;

    record Wait(long sinceNanos, Executor executor, Consumer<Turn> work) {}

    Claim(Call call, Lane lane, long amount) {
        this.call = call;
        this.lane = lane;
        this.amount = amount;
        this.isStreamed = lane == Lane.LARGE_REQUESTS
                ? amount > WINDOW_BYTES
                : lane.isResponses() && call.isStream;
    }

    boolean isArrivedRequest() {
        return lane == Lane.LARGE_REQUESTS && wait == null && !needsClient;
    }

    @Override
    public void resize(long newAmount) {
        call.scheduler.resize(this, newAmount);
    }

    @Override
    public void arrived() {
        synchronized (call.scheduler) {
            call.setNeedsClient(this, false);
        }
    }

    @Override
    public void proposed(long bytes) {
        call.scheduler.proposed(this, bytes);
    }

    @Override
    public void end() {
        call.scheduler.end(this);
    }
}
