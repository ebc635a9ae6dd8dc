// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TlsContexts;
import io.jangada.network.tls.TlsManagers;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.Executor;

/** The TLS configuration of a port, from files or from managers. Immutable. */
public sealed interface TlsSource {
    /** Creates the contexts. Blocks. */
    TlsContexts open(Executor blocking) throws IOException;

    /** Whether the connecting end needs a certificate. */
    boolean provesDialers();

    /** PEM files. */
    record Files(PeerTls tls) implements TlsSource {
        @Override
        public TlsContexts open(Executor blocking) throws IOException {
            return TlsContexts.open(tls, blocking, InstantSource.system());
        }

        @Override
        public boolean provesDialers() {
            return tls.trust().provesDialers();
        }
    }

    /** The application's managers. */
    record Managers(TlsManagers managers) implements TlsSource {
        @Override
        public TlsContexts open(Executor blocking) throws IOException {
            return TlsContexts.open(managers, blocking);
        }

        @Override
        public boolean provesDialers() {
            return true;
        }
    }
}
