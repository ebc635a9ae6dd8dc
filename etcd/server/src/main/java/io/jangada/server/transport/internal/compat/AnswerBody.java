// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.transport.internal.compat;

import com.google.protobuf.ByteString;
import io.jangada.server.answer.LongAnswer;
import io.jangada.server.call.internal.AnswerStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController.FlowControlled;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Sends a long answer on its HTTP/2 stream. Each part is made when the previous one has been written. So only one part is in memory at a
 * time, however long the answer is and however slowly the client reads. gRPC's trailers wait until the last part is queued.
 * Belongs to the connection's loop.
 *
 * @deprecated only gRPC's own server needs placeholders: a member's port is an {@link AnswerStream.Transport}
 */
@Deprecated
final class AnswerBody {
    private final SplicingFlow flow;
    private final Http2Stream stream;
    private final LongAnswer answer;
    private final Queue<FlowControlled> waiting = new ArrayDeque<>();
    private int leftBytes;
    private boolean adding;
    private boolean over;

    AnswerBody(SplicingFlow flow, Http2Stream stream, LongAnswer answer) {
        this.flow = flow;
        this.stream = stream;
        this.answer = answer;
        this.leftBytes = answer.bytes();
    }

    /** Keeps {@code payload} for later if it must follow the answer. */
    boolean keepForLater(FlowControlled payload) {
        return !adding && waiting.add(payload);
    }

    /**
     * Asks for the next part. The part is added by a timer, not as a normal task: Netty runs up to 64 tasks in a row before it serves its
     * connections again.
     */
    void pull() {
        EventExecutor loop = context().executor();
        answer.next(part -> loop.execute(() -> {
            var ignored = loop.schedule(() -> add(part), 1, TimeUnit.NANOSECONDS);
        }));
    }

    private ChannelHandlerContext context() {
        return flow.channelHandlerContext();
    }

    private void add(ByteString part) {
        if (over) {
            return;
        }
        if (part.isEmpty() || part.size() > leftBytes) {
            /* The length of the message is already written. The reset tells the client that the message is incomplete. */
            flow.writeReset(stream);
            context().flush();
            return;
        }
        leftBytes -= part.size();
        adding = true;
        ChannelFuture written = flow.encoder().writeData(context(), stream.id(),
                Unpooled.wrappedBuffer(part.asReadOnlyByteBuffer()), 0, false,
                context().newPromise());
        adding = false;
        if (leftBytes == 0) {
            over = true;
            flow.ended(stream);
            waiting.forEach(payload -> flow.addFlowControlled(stream, payload));
        } else {
            written.addListener(done -> {
                if (done.isSuccess()) {
                    pull();
                }
            });
        }
        flow.flush();
    }

    /** The stream is closed. Drops everything that was still to be written. */
    void cancel() {
        over = true;
        Http2Exception closed = Http2Exception.streamError(stream.id(), Http2Error.STREAM_CLOSED,
                "stream closed before its response was written");
        waiting.forEach(payload -> payload.error(context(), closed));
        waiting.clear();
    }
}
