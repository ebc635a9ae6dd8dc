// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;

/** The HTTP headers that guard the console against other sites, whether a member or the demo serves it. Pure functions. */
public final class ConsoleHeaders {
    /** No script or style but our files, and none that is made from text. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none';"
            + " frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private ConsoleHeaders() {}

    /** Replaces the headers of {@code answer} by those that each answer of the console has. */
    public static void protect(HttpHeaders answer) {
        answer.clear() // Of --cors.
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, POLICY)
                .set("Cross-Origin-Resource-Policy", "same-origin")
                .set("Cross-Origin-Opener-Policy", "same-origin")
                .set("Referrer-Policy", "no-referrer")
                .set("X-Content-Type-Options", "nosniff")
                .set(HttpHeaderNames.X_FRAME_OPTIONS, "DENY")
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
    }
}
