// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.SelfSigned;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;

/** A certificate for 127.0.0.1 that is its own CA. The training's members and clients share it. */
public final class LoopbackKeys {
    private LoopbackKeys() {}

    /** Writes cert.pem and key.pem into {@code folder}, and returns the flags with which a member demands them of its clients. Blocks. */
    public static List<String> create(Path folder) throws IOException {
        PeerTls keys = SelfSigned.in(folder, List.of("127.0.0.1"), InstantSource.system());
        return List.of("--client-cert-auth", "--trusted-ca-file=" + keys.certificateFile(),
                "--cert-file=" + keys.certificateFile(), "--key-file=" + keys.keyFile());
    }
}
