// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.server.internal.transport.calls.ForwardingFlow;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Observes the flow-control windows of an HTTP/2 connection, to find the answers that the client does not read. Belongs to the connection's
 * loop.
 */
public final class CountedWindows extends ForwardingFlow {
    /** The streams whose answer is complete, or is a long answer. Other streams, such as watches, handle slow clients themselves. */
    private final Map<Integer, Http2Stream> watched = new HashMap<>();
    /** The streams whose window has grown since the last check. The connection's own window counts as a stream. */
    private final Set<Integer> extended = new HashSet<>();
    /** The answers that waited at the last check, with the rest of their window. */
    private Map<Http2Stream, Integer> waited = Map.of();
    /** The rest of the connection's window at the last check. */
    private int connectionWindowBytes;

    private CountedWindows(Http2ConnectionEncoder encoder) {
        super(encoder);
    }

    /** Begins to observe {@code encoder}'s connection. */
    public static CountedWindows of(Http2ConnectionEncoder encoder) {
        CountedWindows windows = new CountedWindows(encoder);
        windows.install(closed -> {
            windows.watched.remove(closed.id());
            windows.extended.remove(closed.id());
        });
        return windows;
    }

    /** From now on, {@link #stalled} reports {@code stream} if the client does not read it. */
    public void watch(Http2Stream stream) {
        watched.put(stream.id(), stream);
    }

    /**
     * The answers that have waited since the last call without progress: the client has not extended the window, and has not used the rest
     * of it either. A stream with an open window only waits for its turn, as long as the client reads other streams.
     */
    List<Http2Stream> stalled() {
        Map<Http2Stream, Integer> waiting = new LinkedHashMap<>();
        watched.values().stream().filter(this::hasFlowControlled)
                .forEach(stream -> waiting.put(stream, windowSize(stream)));
        Http2Stream connection = encoder().connection().connectionStream();
        boolean hasConnectionMoved = extended.contains(connection.id())
                || windowSize(connection) != connectionWindowBytes;
        connectionWindowBytes = windowSize(connection);
        List<Http2Stream> stalled = waiting.entrySet().stream()
                .filter(now -> now.getValue().equals(waited.get(now.getKey())))
                .map(Map.Entry::getKey)
                .filter(stream -> !extended.contains(stream.id())
                        && !(hasConnectionMoved && windowSize(stream) > 0))
                .toList();
        waited = waiting;
        extended.clear();
        return stalled;
    }

    /** Resets {@code stream} and frees its waiting data, even if the socket accepts no bytes. */
    void drop(Http2Stream stream) {
        writeReset(stream);
        stream.close();
        channelHandlerContext().flush();
    }

    @Override
    public void incrementWindowSize(Http2Stream stream, int delta) throws Http2Exception {
        extended.add(stream.id());
        super.incrementWindowSize(stream, delta);
    }

    @Override
    public void addFlowControlled(Http2Stream stream, FlowControlled payload) {
        if (payload.size() == 0) { // The trailers: the answer is complete.
            watch(stream);
        }
        super.addFlowControlled(stream, payload);
    }
}
