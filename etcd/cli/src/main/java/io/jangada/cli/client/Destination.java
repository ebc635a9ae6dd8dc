// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.jangada.cli.print.CommandFailure;
import picocli.CommandLine.Option;

/** The connection to a mirror's destination cluster. */
public final class Destination {
    @Option(names = "--dest-cacert", paramLabel = "FILE", description = "The authorities of the destination's certificates, PEM.")
    private String authority = "";

    @Option(names = "--dest-cert", paramLabel = "FILE", description = "The client's certificate for the destination, PEM.")
    private String certificate = "";

    @Option(names = "--dest-key", paramLabel = "FILE", description = "Its private key, PEM.")
    private String key = "";

    @Option(names = "--dest-insecure-transport", arity = "0..1", fallbackValue = "true", defaultValue = "true", paramLabel = "BOOL", description = "Use no TLS at the destination unless its endpoint or another flag asks for it (default: ${DEFAULT-VALUE}).")
    private boolean plainByDefault = true;

    @Option(names = "--dest-user", paramLabel = "NAME[:PASSWORD]", description = "The user at the destination; if the password is missing, the command asks for it.")
    private String user = "";

    @Option(names = "--dest-password", paramLabel = "PASSWORD", description = "The password of that user; --dest-user then has only the name.")
    private String password = "";

    /**
     * A client of {@code endpoint}, with the limits of {@code source}.
     *
     * @throws CommandFailure if a TLS file is invalid
     */
    public EtcdClient connect(EtcdClient source, String endpoint) {
        try {
            return source.of(endpoint,
                    new ClientTls(authority, certificate, key, plainByDefault),
                    Credentials.of(user, password));
        } catch (IllegalArgumentException refused) {
            throw CommandFailure.badArguments(String.valueOf(refused.getMessage()));
        }
    }
}
