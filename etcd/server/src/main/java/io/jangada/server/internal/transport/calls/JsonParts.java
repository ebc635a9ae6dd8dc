// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.Status;
import io.jangada.server.internal.call.LongAnswer;
import io.jangada.server.internal.scheduler.Turn;
import io.jangada.server.internal.text.ScriptMessages;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a long response as JSON. It prints one short piece when the socket has taken the previous one. So the text is never in memory as a
 * whole, and the loop serves its other connections between two pieces. Belongs to the connection's loop, unless a method says otherwise.
 */
final class JsonParts {
    private static final Logger LOGGER = LoggerFactory.getLogger(JsonParts.class);
    /** The encoded bytes that become one piece of text. */
    private static final int PIECE_BYTES = 24 << 10;

    private final LocalCall<?, ?> call;
    private final EventExecutor loop;
    private final LongAnswer answer;
    private final JsonPrinter printer;
    private int leftBytes;

    /** A part of the encoded response, and the turn that counts it with one piece of text. */
    private record Part(ByteString bytes, Turn turn) {}

    /** A response that is already encoded. It comes at once, so it counts while the service still has its turn. */
    record Whole(ByteString encoded) implements LongAnswer {
        @Override
        public int bytes() {
            return encoded.size();
        }

        @Override
        public void next(Consumer<ByteString> part) {
            part.accept(encoded);
        }
    }

    JsonParts(LocalCall<?, ?> call, EventExecutor loop, Descriptor type, LongAnswer answer) {
        this.call = call;
        this.loop = loop;
        this.answer = answer;
        this.printer = new JsonPrinter(type, answer.bytes());
        this.leftBytes = answer.bytes();
    }

    /** Asks for the next part. For a {@link Whole}, the thread that answers may call it. */
    void pull() {
        answer.next(bytes -> {
            Part part = new Part(bytes,
                    call.ticket().sending(bytes.size() + 2L * Math.min(bytes.size(), PIECE_BYTES)));
            call.later(() -> {
                if (bytes.isEmpty() || bytes.size() > leftBytes) {
                    call.reset();
                } else {
                    soon(() -> write(part, 0));
                }
            });
        });
    }

    /* A timer runs the step, since Netty runs many tasks in a row before it serves its connections again. */
    private void soon(Runnable step) {
        loop.schedule(() -> {
            if (!call.isOver() && !call.ticket().isClosed()) {
                step.run();
            }
        }, 1, TimeUnit.NANOSECONDS).addListener(done -> {
            if (!done.isSuccess() && !done.isCancelled()) {
                LOGGER.warn(ScriptMessages.REQUEST_FAILED, done.cause());
                call.reset();
            }
        });
    }

    private void write(Part part, int from) {
        int to = from + Math.min(PIECE_BYTES, part.bytes.size() - from);
        ByteBuf text = printer.print(part.bytes.substring(from, to));
        leftBytes -= to - from;
        part.turn.resize((long) part.bytes.size() + text.capacity());
        ChannelFuture written = call.writePart(text);
        if (leftBytes == 0) {
            call.writeEnd(Status.OK);
            return;
        }
        written.addListener(done -> {
            if (!done.isSuccess()) {
                call.reset();
            } else if (to < part.bytes.size()) {
                soon(() -> write(part, to));
            } else {
                part.turn.end();
                soon(this::pull);
            }
        });
    }
}
