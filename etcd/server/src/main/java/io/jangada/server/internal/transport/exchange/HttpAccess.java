// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import io.jangada.server.config.HttpConfig;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.handler.ssl.SslHandler;

/**
 * Checks the host of each request, and tells browsers which pages may read the answers (etcd: accessController). Requests for unexpected
 * host names are refused. Otherwise, a page of another site could reach a server behind the browser's firewall through DNS rebinding.
 * Immutable.
 */
public record HttpAccess(HttpConfig config) {

    /** The host name in {@code request}, without the port; empty if there is none. */
    static String host(HttpHeaders request) {
        String host = request.get(HttpHeaderNames.HOST, "");
        int port = host.lastIndexOf(':');
        boolean hasPort = port >= 0 && port > host.lastIndexOf(']');
        String name = hasPort ? host.substring(0, port) : host;
        return name.startsWith("[") && name.endsWith("]")
                ? name.substring(1, name.length() - 1)
                : name;
    }

    /** Passes the request to {@code endpoint}, unless the request is malformed or for an unexpected host. */
    void pass(HttpExchange exchange, HttpEndpoint endpoint) {
        DecoderResult read = exchange.request().decoderResult();
        if (read.cause() instanceof TooLongFrameException) {
            exchange.send(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, HttpExchange.TEXT,
                    "Request Header Fields Too Large\n");
        } else if (!read.isSuccess()) {
            exchange.send(HttpResponseStatus.BAD_REQUEST, HttpExchange.TEXT, "Bad Request\n");
        } else if (!isSecure(exchange) && !config.allowsHost(host(exchange.headers()))) {
            exchange.send(HttpResponseStatus.MISDIRECTED_REQUEST, HttpExchange.TEXT,
                    misdirected(host(exchange.headers())));
        } else if (exchange.method().equals(HttpMethod.OPTIONS)) {
            exchange.send(HttpResponseStatus.OK, HttpExchange.TEXT, "");
        } else {
            endpoint.handle(exchange);
        }
    }

    /** Whether the connection uses TLS. Then DNS rebinding fails: the browser refuses the certificate for the other name. */
    static boolean isSecure(HttpExchange exchange) {
        return exchange.context().pipeline().get(SslHandler.class) != null;
    }

    private static String misdirected(String host) {
        return "The host \"" + host + "\" is not in this server's --host-whitelist, which guards"
                + " against DNS rebinding (CVE-2018-5702): to allow this host name, add it to that flag.\n";
    }

    /** Whether a page may open a web socket. Browsers do not enforce the answer's headers for web sockets, so the server has to check. */
    public boolean allowsWebSocket(HttpHeaders request) {
        String origin = request.get(HttpHeaderNames.ORIGIN);
        return origin == null || config.allowsOrigin(origin);
    }

    /**
     * Whether a page of another origin opens the web socket. Browsers always name the page's origin, and let it set none of these headers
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
