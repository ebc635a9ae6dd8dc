// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Headers.PseudoHeaderName;
import io.netty.util.AsciiString;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * Resets a stream whose headers are malformed (RFC 9113, 8.2), and leaves the other streams alone. Like etcd, it accepts blanks around a
 * value, and headers of HTTP/1.1 other than {@code connection}.
 *
 * <p>This replaces Netty's own check, which comes before the stream exists. The request's body then belongs to no stream, and closes the
 * whole connection. Belongs to the connection's loop.
 */
final class HeaderRules extends Http2FrameListenerDecorator {
    private HeaderRules(Http2FrameListener next) {
        super(next);
    }

    /** Call it after the listeners that read headers are added, and before the first frame is read. */
    static void addTo(Http2ConnectionHandler connection) {
        connection.decoder().frameListener(new HeaderRules(connection.decoder().frameListener()));
    }

    /* Netty's decoder passes all headers to this method, also those without a priority. */
    @Override
    public void onHeadersRead(ChannelHandlerContext context, int stream, Http2Headers headers,
            int dependency, short weight, boolean isExclusive, int padding, boolean isLast)
            throws Http2Exception {
        Set<PseudoHeaderName> seen = EnumSet.noneOf(PseudoHeaderName.class);
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            AsciiString value = AsciiString.of(header.getValue());
            if (!isAllowed(AsciiString.of(header.getKey()), value, seen)
                    || hasControlCharacter(value)) {
                throw Http2Exception.streamError(stream, Http2Error.PROTOCOL_ERROR,
                        "the request has a malformed header, or one that HTTP/2 does not allow");
            }
            if (!value.isEmpty() && value.charAt(0) <= ' ') {
                header.setValue(value.toString().stripLeading()); // Netty would refuse it in a response that repeats it.
            }
        }
        super.onHeadersRead(context, stream, headers, dependency, weight, isExclusive, padding,
                isLast);
    }

    private static boolean isAllowed(AsciiString name, AsciiString value,
            Set<PseudoHeaderName> seen) {
        if (PseudoHeaderName.hasPseudoHeaderFormat(name)) {
            PseudoHeaderName known = PseudoHeaderName.getPseudoHeader(name);
            return known != null && !value.isEmpty() && seen.add(known);
        }
        return isLowerCaseToken(name) && !name.equals(HttpHeaderNames.CONNECTION);
    }

    private static boolean isLowerCaseToken(AsciiString name) {
        byte[] bytes = name.array();
        for (int i = name.arrayOffset(), end = i + name.length(); i < end; i++) {
            if ((bytes[i] < 'a' || bytes[i] > 'z') && bytes[i] != '-') { // Few names have another character.
                return HttpHeaderValidationUtil.validateToken(name) < 0
                        && name.equals(name.toLowerCase());
            }
        }
        return !name.isEmpty();
    }

    private static boolean hasControlCharacter(AsciiString value) {
        byte[] bytes = value.array(); // Each call passes here, and charAt is several times as slow.
        for (int i = value.arrayOffset(), end = i + value.length(); i < end; i++) {
            int next = Byte.toUnsignedInt(bytes[i]);
            if ((next < ' ' && next != '\t') || next == 0x7f) {
                return true;
            }
        }
        return false;
    }
}
