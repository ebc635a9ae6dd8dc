// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static java.util.Objects.requireNonNull;

import io.jangada.network.HostPort;
import io.jangada.network.tls.CertificateNames;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;

/** The other end of a client's connection. Immutable. */
public final class Caller {
    private final InetSocketAddress address;
    private final List<X509Certificate> certificates;
    private final Optional<String> commonName;

    /** The service makes callers; use this constructor to test a {@link ClientHook}. */
    public Caller(InetSocketAddress address, List<X509Certificate> certificates) {
        this.address = requireNonNull(address, "address");
        this.certificates = List.copyOf(certificates);
        commonName = certificates.stream().findFirst().flatMap(CertificateNames::commonName);
    }

    /** The caller of a channel whose handshakes are complete. */
    static Caller of(Channel channel) {
        InetSocketAddress address = (InetSocketAddress) channel.remoteAddress();
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return new Caller(address,
                    tls == null
                            ? List.of()
                            : Stream.of(tls.engine().getSession().getPeerCertificates())
                                    .map(X509Certificate.class::cast).toList());
        } catch (SSLPeerUnverifiedException _) {
            return new Caller(address, List.of());
        }
    }

    /** Where the connection comes from. Behind a proxy, that is the proxy. */
    public InetSocketAddress address() {
        return address;
    }

    /** The caller's verified certificate, and then its chain; empty unless the service demands one. */
    public List<X509Certificate> certificates() {
        return certificates;
    }

    /** The common name in that certificate. */
    public Optional<String> commonName() {
        return commonName;
    }

    @Override
    public String toString() {
        return commonName.map(name -> name.replaceAll("\\p{Cntrl}", "?") + "@").orElse("")
                + new HostPort(address.getHostString(), address.getPort());
    }
}
