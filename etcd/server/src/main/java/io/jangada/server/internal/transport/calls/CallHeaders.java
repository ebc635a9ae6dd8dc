// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Translates between gRPC's metadata and the headers of HTTP/2 (gRPC: doc/PROTOCOL-HTTP2.md). Pure functions. */
public final class CallHeaders {
    static final AsciiString GRPC = AsciiString.cached("application/grpc");
    static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    static final AsciiString ACCEPTED_ENCODINGS = AsciiString.cached("grpc-accept-encoding");
    static final String GZIP = "gzip";
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    static final Http2Headers PLAIN_HEAD = newHead(HttpResponseStatus.OK);
    static final Http2Headers PLAIN_END = new DefaultHttp2Headers().set(STATUS,
            AsciiString.cached("0"));
    /** So many digits always fit into a long. */
    private static final int DIGITS_MAX = 18;

    private CallHeaders() {}

    /** Whether a request is a call of gRPC. */
    public static boolean isCall(Http2Headers request) {
        CharSequence type = request.get(HttpHeaderNames.CONTENT_TYPE);
        return type != null && AsciiString.of(type).startsWith(GRPC);
    }

    /** The nanoseconds in the value of a header {@code grpc-timeout}; empty if it is malformed (grpc-gateway: timeoutDecode). */
    public static OptionalLong timeoutNanos(CharSequence text) {
        int end = text.length() - 1;
        int start = end > 0 && (text.charAt(0) == '+' || text.charAt(0) == '-') ? 1 : 0;
        TimeUnit unit = end > start && end - start <= DIGITS_MAX ? unit(text.charAt(end)) : null;
        if (unit == null) {
            return OptionalLong.empty();
        }
        long count = 0;
        for (int i = start; i < end; i++) {
            char digit = text.charAt(i);
            if (digit < '0' || digit > '9') {
                return OptionalLong.empty();
            }
            count = 10 * count + (digit - '0');
        }
        return OptionalLong.of(unit.toNanos(text.charAt(0) == '-' ? -count : count));
    }

    private static @Nullable TimeUnit unit(char letter) {
        return switch (letter) {
            case 'H' -> TimeUnit.HOURS;
            case 'M' -> TimeUnit.MINUTES;
            case 'S' -> TimeUnit.SECONDS;
            case 'm' -> TimeUnit.MILLISECONDS;
            case 'u' -> TimeUnit.MICROSECONDS;
            case 'n' -> TimeUnit.NANOSECONDS;
            default -> null;
        };
    }

    /**
     * The metadata of a request. It shares the bytes of the headers.
     *
     * @throws StatusException if a binary value is not Base64
     */
    static Metadata metadata(Http2Headers request) throws StatusException {
        List<byte[]> fields = new ArrayList<>(2 * request.size());
        for (Map.Entry<CharSequence, CharSequence> header : request) {
            AsciiString name = AsciiString.of(header.getKey());
            AsciiString value = AsciiString.of(header.getValue());
            if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                addBinary(fields, name, value);
            } else if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(name)) {
                fields.add(bytes(name));
                fields.add(bytes(value));
            }
        }
        return InternalMetadata.newMetadata(fields.toArray(new byte[0][]));
    }

    /* A proxy may join several values with commas. This keeps the last, as Metadata.get does: a long list would fill the heap. */
    private static void addBinary(List<byte[]> fields, AsciiString name, AsciiString values)
            throws StatusException {
        String text = values.toString();
        try {
            fields.add(bytes(name));
            fields.add(
                    Base64.getDecoder().decode(text.substring(text.lastIndexOf(',') + 1).strip()));
        } catch (IllegalArgumentException _) {
            throw Status.INTERNAL.withDescription("the header " + name + " is not valid Base64")
                    .asException();
        }
    }

    private static byte[] bytes(AsciiString text) {
        return text.isEntireArrayUsed() ? text.array() : text.toByteArray();
    }

    /** The headers that begin an answer. Do not change them. */
    static Http2Headers head(Metadata metadata, boolean isGzip) {
        if (isPlainHead(metadata, isGzip)) {
            return PLAIN_HEAD;
        }
        Http2Headers head = add(newHead(HttpResponseStatus.OK), metadata);
        return isGzip ? head.set(ENCODING, GZIP) : head;
    }

    static boolean isPlainHead(Metadata metadata, boolean isGzip) {
        return !isGzip && InternalMetadata.headerCount(metadata) == 0;
    }

    /** The headers that end an answer. Do not change them. */
    static Http2Headers end(Status status, Metadata trailers) {
        return isPlainEnd(status, trailers)
                ? PLAIN_END
                : addEnd(new DefaultHttp2Headers(), status, trailers);
    }

    static boolean isPlainEnd(Status status, Metadata trailers) {
        return status.isOk() && InternalMetadata.headerCount(trailers) == 0;
    }

    /** The headers of an answer that has nothing but its end. */
    static Http2Headers onlyEnd(HttpResponseStatus http, Status status, Metadata trailers) {
        return addEnd(newHead(http), status, trailers);
    }

    private static Http2Headers newHead(HttpResponseStatus status) {
        return new DefaultHttp2Headers().status(status.codeAsText())
                .set(HttpHeaderNames.CONTENT_TYPE, GRPC);
    }

    private static Http2Headers addEnd(Http2Headers headers, Status status, Metadata trailers) {
        Metadata all = new Metadata();
        all.merge(trailers);
        all.discardAll(InternalStatus.MESSAGE_KEY);
        if (status.getDescription() != null) {
            all.put(InternalStatus.MESSAGE_KEY, status.getDescription()); // The key escapes the text.
        }
        return add(headers, all).setInt(STATUS, status.getCode().value());
    }

    /* The trailers of a forwarded call may have the other member's content type. */
    private static Http2Headers add(Http2Headers headers, Metadata metadata) {
        byte[][] fields = InternalMetadata.serialize(metadata);
        for (int i = 0; fields != null && i < fields.length; i += 2) {
            AsciiString name = new AsciiString(fields[i], false);
            byte[] value = name.endsWith(Metadata.BINARY_HEADER_SUFFIX)
                    ? Base64.getEncoder().withoutPadding().encode(fields[i + 1])
                    : fields[i + 1];
            if (!name.equals(HttpHeaderNames.CONTENT_TYPE)) {
                headers.add(name, new AsciiString(value, false));
            }
        }
        return headers;
    }
}
