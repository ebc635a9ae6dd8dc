// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * What the headers of a call ask for.
 *
 * @param method its full name
 * @param timeoutNanos empty without a deadline
 * @param isGzip whether the client may compress its messages
 */
record CallRequest(String method, Metadata metadata, OptionalLong timeoutNanos, boolean isGzip,
        boolean acceptsGzip) {
    /** @throws StatusException if a header is malformed, or asks for an unknown compression */
    static CallRequest of(Http2Headers headers) throws StatusException {
        String path = Objects.toString(headers.path(), "");
        if (!path.startsWith("/")) {
            throw Status.UNIMPLEMENTED
                    .withDescription("the path \"" + path + "\" does not begin with a slash")
                    .asException();
        }
        CharSequence timeout = headers.get(CallHeaders.TIMEOUT);
        OptionalLong nanos = timeout == null
                ? OptionalLong.empty()
                : CallHeaders.timeoutNanos(timeout);
        if (timeout != null && nanos.isEmpty()) {
            throw Status.INTERNAL.withDescription("invalid grpc-timeout: " + timeout).asException();
        }
        String encoding = headers.get(CallHeaders.ENCODING, "identity").toString();
        if (!encoding.equals("identity") && !encoding.equals(CallHeaders.GZIP)) {
            throw Status.UNIMPLEMENTED
                    .withDescription(
                            "grpc-encoding " + encoding + " is not supported: use identity or gzip")
                    .asException();
        }
        return new CallRequest(path.substring(1), CallHeaders.metadata(headers), nanos,
                encoding.equals(CallHeaders.GZIP),
                headers.get(CallHeaders.ACCEPTED_ENCODINGS, "").toString()
                        .contains(CallHeaders.GZIP));
    }
}
