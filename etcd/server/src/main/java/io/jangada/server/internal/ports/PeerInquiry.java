// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.jangada.network.HostPort;
import io.jangada.network.tcp.Admission;
import io.jangada.network.tcp.TcpInquiry;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpOptions;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.network.tcp.internal.PeerEncryption;
import io.jangada.network.tcp.internal.PeerHooks;
import io.jangada.raft.model.Bytes;
import io.jangada.server.internal.datadir.DataDirectory;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks who runs at a peer port. Immutable. */
public record PeerInquiry(PeerKeys keys, TcpLimits limits, TcpRuntime runtime) {

    /** As {@link TcpInquiry#askWithCredential}, for the server's group. */
    public CompletableFuture<TcpInquiry.Reply> ask(HostPort address, boolean isTls) {
        TcpOptions options = TcpOptions.PLAIN
                .withAdmission(new Hooks(keys.encryption(_ -> isTls)));
        return new TcpInquiry(options, limits, runtime).askWithCredential(address,
                DataDirectory.GROUP);
    }

    /** The network takes its hooks from an admission, which an inquiry never uses. */
    private record Hooks(PeerEncryption choice) implements Admission, PeerHooks {
        @Override
        public Optional<PeerEncryption> encryption() {
            return Optional.of(choice);
        }

        @Override
        public Bytes credential() {
            return Bytes.EMPTY;
        }

        @Override
        public boolean mustBeChecked() {
            return false;
        }

        @Override
        public Verdict admit(long peer, Bytes credential) {
            return new Refused("an inquiry admits no peer");
        }
    }
}
