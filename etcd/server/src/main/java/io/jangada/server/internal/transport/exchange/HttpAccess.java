// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import io.jangada.server.config.HttpConfig;
import io.netty.channel.Channel;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpScheme;

/**
 * Refuses the requests of other sites' pages, and tells browsers which pages may read the answers. etcd only does the latter
 * (accessController), but a browser sends a simple POST and opens a web socket without asking first. Immutable.
 */
public record HttpAccess(HttpConfig config) {

    /** Passes the request to {@code endpoint}, unless the request is malformed, for an unexpected host, or from an unexpected page. */
    void pass(HttpExchange exchange, HttpEndpoint endpoint) {
        HttpHeaders request = exchange.headers();
        DecoderResult read = exchange.request().decoderResult();
        if (read.cause() instanceof TooLongFrameException) {
            exchange.send(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, HttpExchange.TEXT,
                    "Request Header Fields Too Large\n");
        } else if (!read.isSuccess()) {
            exchange.send(HttpResponseStatus.BAD_REQUEST, HttpExchange.TEXT, "Bad Request\n");
        } else if (isMisdirected(request, exchange.context().channel())) {
            exchange.send(HttpResponseStatus.MISDIRECTED_REQUEST, HttpExchange.TEXT,
                    misdirected(WebPages.host(request)));
        } else if (WebPages.isForeign(request) && !hasListedOrigin(request)) {
            exchange.send(HttpResponseStatus.FORBIDDEN, HttpExchange.TEXT, "The origin \""
                    + WebPages.origin(request) + "\" is not in this server's --cors, which guards"
                    + " against cross-site requests: to allow this origin, add it to that flag.\n");
        } else if (exchange.method().equals(HttpMethod.OPTIONS)) {
            exchange.send(HttpResponseStatus.OK, HttpExchange.TEXT, "");
        } else {
            endpoint.handle(exchange);
        }
    }

    private boolean isMisdirected(HttpHeaders request, Channel connection) {
        return config.hostWhitelist().isEmpty()
                ? WebPages.mayBeRebound(request, connection) && !hasListedOrigin(request)
                : !WebPages.isSecure(connection) && !config.allowsHost(WebPages.host(request));
    }

    private boolean hasListedOrigin(HttpHeaders request) {
        String origin = WebPages.origin(request);
        return origin != null && config.allowsOrigin(origin);
    }

    private static String misdirected(String host) {
        return "The host \"" + host + "\" is not in this server's --host-whitelist, which guards"
                + " against DNS rebinding (CVE-2018-5702): to allow this host name, add it to that flag.\n";
    }

    /**
     * Whether a web socket's origin differs from its URL in any way, also in the scheme. Browsers always name the page's origin, and let it set none of these headers
     * (RFC 6455, 10.2).
     *
     * @param scheme of the connection; a proxy that terminates TLS names the browser's scheme in a header
     */
    static boolean isCrossOrigin(HttpHeaders request, HttpScheme scheme) {
        String origin = request.get(HttpHeaderNames.ORIGIN,
                request.get(HttpHeaderNames.SEC_WEBSOCKET_ORIGIN)); // Its name in drafts 7 and 8.
        // Each proxy of a chain may append its own scheme, and some write ws or wss.
        String first = request.get("x-forwarded-proto", scheme.toString()).split(",", 2)[0].strip();
        String own = first.replaceFirst("^ws", "http") + "://"
                + request.get(HttpHeaderNames.HOST, "");
        return origin != null && !origin.equalsIgnoreCase(own);
    }

    /** The headers that tell the browser which page may read the answer to {@code request}. */
    HttpHeaders answer(HttpHeaders request) {
        HttpHeaders headers = new DefaultHttpHeaders();
        String origin = request.get(HttpHeaderNames.ORIGIN);
        if (config.allowsAllOrigins()) {
            allow(headers, "*");
        } else if (origin != null && config.allowsOrigin(origin)) {
            allow(headers, origin);
            headers.set(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
        }
        return headers;
    }

    private static void allow(HttpHeaders headers, String origin) {
        headers.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS,
                "POST, GET, OPTIONS, PUT, DELETE")
                .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
                .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS,
                        "accept, content-type, authorization");
    }
}
