// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.jangada.toolclient.connection.ClientTls;
import io.jangada.toolclient.connection.Credentials;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import java.util.List;
import picocli.CommandLine.Option;

/** The connection to the destination of a mirror or a move. */
public final class Destination {
    @Option(names = "--dest-cacert", paramLabel = "FILE", description = "CA file for the destination (PEM).")
    private String authority = "";

    @Option(names = "--dest-cert", paramLabel = "FILE", description = "Client certificate for the destination (PEM).")
    private String certificate = "";

    @Option(names = "--dest-key", paramLabel = "FILE", description = "Private key for --dest-cert (PEM).")
    private String key = "";

    @Option(names = "--dest-insecure-transport", arity = "0..1", fallbackValue = "true", defaultValue = "true", paramLabel = "BOOL", description = "Use plaintext unless the destination's endpoint or another flag requires TLS (default: ${DEFAULT-VALUE}).")
    private boolean plainByDefault = true;

    @Option(names = "--dest-user", paramLabel = "NAME[:PASSWORD]", description = "Destination user name. The command prompts for the password if you omit it.")
    private String user = "";

    @Option(names = "--dest-password", paramLabel = "PASSWORD", description = "Password for --dest-user. With this flag, give only the name in --dest-user.")
    private String password = "";

    /**
     * A client of {@code endpoint}, with the limits of {@code source}.
     *
     * @throws CommandFailure if a TLS file is invalid
     */
    public EtcdClient connect(EtcdClient source, String endpoint) {
        return connect(source, List.of(endpoint), Passwords.credentials(user, password));
    }

    private EtcdClient connect(EtcdClient source, List<String> endpoints, Credentials credentials) {
        try {
            return source.of(endpoints, new ClientTls(authority, certificate, key,
                    /* takesEveryone= */ false, plainByDefault), credentials);
        } catch (IllegalArgumentException refused) {
            throw CommandFailure.badArguments(String.valueOf(refused.getMessage()));
        }
    }

    /** A client of a cluster that has the users of {@code source}. Without {@code --dest-user}, it logs in as at the source. */
    public EtcdClient connectToCopy(EtcdClient source, List<String> endpoints) {
        return connect(source, endpoints,
                user.isEmpty() ? source.credentials() : Passwords.credentials(user, password));
    }
}
