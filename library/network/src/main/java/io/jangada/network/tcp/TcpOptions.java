// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.tcp.internal.PeerHooks;
import io.jangada.network.tls.TlsContexts;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The encryption, compression and admission of a {@link TcpNetwork}. Immutable; start from {@link #PLAIN}. */
public final class TcpOptions {
    /** No encryption and no compression. */
    public static final TcpOptions PLAIN = new TcpOptions(null, Compression.NONE, null);

    private final @Nullable TlsContexts tls;
    private final Compression compression;
    private final @Nullable Admission admission;

    private TcpOptions(@Nullable TlsContexts tls, Compression compression,
            @Nullable Admission admission) {
        this.admission = admission;
        this.tls = tls;
        this.compression = compression;
    }

    /**
     * These options with TLS on all connections, in both directions. Peers without TLS are refused.
     */
    public TcpOptions withTls(TlsContexts value) {
        return new TcpOptions(value, compression, admission);
    }

    /**
     * These options with {@code value} on connections with peers that want the same compression.
     */
    public TcpOptions withCompression(Compression value) {
        return new TcpOptions(tls, value, admission);
    }

    /** These options with {@code value} deciding which peers of the cluster may connect. */
    public TcpOptions withAdmission(Admission value) {
        return new TcpOptions(tls, compression, value);
    }

    PeerHooks hooks() {
        return admission instanceof PeerHooks hooks ? hooks : PeerHooks.NONE;
    }

    Optional<Admission> admission() {
        return Optional.ofNullable(admission);
    }

    /** The TLS of all connections; empty without TLS. */
    public Optional<TlsContexts> tls() {
        return Optional.ofNullable(tls);
    }

    /** The compression of large frames. */
    public Compression compression() {
        return compression;
    }
}
