// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.function.Consumer;

/**
 * A layer above the flow controller of an HTTP/2 connection. It forwards every call that a subclass does not override. Netty has such
 * decorators for encoders and listeners, but none for flow controllers. Belongs to the connection's loop.
 */
public abstract class ForwardingFlow implements Http2RemoteFlowController {
    private final Http2ConnectionEncoder encoder;
    private final Http2RemoteFlowController flow;

    /** A layer above the current flow controller of {@code encoder}. It has no effect before {@link #install}. */
    protected ForwardingFlow(Http2ConnectionEncoder encoder) {
        this.encoder = encoder;
        this.flow = encoder.flowController();
    }

    /** Makes this layer the connection's flow controller. {@code onClosed} receives each stream that closes. */
    protected final void install(Consumer<Http2Stream> onClosed) {
        encoder.connection().remote().flowController(this);
        encoder.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                onClosed.accept(stream);
            }
        });
    }

    /** The connection's encoder. */
    public final Http2ConnectionEncoder encoder() {
        return encoder;
    }

    /** Writes a frame that resets {@code stream}. Does not flush. */
    public final void writeReset(Http2Stream stream) {
        var _ = encoder.writeRstStream(channelHandlerContext(), stream.id(),
                Http2Error.INTERNAL_ERROR.code(), channelHandlerContext().newPromise());
    }

    /** Writes as much as the windows allow. */
    public final void flush() {
        try {
            flow.writePendingBytes();
        } catch (Http2Exception failed) {
            channelHandlerContext().fireExceptionCaught(failed);
        }
        channelHandlerContext().flush();
    }

    @Override
    public void incrementWindowSize(Http2Stream stream, int delta) throws Http2Exception {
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
        flow.addFlowControlled(stream, payload);
    }

    @Override
    public boolean hasFlowControlled(Http2Stream stream) {
        return flow.hasFlowControlled(stream);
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
