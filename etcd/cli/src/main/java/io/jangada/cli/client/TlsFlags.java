// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.jangada.toolclient.connection.ClientTls;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** etcdctl's flags for TLS. */
final class TlsFlags {
    @Option(names = "--cacert", paramLabel = "FILE", hidden = true, description = "CA file for verifying members (PEM; default: the operating system's CAs).")
    private String authority = "";

    @Option(names = "--cert", paramLabel = "FILE", hidden = true, description = "Client certificate for mTLS (PEM).")
    private String certificate = "";

    @Option(names = "--key", paramLabel = "FILE", hidden = true, description = "Private key for --cert (PEM).")
    private String key = "";

    @Option(names = "--insecure-skip-tls-verify", fallbackValue = "true", hidden = true, description = "Skip certificate verification. For tests only.")
    private boolean takesEveryone;

    @Option(names = "--insecure-transport", arity = "0..1", fallbackValue = "true", defaultValue = "true", paramLabel = "BOOL", hidden = true, description = "Use plaintext unless an endpoint or another flag requires TLS (default: ${DEFAULT-VALUE}).")
    private boolean plainByDefault = true;

    private @Nullable ClientTls settings;

    /** Takes the flags from {@code plain}. */
    void take(PlainArguments plain) {
        authority = plain.text("--cacert", authority);
        certificate = plain.text("--cert", certificate);
        key = plain.text("--key", key);
        takesEveryone = plain.isOn("--insecure-skip-tls-verify");
        plainByDefault = plain.bool("--insecure-transport", plainByDefault);
    }

    /** Call this once the flags are set. All clients of a command share the result, so the command reads the files once. */
    ClientTls settings() {
        if (settings == null) {
            settings = new ClientTls(authority, certificate, key, takesEveryone, plainByDefault);
        }
        return settings;
    }
}
