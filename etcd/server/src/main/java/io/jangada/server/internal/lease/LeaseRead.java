// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.turns.ReaderTurn;
import io.jangada.server.internal.turns.ResponseMemory;
import io.jangada.server.internal.turns.ScheduledCall;
import java.util.function.Supplier;

/**
 * A linearizable read of leases or their keys, of which there may be very many. It builds its response only when it has the memory, and holds
 * no view and no reader while it waits. Immutable.
 */
public record LeaseRead<T>(ScheduledCall<T> call, Measure<T> measure) {

    /** Measures a response without building it. */
    @FunctionalInterface
    public interface Measure<T> {
        /** Beyond {@code bytesMax}, any greater size will do, and the response is not built. */
        Measured<T> of(ReadView view, long bytesMax);
    }

    /** A response that needs {@code bytes} of memory. It can be built while its view is open. */
    public record Measured<T>(long bytes, Supplier<T> response) {}

    public void begin() {
        call.member().readIndex(
                call.context(), () -> attempt(Lane.SHORT_READS, new ResponseMemory(call)),
                call::fail);
    }

    private void attempt(Lane readers, ResponseMemory memory) {
        ReaderTurn.ask(call, readers, reader -> {
            try (ReadView view = call.member().store().view()) {
                long bytesMax = reader.isLong() ? Long.MAX_VALUE : ResponseMemory.FIRST_BYTES;
                Measured<T> measured = measure.of(view, bytesMax);
                long bytes = measured.bytes();
                if (bytes > bytesMax) {
                    memory.end();
                    attempt(Lane.LONG_READS, memory);
                } else if (memory.maybeCover(bytes)) {
                    call.out().onNext(measured.response().get());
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
