// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import java.nio.file.Path;

/** The PEM files with which a client connects to a cluster with mutual TLS. They exist until the cluster is closed. Immutable. */
public final class ClientCertificate {
    private final Path caFile;
    private final Path certificateFile;
    private final Path keyFile;

    ClientCertificate(Path caFile, Path certificateFile, Path keyFile) {
        this.caFile = caFile;
        this.certificateFile = certificateFile;
        this.keyFile = keyFile;
    }

    /** The CA that the client must trust: etcdctl's {@code --cacert}. */
    public Path caFile() {
        return caFile;
    }

    /** The client's certificate: etcdctl's {@code --cert}. */
    public Path certificateFile() {
        return certificateFile;
    }

    /** Its private key, in PKCS#8 and without a password: etcdctl's {@code --key}. */
    public Path keyFile() {
        return keyFile;
    }
}
