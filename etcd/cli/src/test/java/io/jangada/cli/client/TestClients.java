// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import java.util.List;

/** Clients for the tests of other packages. */
public final class TestClients {
    private TestClients() {}

    /** A client that logs in with a password, without TLS. */
    public static EtcdClient asRoot(int port) {
        return as("root", "127.0.0.1:" + port);
    }

    /** The same for any user with the password "secret". */
    public static EtcdClient as(String user, String endpoint) {
        return new EtcdClient(List.of(endpoint), Connecting.plain(60_000),
                new Credentials(user, "secret", ""));
    }
}
