// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.internal.PeerHooks;
import io.jangada.network.tls.TlsContexts;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The encryption, compression and admission of a {@link TcpNetwork}. Immutable; start from {@link #PLAIN}. */
public final class TcpOptions {
    /** No encryption and no compression. */
    public static final TcpOptions PLAIN = new TcpOptions(null, Compression.NONE, null,
            PeerHooks.NONE);

    private final @Nullable TlsContexts tls;
    private final Compression compression;
    private final @Nullable Admission admission;
    private final PeerHooks hooks;

    private TcpOptions(@Nullable TlsContexts tls, Compression compression,
            @Nullable Admission admission, PeerHooks hooks) {
        this.hooks = hooks;
        this.admission = admission;
        this.tls = tls;
        this.compression = compression;
    }

    /**
     * These options with TLS on all connections, in both directions. Peers without TLS are refused.
     */
    public TcpOptions withTls(TlsContexts value) {
        return new TcpOptions(value, compression, admission, hooks);
    }

    /**
     * These options with {@code value} on connections with peers that want the same compression.
     */
    public TcpOptions withCompression(Compression value) {
        return new TcpOptions(tls, value, admission, hooks);
    }

    /** These options with {@code value} deciding which peers of the cluster may connect. */
    public TcpOptions withAdmission(Admission value) {
        return new TcpOptions(tls, compression, value, hooks);
    }

    /** These options with the additions of Jangada's server. Not for applications: {@link PeerHooks} may change in any release. */
    public TcpOptions withHooks(PeerHooks value) {
        return new TcpOptions(tls, compression, admission, value);
    }

    PeerHooks hooks() {
        return hooks;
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
