// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.transport.internal.compat;

import io.jangada.server.answer.LongAnswer;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.call.internal.AnswerStream;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the placeholders of {@link LongAnswers} among the frames that gRPC writes. {@link SplicingFlow} then adds the answer on the same
 * stream, or resets the stream. Belongs to the connection's loop.
 *
 * @deprecated only gRPC's own server needs placeholders: a member's port is an {@link AnswerStream.Transport}
 */
@Deprecated
public final class LongAnswerWriter extends ChannelOutboundHandlerAdapter {
    private final LongAnswers answers;
    private final SplicingFlow flow;

    private LongAnswerWriter(LongAnswers answers, SplicingFlow flow) {
        this.answers = answers;
        this.flow = flow;
    }

    /**
     * Lets a connection send long answers. Call it after gRPC's handler and all other flow controllers are added, and before the first
     * frame is read.
     *
     * @param encoder the encoder of gRPC's handler in {@code pipeline}
     * @param onAnswer receives each stream on which a long answer begins
     */
    public static void addTo(ChannelPipeline pipeline, Http2ConnectionEncoder encoder,
            LongAnswers answers, Consumer<Http2Stream> onAnswer) {
        pipeline.addLast(new LongAnswerWriter(answers, SplicingFlow.of(encoder, onAnswer)));
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBufHolder frame)) {
            pass(context, message, promise);
            return;
        }
        Optional<LongAnswer> answer = answers.take(frame.content());
        if (answer.isPresent()) {
            flow.follow(answer.get(), () -> pass(context, frame, promise));
        } else if (answers.isReset(frame.content())) {
            flow.reset(() -> pass(context, frame, promise));
        } else {
            pass(context, frame, promise);
        }
    }

    private static void pass(ChannelHandlerContext context, Object message,
            ChannelPromise promise) {
        var ignored = context.write(message, promise);
    }
}
