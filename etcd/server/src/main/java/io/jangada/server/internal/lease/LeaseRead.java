// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.turns.ReaderTurn;
import io.jangada.server.internal.turns.ResponseMemory;
import io.jangada.server.internal.turns.ScheduledCall;
import java.util.function.Function;

/**
 * A linearizable read of leases or their keys, of which there may be very many. It builds its response only when it has the memory, and holds
 * no view and no reader while it waits. Immutable.
 */
public record LeaseRead<T>(ScheduledCall<T> call, Size size, Function<ReadView, T> response) {

    /** Measures a response without building it. */
    @FunctionalInterface
    public interface Size {
        /** The memory that the response needs. Beyond {@code bytesMax}, any greater number will do. */
        long bytes(ReadView view, long bytesMax);
    }

    public void begin() {
        call.member().readIndex(
                call.context(), () -> attempt(Lane.SHORT_READS, new ResponseMemory(call)),
                call::fail);
    }

    private void attempt(Lane readers, ResponseMemory memory) {
        ReaderTurn.ask(call, readers, reader -> {
            try (ReadView view = call.member().store().view()) {
                long bytesMax = reader.isLong() ? Long.MAX_VALUE : Lane.SMALL_BYTES_MAX;
                long bytes = size.bytes(view, bytesMax);
                if (bytes > bytesMax) {
                    memory.end();
                    attempt(Lane.LONG_READS, memory);
                } else if (memory.maybeCover(bytes)) {
                    call.out().onNext(response.apply(view));
                    call.out().onCompleted();
                    memory.end();
                } else { // The list may grow during the wait.
                    memory.await(Math.min(bytesMax, bytes + bytes / 4),
                            () -> attempt(readers, memory));
                }
            }
        });
    }
}
