// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import com.google.common.net.HostAndPort;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.jangada.server.internal.net.ClientContext;
import io.jangada.server.internal.net.HostLookup;
import io.jangada.server.internal.net.ReloadingClientContext;
import io.jangada.toolclient.output.TerminalText;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a client. Thread-safe. Endpoints with {@code https://} or {@code unixs://} use TLS, and those with
 * {@code http://} do not. Endpoints with {@code unix://} or without a scheme use TLS if one of the settings requires it.
 * Each new connection uses the current content of the files.
 */
public final class ClientTls {
    /** As in gRPC, the slashes before the path of a Unix socket are optional. */
    private static final Pattern ENDPOINT = Pattern.compile("(https?(?=://)|unixs?):(?://)?(.*)");

    private final String authority;
    private final String certificate;
    private final String key;
    private final boolean takesEveryone;
    private final boolean plainByDefault;

    /** Made for the first connection with TLS, and shared by all. Guarded by this object's lock. */
    private @Nullable ReloadingClientContext context;

    /** The settings without any flag. */
    ClientTls() {
        this("", "", "", /* takesEveryone= */ false, /* plainByDefault= */ true);
    }

    /**
     * Settings from these PEM files; an empty text stands for no file.
     *
     * @param takesEveryone whether to accept every certificate
     * @param plainByDefault whether to use no TLS unless an endpoint or a file asks for it
     */
    public ClientTls(String authority, String certificate, String key, boolean takesEveryone,
            boolean plainByDefault) {
        this.authority = authority;
        this.certificate = certificate;
        this.key = key;
        this.takesEveryone = takesEveryone;
        this.plainByDefault = plainByDefault;
    }

    /**
     * Prepares a connection.
     *
     * @throws IllegalArgumentException if a file is missing or invalid, or a certificate has no key
     */
    ManagedChannelBuilder<?> prepare(String endpoint) {
        String scheme = scheme(endpoint);
        String address = address(endpoint);
        ChannelCredentials credentials = isEncrypted(scheme)
                ? NettySslContextChannelCredentials.create(sslContext())
                : InsecureChannelCredentials.create();
        return scheme.startsWith("unix")
                ? Grpc.newChannelBuilder(socket(address), credentials)
                : NettyChannelBuilder.forTarget(HostLookup.target(address), credentials);
    }

    /** The endpoint for requests over HTTP/1.1; empty if it is a Unix socket, or has no host and port. */
    Optional<HttpSource> http(String endpoint, HttpsProxy proxy) {
        return tcpAddress(endpoint).map(address -> new HttpSource(address,
                isEncrypted(scheme(endpoint)) ? withoutHttp2() : null, proxy));
    }

    /** The host and the port that gRPC dials; empty for a Unix socket, or if the endpoint is malformed. */
    static Optional<HostAndPort> hostAndPort(String endpoint) {
        try {
            return scheme(endpoint).startsWith("unix")
                    ? Optional.empty()
                    : Optional.of(HostAndPort.fromString(address(endpoint)).withDefaultPort(443));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** The address of an endpoint; empty unless it is only a host and a port. */
    public Optional<URI> plainAddress(String endpoint) {
        return tcpAddress(endpoint).filter(
                address -> address(endpoint).equals(address.getHost() + ":" + address.getPort()));
    }

    /** Whether a connection to {@code endpoint} uses TLS. */
    public boolean encrypts(String endpoint) {
        return isEncrypted(scheme(endpoint));
    }

    /**
     * Reads the files for a connection without gRPC and Netty.
     *
     * @throws IOException also for a pipe, whose content must remain for the next attempt
     */
    public SSLContext smallContext() throws IOException {
        requirePair();
        for (String file : List.of(authority, certificate, key)) {
            if (!file.isEmpty() && !Files.isRegularFile(Path.of(file))) {
                throw new IOException(file + " is not a regular file");
            }
        }
        return ClientContext.forJdk(authority, certificate, key, takesEveryone);
    }

    private static String scheme(String endpoint) {
        Matcher parts = ENDPOINT.matcher(endpoint);
        return parts.matches() ? parts.group(1) : "";
    }

    private static String address(String endpoint) {
        Matcher parts = ENDPOINT.matcher(endpoint);
        return parts.matches() ? parts.group(2) : endpoint;
    }

    private static Optional<URI> tcpAddress(String endpoint) {
        try {
            URI address = new URI("//" + address(endpoint));
            return scheme(endpoint).startsWith("unix") || address.getHost() == null
                    || address.getPort() < 0 ? Optional.empty() : Optional.of(address);
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    /* etcd expects HTTP/2 if the handshake has offered it. */
    private SslContext withoutHttp2() {
        return new JdkSslContext(((JdkSslContext) sslContext().current()).context(), true, null,
                IdentityCipherSuiteFilter.INSTANCE, null,
                ClientAuth.NONE, null, false);
    }

    /* gRPC's URI for a Unix socket. */
    private static String socket(String file) {
        try {
            return new URI("unix", null, Path.of(file).toAbsolutePath().toString(), null)
                    .toString();
        } catch (URISyntaxException refused) {
            throw new IllegalArgumentException("invalid Unix socket path: " + file, refused);
        }
    }

    private synchronized ReloadingClientContext sslContext() {
        if (context == null) {
            context = readContext();
        }
        return context;
    }

    private void requirePair() {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new IllegalArgumentException("--cert and --key must be used together");
        }
    }

    private ReloadingClientContext readContext() {
        requirePair();
        try {
            return new ReloadingClientContext(authority, certificate, key, takesEveryone,
                    reason -> System.err.println(TerminalText.line(
                            "Warning: the changed TLS files are invalid, so the previous ones stay in use: "
                                    + reason)));
        } catch (IOException | IllegalArgumentException refused) {
            throw new IllegalArgumentException("--cacert, --cert or --key cannot be used: "
                    + refused.getMessage(), refused);
        }
    }

    private boolean isEncrypted(String scheme) {
        boolean isAsked = !authority.isEmpty() || !certificate.isEmpty() || !key.isEmpty()
                || !plainByDefault;
        return switch (scheme) {
            case "https", "unixs" -> true;
            case "http" -> false;
            default -> isAsked;
        };
    }
}
