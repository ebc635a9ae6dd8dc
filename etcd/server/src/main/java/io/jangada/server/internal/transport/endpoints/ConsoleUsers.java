// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.endpoints;

import io.jangada.network.tls.CertificateNames;
import io.jangada.server.config.ConsoleMode;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.MethodTable;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Decides when a client's certificate names the user of the console. Under {@code /v3} it never does (etcd: AuthInfoFromTLS).
 *
 * <p>A browser shows its certificate for every page that calls the member, and a proxy shows its own for all of its clients. So the name
 * counts only if the operator asks for that, the browser states that the member's own page sent the request, and no proxy has marked it.
 * Immutable.
 *
 * @param isOn whether {@code --console-cert-auth} and {@code --client-cert-auth} are set
 */
public record ConsoleUsers(boolean isOn, ConsoleMode mode) {
    /** Browsers send it over TLS, and no script can set it (W3C: Fetch Metadata Request Headers). */
    static final String SITE = "Sec-Fetch-Site";
    static final String OWN_PAGE = "same-origin";

    private static final List<String> PROXY_HEADERS = List.of("Forwarded", "Via", "X-Forwarded-For",
            "X-Forwarded-Proto", "X-Real-IP");
    /** The methods that the page calls if it only reads. */
    private static final Set<String> READS = Stream.concat(Stream.of("space"),
            MethodTable.all().stream().filter(method -> method.is(ApiMethod.Trait.CONSOLE))
                    .map(method -> method.jsonPaths().getFirst()))
            .collect(Collectors.toUnmodifiableSet());

    /** The user for a call of {@code method}. If the console may not edit, the certificate counts only for methods that read. */
    Optional<String> of(HttpExchange exchange, String method) {
        return mode == ConsoleMode.ON || READS.contains(method) ? of(exchange) : Optional.empty();
    }

    /** The user that the certificate names; empty if there is none, or if it does not count. */
    Optional<String> of(HttpExchange exchange) {
        HttpHeaders headers = exchange.headers();
        SslHandler tls = exchange.context().pipeline().get(SslHandler.class);
        if (!isOn || tls == null || !OWN_PAGE.equals(headers.get(SITE))
                || PROXY_HEADERS.stream().anyMatch(headers::contains)) {
            return Optional.empty();
        }
        try {
            return tls.engine().getSession().getPeerCertificates()[0] instanceof X509Certificate own
                    ? CertificateNames.commonName(own).filter(name -> !name.isEmpty())
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }
}
