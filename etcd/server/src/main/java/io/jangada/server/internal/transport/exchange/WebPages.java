// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the requests that a browser sends for a page of another site. It relies on headers that a page can neither forge nor remove
 * (WHATWG: Fetch; W3C: Fetch Metadata Request Headers). Pure functions.
 */
public final class WebPages {
    /** Browsers send the fetch metadata only over TLS, or to this machine by its loopback address or as localhost. */
    private static final String SITE = "Sec-Fetch-Site";
    private static final String MODE = "Sec-Fetch-Mode";
    /** WebSocket libraries also send origins that no page can have, such as {@code ws://host}, {@code host:port} and {@code http://host/}. */
    private static final Pattern OF_A_PAGE = Pattern.compile("null|(?!wss?:)[^:/]+://[^/]*");

    private WebPages() {}

    /** The origin of the page that sent {@code request}. It is null for a program, and for a GET that does not use CORS. */
    static @Nullable String origin(HttpHeaders request) {
        String origin = request.get(HttpHeaderNames.ORIGIN,
                request.get(HttpHeaderNames.SEC_WEBSOCKET_ORIGIN)); // Its name in drafts 7 and 8.
        return origin != null && OF_A_PAGE.matcher(origin).matches() ? origin : null;
    }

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

    /** Whether {@code connection} uses TLS. Then DNS rebinding fails: the browser refuses the certificate for the other name. */
    static boolean isSecure(Channel connection) {
        return connection.pipeline().get(SslHandler.class) != null;
    }

    /**
     * Whether the page has another origin than the URL that it calls. The browser's own verdict comes first, because a proxy may replace
     * the host. Otherwise the scheme does not count, because a proxy may terminate TLS.
     */
    static boolean isForeign(HttpHeaders request) {
        String origin = origin(request);
        if (origin == null) {
            return false;
        }
        String site = request.get(SITE);
        if (site != null) {
            return !site.equals("same-origin") && !site.equals("none"); // The latter is an action of the user, not of a page.
        }
        String host = request.get(HttpHeaderNames.HOST, "");
        return !isAt(origin, "http://" + host, ":80") && !isAt(origin, "https://" + host, ":443");
    }

    private static boolean isAt(String origin, String url, String defaultPort) {
        return url.equalsIgnoreCase(origin) || url.equalsIgnoreCase(origin + defaultPort);
    }

    /**
     * Whether a site may have pointed its own name at this machine's loopback address, so that its page seems to be ours (DNS rebinding).
     * At other addresses, any name may be legitimate.
     */
    public static boolean mayBeRebound(HttpHeaders request, Channel connection) {
        return isFromBrowserWithoutTls(request) && !isSecure(connection)
                && connection.localAddress() instanceof InetSocketAddress local
                && local.getAddress().isLoopbackAddress()
                && needsDns(host(request).toLowerCase(Locale.ROOT));
    }

    private static boolean isFromBrowserWithoutTls(HttpHeaders request) {
        String origin = origin(request);
        if (origin == null) { // A page's GET of its own origin names none. Some HTTP libraries accept the language "*".
            return !request.get(HttpHeaderNames.ACCEPT_LANGUAGE, "*").equals("*")
                    && !request.contains(MODE);
        }
        // A page with TLS can leave it only by submitting a form, which has none of these headers.
        return !origin.startsWith("https://") || !(request.contains(SITE)
                || request.contains(HttpHeaderNames.UPGRADE)
                || request.contains("X-Forwarded-Proto"));
    }

    private static boolean needsDns(String host) {
        return !("." + host).endsWith(".localhost") && !NetUtil.isValidIpV4Address(host)
                && !NetUtil.isValidIpV6Address(host);
    }
}
