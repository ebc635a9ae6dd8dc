// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.jangada.server.answer.LongAnswer;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The flow control of an HTTP/2 connection, with two additions. It knows which answers wait for a client that does not read. And it inserts
 * long answers into their streams, before the trailers that gRPC writes. Belongs to the connection's loop.
 */
final class CountedWindows implements Http2RemoteFlowController {
    private final Http2RemoteFlowController flow;
    private final Http2ConnectionEncoder encoder;
    private final Map<Http2Stream, AnswerBody> bodies = new HashMap<>();
    /** The streams whose answer is completely queued. */
    private final Set<Http2Stream> complete = new HashSet<>();
    /** The streams whose window has grown since the last check. The connection's own window counts as a stream. */
    private final Set<Http2Stream> extended = new HashSet<>();
    /** The answers that waited at the last check, with the rest of their window. */
    private Map<Http2Stream, Integer> waited = Map.of();
    /** The long answer that follows the current write; null for most writes. */
    private @Nullable LongAnswer nextAnswer;
    /** Whether the current write resets its stream instead. */
    private boolean resetting;

    private CountedWindows(Http2ConnectionEncoder encoder) {
        this.encoder = encoder;
        this.flow = encoder.flowController();
    }

    /** Replaces the flow control of {@code encoder}'s connection. The original one continues to do the work. */
    static CountedWindows of(Http2ConnectionEncoder encoder) {
        CountedWindows windows = new CountedWindows(encoder);
        encoder.connection().remote().flowController(windows);
        encoder.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                windows.complete.remove(stream);
                windows.extended.remove(stream);
                AnswerBody body = windows.bodies.remove(stream);
                if (body != null) {
                    body.cancel();
                }
            }
        });
        return windows;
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

    /** Runs {@code write}, but resets the stream to which it writes instead of writing. */
    void reset(Runnable write) {
        resetting = true;
        try {
            write.run();
        } finally {
            resetting = false;
        }
    }

    /** The complete answer on {@code stream} has been added. */
    void ended(Http2Stream stream) {
        bodies.remove(stream);
    }

    /** Writes as much as the windows allow. */
    void flush() {
        try {
            flow.writePendingBytes();
        } catch (Http2Exception failed) {
            channelHandlerContext().fireExceptionCaught(failed);
        }
        channelHandlerContext().flush();
    }

    /**
     * The answers that have waited since the last call without progress: the client has not extended the window, and has not used the rest
     * of it either.
     */
    List<Http2Stream> stalled() {
        Map<Http2Stream, Integer> waiting = new HashMap<>();
        Stream.concat(complete.stream(), bodies.keySet().stream()).filter(flow::hasFlowControlled)
                .forEach(stream -> waiting.put(stream, flow.windowSize(stream)));
        boolean hasConnectionMoved = extended.contains(encoder.connection().connectionStream());
        List<Http2Stream> stalled = waiting.entrySet().stream()
                .filter(now -> now.getValue().equals(waited.get(now.getKey())))
                .map(Map.Entry::getKey)
                .filter(stream -> !extended.contains(stream)
                        && !(hasConnectionMoved && flow.windowSize(stream) > 0))
                .toList();
        waited = waiting;
        extended.clear();
        return stalled;
    }

    /** Resets {@code stream} and frees its waiting data, even if the socket accepts no bytes. */
    void drop(Http2Stream stream) {
        var ignored = encoder.writeRstStream(channelHandlerContext(), stream.id(),
                Http2Error.INTERNAL_ERROR.code(), channelHandlerContext().newPromise());
        stream.close();
        channelHandlerContext().flush();
    }

    @Override
    public void incrementWindowSize(Http2Stream stream, int delta) throws Http2Exception {
        extended.add(stream);
        flow.incrementWindowSize(stream, delta);
    }

    @Override
    public void channelHandlerContext(ChannelHandlerContext context) throws Http2Exception {
        flow.channelHandlerContext(context);
    }

    @Override
    public void initialWindowSize(int bytes) throws Http2Exception {
        flow.initialWindowSize(bytes);
    }

    @Override
    public int initialWindowSize() {
        return flow.initialWindowSize();
    }

    @Override
    public int windowSize(Http2Stream stream) {
        return flow.windowSize(stream);
    }

    @Override
    public ChannelHandlerContext channelHandlerContext() {
        return flow.channelHandlerContext();
    }

    @Override
    public void addFlowControlled(Http2Stream stream, FlowControlled payload) {
        if (resetting) {
            var ignored = encoder.writeRstStream(channelHandlerContext(), stream.id(),
                    Http2Error.INTERNAL_ERROR.code(), channelHandlerContext().newPromise());
            payload.error(channelHandlerContext(), Http2Exception.streamError(stream.id(),
                    Http2Error.INTERNAL_ERROR, "the client does not read"));
            return;
        }
        AnswerBody body = bodies.isEmpty() ? null : bodies.get(stream);
        if (body != null && body.keepForLater(payload)) {
            return;
        }
        if (payload.size() == 0) { // The trailers: the answer is complete.
            complete.add(stream);
        }
        flow.addFlowControlled(stream, payload);
        LongAnswer answer = nextAnswer;
        if (answer != null) {
            nextAnswer = null;
            AnswerBody begun = new AnswerBody(this, encoder, stream, answer);
            bodies.put(stream, begun);
            begun.pull();
        }
    }

    @Override
    public boolean hasFlowControlled(Http2Stream stream) {
        return bodies.containsKey(stream) || flow.hasFlowControlled(stream);
    }

    @Override
    public void writePendingBytes() throws Http2Exception {
        flow.writePendingBytes();
    }

    @Override
    public void listener(Listener listener) {
        flow.listener(listener);
    }

    @Override
    public boolean isWritable(Http2Stream stream) {
        return flow.isWritable(stream);
    }

    @Override
    public void channelWritabilityChanged() throws Http2Exception {
        flow.channelWritabilityChanged();
    }

    @Override
    public void updateDependencyTree(int stream, int parent, short weight, boolean exclusive) {
        flow.updateDependencyTree(stream, parent, weight, exclusive);
    }
}
