// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.transport.internal.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.transport.internal.calls.ForwardingFlow;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController.FlowControlled;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.assertj.core.api.ObjectAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The behaviour of gRPC and Netty on which long answers rely, although neither promises it. These tests splice nothing: probes
 * take the places of {@link LongAnswerWriter} and {@link SplicingFlow}. So a failure here means that a library has changed.
 */
@SuppressWarnings("deprecation") // The splicing is deprecated, but released: it has to keep working.
class GrpcAssumptionsTest {
    private static final Duration HANG = Duration.ofMinutes(2);
    private static final RangeResponse PLACEHOLDER = RangeResponse.newBuilder()
            .setUnknownFields(new LongAnswers(new SecureRandom(), sent -> {}).reset().orElseThrow())
            .build();
    private static final int PREFIX_BYTES = 5;
    /** The placeholder after its prefix: a zero for "not compressed", and the length. */
    private static final String FRAME = "00%08x".formatted(PLACEHOLDER.getSerializedSize())
            + HexFormat.of().formatHex(PLACEHOLDER.toByteArray());

    private final WriteProbe writes = new WriteProbe();
    private final CompletableFuture<HeldTrailers> heldTrailers = new CompletableFuture<>();
    private final List<Integer> bytesQueuedDuringWrite = new CopyOnWriteArrayList<>();
    private final GrpcConnection grpc = new GrpcConnection((pipeline, encoder) -> {
        pipeline.addLast(writes);
        new FlowProbe(encoder).install();
    });
    private boolean holdsTrailers;

    /** Trailers that wait in the flow controller, and the two ways to end their stream. */
    private record HeldTrailers(Runnable send, Runnable resetStream) {}

    @AfterEach
    void close() {
        grpc.close();
    }

    @Test
    void smallMessagePassesThePipelineInOneBufferWithItsPrefix() throws IOException {
        call(CallOptions.DEFAULT, PLACEHOLDER);

        assertThat(writes.frames).as(assumption(
                "gRPC writes a small message with its prefix as one ByteBufHolder",
                "MessageFramer.writeKnownLengthUncompressed and SendGrpcFrameCommand"))
                .containsExactly(FRAME);
    }

    @Test
    void messagesOfAStreamShareNoBuffer() throws IOException {
        call(CallOptions.DEFAULT, PLACEHOLDER, PLACEHOLDER);

        assertThat(writes.frames).as(assumption(
                "gRPC gives each message of a stream its own buffer",
                "ServerCallImpl.sendMessageInternal and MessageFramer.writeRaw"))
                .containsExactly(FRAME, FRAME);
    }

    @Test
    void answerToACompressedRequestIsNotCompressed() throws IOException {
        call(CallOptions.DEFAULT.withCompression("gzip"), PLACEHOLDER);

        assertThat(String.join("", writes.frames)).as(assumption(
                "gRPC does not compress an answer unless the service asks for it",
                "ServerCallImpl.sendHeadersInternal")).isEqualTo(FRAME);
    }

    @Test
    void bufferReachesOurFlowControllerDuringItsWrite() throws IOException {
        call(CallOptions.DEFAULT, PLACEHOLDER);

        assertThat(bytesQueuedDuringWrite).as(assumption(
                "a buffer reaches the connection's current flow controller during the same write",
                "NettyServerHandler.sendGrpcFrame and DefaultHttp2ConnectionEncoder.writeData"))
                .containsExactly(PREFIX_BYTES + PLACEHOLDER.getSerializedSize());
    }

    @Test
    void handlerMayChangeTheLengthAndCutTheBuffer() throws IOException {
        writes.change = frame -> frame.setInt(frame.readerIndex() + 1, 0)
                .writerIndex(frame.readerIndex() + PREFIX_BYTES);

        grpc.call(CallOptions.DEFAULT, PLACEHOLDER);

        assertResult(grpc.received, assumption("gRPC sends a buffer as a handler has left it",
                "NettyServerHandler.sendGrpcFrame"))
                .isEqualTo(List.of(RangeResponse.getDefaultInstance()));
    }

    @Test
    void trailersWaitInTheFlowController() throws IOException {
        HeldTrailers trailers = callUpToTheTrailers();

        grpc.onLoop(trailers.send());

        assertResult(grpc.received, assumption("a flow controller may queue the trailers later",
                "DefaultHttp2ConnectionEncoder.FlowControlledHeaders"))
                .isEqualTo(List.of(PLACEHOLDER));
    }

    @Test
    void callStaysOpenUntilItsTrailersAreWritten() throws IOException {
        String assumption = assumption("gRPC closes a call when its trailers are written",
                "NettyServerHandler.closeStreamWhenDone");
        HeldTrailers trailers = callUpToTheTrailers();
        assertThat(grpc.end).as(assumption).isNotDone();

        grpc.onLoop(trailers.send());

        assertThat(grpc.end).as(assumption).succeedsWithin(HANG);
    }

    @Test
    void callEndsIfItsTrailersFailAfterAReset() throws IOException {
        HeldTrailers trailers = callUpToTheTrailers();

        grpc.onLoop(trailers.resetStream());

        assertThat(grpc.end).as(assumption("gRPC ends a call whose trailers fail after a reset",
                "NettyServerHandler.closeStreamWhenDone")).succeedsWithin(HANG);
    }

    private void call(CallOptions options, RangeResponse... answers) throws IOException {
        grpc.call(options, answers);
        assertThat(grpc.received).succeedsWithin(HANG);
    }

    private HeldTrailers callUpToTheTrailers() throws IOException {
        String assumption = assumption(
                "trailers reach the flow controller, with size 0, while it has data for their stream",
                "NettyServerHandler.sendResponseHeaders and DefaultHttp2ConnectionEncoder.writeHeaders0");
        holdsTrailers = true;
        grpc.call(CallOptions.DEFAULT, PLACEHOLDER);
        assertResult(CompletableFuture.anyOf(heldTrailers, grpc.received), assumption)
                .isInstanceOf(HeldTrailers.class);
        grpc.onLoop(() -> {}); // gRPC finishes the task in which it wrote the trailers.
        return heldTrailers.join();
    }

    /* AssertJ does not pass the description of a future on to its result. */
    private static <T> ObjectAssert<T> assertResult(CompletableFuture<T> future,
            String assumption) {
        return assertThat(future).as(assumption).succeedsWithin(HANG).as(assumption);
    }

    private static String assumption(String text, String source) {
        return "Long answers assume that " + text + ". See what has changed in " + source;
    }

    /** Records the buffers that gRPC writes, in hexadecimal digits. */
    private static final class WriteProbe extends ChannelOutboundHandlerAdapter {
        final List<String> frames = new CopyOnWriteArrayList<>();
        Consumer<ByteBuf> change = frame -> {};
        boolean isWritingBuffer;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (message instanceof ByteBufHolder frame) {
                frames.add(ByteBufUtil.hexDump(frame.content()));
                change.accept(frame.content());
                isWritingBuffer = true;
            }
            var ignored = context.write(message, promise);
            isWritingBuffer = false;
        }
    }

    private final class FlowProbe extends ForwardingFlow {
        FlowProbe(Http2ConnectionEncoder encoder) {
            super(encoder);
        }

        void install() {
            install(closed -> {});
        }

        @Override
        public boolean hasFlowControlled(Http2Stream stream) {
            return holdsTrailers || super.hasFlowControlled(stream);
        }

        @Override
        public void addFlowControlled(Http2Stream stream, FlowControlled payload) {
            if (writes.isWritingBuffer) {
                bytesQueuedDuringWrite.add(payload.size());
            }
            if (holdsTrailers && payload.size() == 0) {
                heldTrailers.complete(new HeldTrailers(() -> send(stream, payload),
                        () -> reset(stream, payload)));
            } else {
                super.addFlowControlled(stream, payload);
            }
        }

        private void send(Http2Stream stream, FlowControlled trailers) {
            super.addFlowControlled(stream, trailers);
            flush();
        }

        private void reset(Http2Stream stream, FlowControlled trailers) {
            writeReset(stream);
            flush();
            trailers.error(channelHandlerContext(),
                    Http2Exception.streamError(stream.id(), Http2Error.STREAM_CLOSED, "reset"));
        }
    }
}
