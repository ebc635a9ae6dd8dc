// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.net;

import io.grpc.netty.GrpcSslContexts;
import io.jangada.network.tls.KeyFiles;
import io.jangada.network.tls.TlsClient;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** The TLS configuration of client programs, from the same options as etcd's. Pure functions that read files; they block. */
public final class ClientContext {
    private ClientContext() {}

    /**
     * Reads the PEM files. An empty name stands for no file.
     *
     * @param authority the CA certificates that the servers' certificates must chain to; if empty, those of the operating system
     * @param certificate the client's certificate, for {@code key}
     * @param takesEveryone accepts any server certificate without a check
     * @throws IOException if a file is missing, unreadable or invalid
     */
    public static SslContext of(String authority, String certificate, String key,
            boolean takesEveryone) throws IOException {
        return GrpcSslContexts
                .configure(client(authority, certificate, key, takesEveryone).context(),
                        SslProvider.JDK)
                .build();
    }

    /** Like {@link #of}, for a program that uses the JDK's engines without Netty. */
    public static SSLContext forJdk(String authority, String certificate, String key,
            boolean takesEveryone) throws IOException {
        return client(authority, certificate, key, takesEveryone).jdkContext();
    }

    private static TlsClient client(String authority, String certificate, String key,
            boolean takesEveryone) {
        return new TlsClient(
                authority.isEmpty() ? Optional.empty() : Optional.of(Path.of(authority)),
                certificate.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new KeyFiles(Path.of(certificate), Path.of(key))),
                takesEveryone ? TlsClient.Trust.ANYONE : TlsClient.Trust.AUTHORITIES);
    }
}
