// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import java.util.List;

/** Clients for the tests of other packages. */
public final class TestClients {
    private TestClients() {}

    /** A client that logs in with a password, without TLS. */
    public static EtcdClient asRoot(int port) {
        return new EtcdClient(List.of("127.0.0.1:" + port), Connecting.plain(60_000),
                new Credentials("root", "secret", ""));
    }
}
