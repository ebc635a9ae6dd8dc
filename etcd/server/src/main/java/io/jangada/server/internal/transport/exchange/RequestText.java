// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the text of a request, and counts its memory: an HTTP body, or one message after the other of a web socket. A large text needs a
 * turn. While it {@linkplain #isWaiting waits}, the owner keeps the rest at the client by flow control. Belongs to the connection's loop.
 */
public final class RequestText {
    /** The parser's peak: the text as bytes and as a string, the strings in JSON's objects with their builder, and the request. */
    public static final int COPIES = 5;

    private final Ticket ticket;
    private final Executor loop;
    private final int bytesMax;
    private final Runnable onTurn;
    private ByteString text = ByteString.EMPTY;
    private @Nullable Turn turn;
    private boolean isWaiting;
    /** The memory that the ticket counts outside a turn. */
    private long heldBytes;

    /** A whole text. Its new owner counts it, and ends the turn. */
    public record Complete(String text, @Nullable Turn turn) {}

    /** {@code onTurn} runs when a wait is over. */
    public RequestText(Ticket ticket, Executor loop, int bytesMax, Runnable onTurn) {
        this.ticket = ticket;
        this.loop = loop;
        this.bytesMax = bytesMax;
        this.onTurn = onTurn;
    }

    /** Prepares for a text of {@code bytes}. Returns false if that is too long. */
    boolean expect(long bytes) {
        if (bytes > Lane.SMALL_BYTES_MAX && bytes <= bytesMax) {
            askForTurn(bytes);
        }
        return bytes <= bytesMax;
    }

    /** Appends a copy of {@code data}. Returns false if the text would be too long. */
    public boolean add(ByteBuf data) {
        if (data.readableBytes() > bytesMax - text.size()) {
            return false;
        }
        text = text.concat(UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(data)));
        return true;
    }

    /** Counts the text, and {@code undecodedBytes} more that a decoder holds. A text of unknown length may become the longest. */
    public void count(long undecodedBytes) {
        long bytes = text.size() + undecodedBytes;
        if (bytes > Lane.SMALL_BYTES_MAX) {
            askForTurn(bytesMax);
        }
        hold(turn == null ? bytes : 0);
    }

    private void askForTurn(long bytes) {
        if (turn != null || isWaiting) {
            return;
        }
        ticket.ask(Lane.LARGE_REQUESTS, bytes * COPIES, loop, given -> {
            turn = given;
            hold(0);
            if (isWaiting) {
                isWaiting = false;
                onTurn.run();
            }
        });
        isWaiting = turn == null;
    }

    private void hold(long bytes) {
        if (bytes != heldBytes) {
            ticket.hold(bytes - heldBytes);
            heldBytes = bytes;
        }
    }

    /** Ends a turn that has come after its text was taken, unless the next text needs it. */
    public void endNeedlessTurn(long undecodedBytes) {
        if (turn != null && text.size() + undecodedBytes <= Lane.SMALL_BYTES_MAX) {
            turn.end();
            turn = null;
        }
    }

    public boolean isWaiting() {
        return isWaiting;
    }

    public boolean hasTurn() {
        return turn != null;
    }

    /** Takes the text, which is complete. The next one may begin. */
    public Complete take() {
        Complete whole = new Complete(text.toStringUtf8(), turn);
        if (turn != null) {
            turn.resize((long) text.size() * COPIES);
            turn.arrived();
            turn = null;
        }
        drop();
        return whole;
    }

    /** Frees the text. */
    void drop() {
        text = ByteString.EMPTY;
        hold(0);
        endNeedlessTurn(0);
    }
}
