// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import io.grpc.Metadata;
import io.jangada.server.internal.auth.ConsoleCertificate;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The gRPC metadata of a JSON call (grpc-gateway: AnnotateContext). It has the authorization, the headers {@code Grpc-Metadata-NAME}, and
 * {@code grpcgateway-accept}, which tells the services that the call comes from a gateway.
 */
public final class GatewayMetadata {
    private static final String PREFIX = "grpc-metadata-";
    private static final String OF_GRPC = "grpc-";
    private static final String BEARER = "bearer";
    private static final Pattern NAME = Pattern.compile("[0-9a-z_.-]+");
    private static final Metadata.Key<String> AUTHORIZATION = text("authorization");
    private static final Metadata.Key<String> ACCEPT = text("grpcgateway-accept");

    private GatewayMetadata() {}

    private static Metadata.Key<String> text(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /** The metadata from {@code headers}. Names that are invalid in gRPC, reserved by it, or for binary values are ignored. */
    public static Metadata of(HttpHeaders headers) {
        Metadata metadata = new Metadata();
        metadata.put(ACCEPT, headers.get(HttpHeaderNames.ACCEPT, "*/*"));
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (name.equals("authorization")) {
                metadata.put(AUTHORIZATION, header.getValue());
            } else if (name.startsWith(PREFIX)) {
                put(metadata, name.substring(PREFIX.length()), header.getValue());
            }
        }
        return metadata;
    }

    /**
     * The metadata for a call of the console's page, whose certificate names {@code user}. It omits {@code grpcgateway-accept}, which
     * would make the services ignore the certificate.
     */
    public static Metadata ofCertificate(HttpHeaders headers, String user) {
        Metadata metadata = of(headers);
        metadata.discardAll(ACCEPT);
        ConsoleCertificate.tell(metadata, user);
        return metadata;
    }

    private static void put(Metadata metadata, String name, String value) {
        boolean isForService = NAME.matcher(name).matches()
                && !name.startsWith(OF_GRPC) && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
        if (isForService) {
            metadata.put(text(name), value);
        }
    }

    /**
     * The metadata for a web socket. Scripts in a browser can set no header except the protocol. So
     * {@code Sec-WebSocket-Protocol: Bearer, TOKEN} counts as an authorization (etcd: wsproxy).
     *
     * <p>Without another authorization, the cookie {@code token} counts. A browser adds cookies to the web sockets of any page. So unlike
     * etcd, we ignore the cookie if the page has another origin, even one that {@code --cors} allows.
     */
    static Metadata ofWebSocket(HttpHeaders headers, HttpScheme scheme) {
        Metadata metadata = of(headers);
        String[] protocol = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "").split(",", 2);
        if (protocol.length == 2 && protocol[0].strip().equalsIgnoreCase(BEARER)) {
            metadata.discardAll(AUTHORIZATION);
            metadata.put(AUTHORIZATION, "Bearer " + protocol[1].strip());
        }
        if (!metadata.containsKey(AUTHORIZATION) && !HttpAccess.isCrossOrigin(headers, scheme)) {
            tokenCookie(headers).ifPresent(token -> metadata.put(AUTHORIZATION, "Bearer " + token));
        }
        return metadata;
    }

    private static Optional<String> tokenCookie(HttpHeaders headers) {
        return headers.getAll(HttpHeaderNames.COOKIE).stream()
                .flatMap(line -> ServerCookieDecoder.STRICT.decodeAll(line).stream())
                .filter(cookie -> cookie.name().equals("token")).map(Cookie::value).findFirst();
    }
}
