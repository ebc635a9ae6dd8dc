// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.ByteString;
import io.jangada.network.internal.ChannelTimers;
import io.jangada.server.internal.call.LongAnswer;
import io.jangada.server.internal.scheduler.Ticket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;

/**
 * Writes a long answer. It asks for each part when the socket has taken the previous one. So only one part is in memory, however slowly the
 * client reads. Belongs to the connection's loop.
 */
final class AnswerParts {
    private final Frames frames;
    private final Http2Stream stream;
    private final Ticket ticket;
    private final LongAnswer answer;
    private final Runnable end;
    private int leftBytes;

    /** {@code end} runs after the last part. */
    AnswerParts(Frames frames, Http2Stream stream, Ticket ticket, LongAnswer answer, Runnable end) {
        this.frames = frames;
        this.stream = stream;
        this.ticket = ticket;
        this.answer = answer;
        this.end = end;
        this.leftBytes = answer.bytes();
    }

    void begin() {
        write(Unpooled.buffer(Messages.PREFIX_BYTES).writeBoolean(false).writeInt(leftBytes));
    }

    private void write(ByteBuf data) {
        ChannelFuture written = frames.data(stream, data, ticket,
                ticket.sending(data.readableBytes()));
        if (leftBytes == 0) {
            end.run();
        } else {
            written.addListener(done -> {
                if (done.isSuccess()) {
                    answer.next(this::addLater);
                }
            });
        }
    }

    /* A timer adds the part, since Netty runs many tasks in a row before it serves its connections again. Any thread. */
    private void addLater(ByteString part) {
        frames.loop().execute(() -> {
            ChannelTimers.schedule(frames.channel(), () -> add(part), 1, TimeUnit.NANOSECONDS);
        });
    }

    private void add(ByteString part) {
        if (stream.state() == Http2Stream.State.CLOSED) {
            return;
        }
        if (part.isEmpty() || part.size() > leftBytes) {
            frames.reset(stream, Http2Error.INTERNAL_ERROR); // The length is written, so only a reset can tell of the failure.
        } else {
            leftBytes -= part.size();
            write(Unpooled.wrappedBuffer(part.asReadOnlyByteBuffer()));
        }
    }
}
