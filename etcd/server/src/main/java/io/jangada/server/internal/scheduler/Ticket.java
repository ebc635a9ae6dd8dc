// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import io.grpc.MethodDescriptor;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call, as the {@link Scheduler} knows it, from its first byte in to its last byte out. The transport opens and closes the ticket, and
 * counts the bytes in transit. The service asks for a turn before it does expensive work. Thread-safe; no method blocks.
 */
public interface Ticket {
    /** For work without a client. It gets each turn at once, and counts nothing. */
    Ticket UNSCHEDULED = new Unscheduled();

    /** A turn for {@code amount}; null if the call would have to wait, or the ticket is closed. */
    @Nullable
    Turn maybeTake(Lane lane, long amount);

    /**
     * Runs {@code work} with a turn for {@code amount}: now on this thread, or after a wait on {@code executor}. The work never runs if the
     * ticket closes first. The amount may exceed the lane's capacity.
     *
     * @param executor must queue the task; if it rejects the task, the turn ends and the call is refused
     */
    void ask(Lane lane, long amount, Executor executor, Consumer<Turn> work);

    /** The amount from which {@code lane} gives no further turn. */
    long capacity(Lane lane);

    /** Whether other calls hold a quarter of {@code lane}, or of the client's or the connection's share. */
    boolean isScarce(Lane lane);

    /** Says that the call's response is a stream. Call it before the service starts. */
    void markStream();

    /** Shrinks the turns of all {@linkplain Turn#proposed proposed} writes, of any call. It works on a closed ticket too. */
    void shrinkWrites();

    /** Counts {@code bytes} more in {@link Lane#OPEN_CALLS}, or fewer if negative. This may refuse calls, also this one. */
    void hold(long bytes);

    /**
     * Counts an encoded response without a wait. The transport ends the turn when the socket has taken the response. Unless the service
     * still has its turn for the response, this may refuse calls, also this one.
     */
    Turn sending(long bytes);

    /** Counts bytes that have come from the client. */
    void received(long bytes);

    /** Counts bytes that the socket has taken. Report a large response in pieces: they show that the client still reads. */
    void sent(long bytes);

    /** Counts a request of {@code method}, and returns whether the rate limits let it pass. */
    boolean isWithinRate(MethodDescriptor<?, ?> method);

    /** Counts a refusal for load that the scheduler has not decided itself. */
    void countRefusal(Lane lane);

    /** Whether the ticket closed while the call waited for its first turn to write. The call has then proposed nothing. */
    boolean hasDroppedWrite();

    /** Whether the call is over or refused. */
    boolean isClosed();

    /** Ends the waits, and frees the memory. Further calls do nothing. */
    void close();
}
