// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.stub.StreamObserver;
import io.jangada.mvcc.ReadView;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.jangada.server.member.LocalMember;
import io.jangada.server.trace.RequestTrace;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A call that reads leases or their keys, of which there may be very many. It reads on a reader thread, when the scheduler gives it a turn.
 * It holds no view and no reader while it waits. Immutable.
 */
record LeaseCall<T>(LocalMember member, Ticket ticket, StreamObserver<T> out) {

    /** Measures a response without building it. */
    @FunctionalInterface
    interface Size {
        /** The memory that the response needs. Beyond {@code bytesMax}, any greater number will do. */
        long bytes(ReadView view, long bytesMax);
    }

    /** Sends the {@code response} of a linearizable read. It builds the response only when it has the memory. */
    void answer(Size size, Function<ReadView, T> response) {
        member.readIndex(() -> attempt(Lane.SHORT_READS, size, response),
                error -> out.onError(error.exception()));
    }

    private void attempt(Lane readers, Size size, Function<ReadView, T> response) {
        long bytesMax = readers == Lane.SHORT_READS ? Lane.SMALL_BYTES_MAX : Long.MAX_VALUE;
        read(readers, view -> {
            long bytes = size.bytes(view, bytesMax);
            if (bytes > bytesMax) {
                attempt(Lane.LONG_READS, size, response);
                return;
            }
            Turn memory = ticket.maybeTake(Lane.ofResponse(bytes), bytes);
            if (memory != null) {
                send(response.apply(view), memory);
                return;
            }
            ticket.ask(Lane.ofResponse(bytes), bytes, member.loop(), later -> read(readers, newer -> {
                later.resize(size.bytes(newer, Long.MAX_VALUE));
                send(response.apply(newer), later);
            }));
        });
    }

    private void send(T response, Turn memory) {
        out.onNext(response);
        out.onCompleted();
        memory.end();
    }

    /** Runs {@code work} on a reader of {@code lane}, unless the call ends first. If that fails, the client gets an error. */
    void read(Lane lane, Consumer<ReadView> work) {
        Executor readers = lane == Lane.SHORT_READS ? member.shortReaders() : member.readers();
        Runnable read = RequestTrace.carry(Unexpected.guarded(() -> {
            try (ReadView view = member.store().view()) {
                work.accept(view);
            }
        }, out));
        ticket.ask(lane, 1, member.loop(), turn -> {
            try {
                readers.execute(() -> {
                    if (!ticket.isClosed()) {
                        read.run();
                    }
                    turn.end();
                });
            } catch (RejectedExecutionException full) {
                turn.end();
                out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
            }
        });
    }
}
