// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.jangada.remote.internal.client.Connecting;
import io.jangada.remote.internal.client.Credentials;
import io.jangada.remote.internal.client.EtcdClient;
import java.util.List;

/** Clients for the users that {@code OneMember.addUsers} adds. */
public final class TestClients {
    private TestClients() {}

    /** A client that logs in with the password "secret", without TLS. */
    public static EtcdClient as(String user, String endpoint) {
        return new EtcdClient(List.of(endpoint), Connecting.plain(60_000),
                new Credentials(user, "secret", ""));
    }
}
