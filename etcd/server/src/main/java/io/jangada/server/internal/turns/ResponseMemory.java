// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.turns;

import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A call's turn for the memory of one response. The call gives its turn back before it asks for a larger one. So it never waits while it
 * holds memory, and never grows beyond its share. For one thread at a time.
 *
 * <p>A response is streamed if it would need more than 16 MiB, or more than a quarter of {@code --max-pending-response-bytes}. So is a
 * large list on a busy member: a quarter of the memory for large responses is in use, or a quarter of the client's or connection's share.
 * {@code RangeStream} then sends messages of about 100 KB.
 */
public final class ResponseMemory {
    /** A read may hold this much {@link Allowance} before it has a turn. The number of threads bounds the sum. */
    public static final long FIRST_BYTES = 256 << 10;
    private static final long WHOLE_BYTES_MAX = 16 << 20;

    private final ScheduledCall<?> call;
    private final Ticket ticket;
    private @Nullable Turn turn;
    private long turnBytes;

    public ResponseMemory(ScheduledCall<?> call) {
        this.call = call;
        this.ticket = call.ticket();
    }

    /** The {@link Allowance} up to which the member builds a response as a whole, although it could send parts. */
    public static long wholeBytesMax(Ticket ticket) {
        return Math.clamp(ticket.capacity(Lane.LARGE_RESPONSES) / 2, FIRST_BYTES, WHOLE_BYTES_MAX);
    }

    /** Like {@link #wholeBytesMax}, but small while memory is scarce. Each further slow reader then keeps only a page. */
    public static long wholeBytesNow(Ticket ticket) {
        return ticket.isScarce(Lane.LARGE_RESPONSES) ? FIRST_BYTES : wholeBytesMax(ticket);
    }

    /**
     * Covers the objects of a response that is being built.
     *
     * @throws NoTurn if the memory is not free
     */
    public void growTo(long bytes) {
        if (bytes > FIRST_BYTES) {
            cover(bytes);
        }
    }

    /**
     * Makes sure that the call has a turn for at least {@code bytes}.
     *
     * @throws NoTurn if the memory is not free
     */
    public void cover(long bytes) {
        if (!maybeCover(bytes)) {
            throw new NoTurn(Lane.ofResponse(bytes), bytes);
        }
    }

    /** Like {@link #cover}, but returns whether the memory was free. */
    public boolean maybeCover(long bytes) {
        if (turn == null || bytes > turnBytes) {
            end();
            turn = ticket.maybeTake(Lane.ofResponse(bytes), bytes);
            turnBytes = bytes;
        }
        return turn != null;
    }

    /** Like {@link #cover}, and gives back the rest of a larger turn. */
    public void keep(long bytes) {
        cover(bytes);
        Objects.requireNonNull(turn).resize(bytes);
        turnBytes = bytes;
    }

    /** Runs {@code work}, which must not block, when the call has a turn for {@code bytes}. */
    public void await(long bytes, Runnable work) {
        end();
        Runnable guarded = call.guarded(work);
        ticket.ask(Lane.ofResponse(bytes), bytes, call.loop(), given -> {
            turn = given;
            turnBytes = bytes;
            guarded.run();
        });
    }

    /** Gives the turn back, if the call has one. */
    public void end() {
        if (turn != null) {
            turn.end();
            turn = null;
        }
    }
}
