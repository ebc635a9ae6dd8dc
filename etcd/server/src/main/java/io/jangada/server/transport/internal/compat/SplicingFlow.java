// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.transport.internal.compat;

import io.jangada.server.answer.LongAnswer;
import io.jangada.server.call.internal.AnswerStream;
import io.jangada.server.transport.internal.calls.ForwardingFlow;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The flow controller that inserts long answers into their streams, before gRPC's trailers.
 *
 * <p>{@link LongAnswerWriter} sees the bytes of a frame, but not its stream. This class sees the stream, but not the bytes. So the writer
 * calls {@link #follow} or {@link #reset} around the write of a placeholder. Belongs to the connection's loop.
 *
 * @deprecated only gRPC's own server needs placeholders: a member's port is an {@link AnswerStream.Transport}
 */
@Deprecated
final class SplicingFlow extends ForwardingFlow {
    private final Consumer<Http2Stream> onAnswer;
    private final Map<Http2Stream, AnswerBody> bodies = new HashMap<>();
    /** The long answer that follows the current write; null for most writes. */
    private @Nullable LongAnswer nextAnswer;
    /** Whether the current write resets its stream instead. */
    private boolean resetting;

    private SplicingFlow(Http2ConnectionEncoder encoder, Consumer<Http2Stream> onAnswer) {
        super(encoder);
        this.onAnswer = onAnswer;
    }

    static SplicingFlow of(Http2ConnectionEncoder encoder, Consumer<Http2Stream> onAnswer) {
        SplicingFlow flow = new SplicingFlow(encoder, onAnswer);
        flow.install(flow::cancel);
        return flow;
    }

    /** Runs {@code write}, which writes to a stream. If the stream is open, {@code answer} follows on it. */
    void follow(LongAnswer answer, Runnable write) {
        nextAnswer = answer;
        try {
            write.run();
        } finally {
            nextAnswer = null;
        }
    }

    /** Runs {@code write}, drops the frame that it writes, and resets that frame's stream. */
    void reset(Runnable write) {
        resetting = true;
        try {
            write.run();
        } finally {
            resetting = false;
        }
    }

    @Override
    public void addFlowControlled(Http2Stream stream, FlowControlled payload) {
        if (resetting) {
            writeReset(stream);
            payload.error(channelHandlerContext(), Http2Exception.streamError(stream.id(),
                    Http2Error.INTERNAL_ERROR,
                    "the stream was reset, because the client stopped reading responses"));
            return;
        }
        AnswerBody body = bodies.isEmpty() ? null : bodies.get(stream);
        if (body != null && body.keepForLater(payload)) {
            return;
        }
        super.addFlowControlled(stream, payload);
        LongAnswer answer = nextAnswer;
        if (answer != null) {
            nextAnswer = null;
            AnswerBody begun = new AnswerBody(this, stream, answer);
            bodies.put(stream, begun);
            onAnswer.accept(stream);
            begun.pull();
        }
    }

    /* Also true between two parts. Otherwise, Netty would write the trailers at once. */
    @Override
    public boolean hasFlowControlled(Http2Stream stream) {
        return bodies.containsKey(stream) || super.hasFlowControlled(stream);
    }

    /** Stops holding back the frames of {@code stream}: the last part of its answer is queued. */
    void ended(Http2Stream stream) {
        bodies.remove(stream);
    }

    private void cancel(Http2Stream closed) {
        AnswerBody body = bodies.remove(closed);
        if (body != null) {
            body.cancel();
        }
    }
}
