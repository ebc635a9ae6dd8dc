// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;

/** Runs the commands that ask about leases. If the server refuses, etcdctl exits as for a bad connection, and so do they. */
final class LeaseQuestion {
    private LeaseQuestion() {}

    /** Does the same as {@link ClientOptions#run}, but with exit code 2 if the server refuses. */
    static int run(ClientOptions client, ClientOptions.Work work)
            throws IOException, InterruptedException {
        return client.run((etcd, printer) -> {
            Status refused;
            try {
                work.run(etcd, printer);
                return;
            } catch (StatusRuntimeException e) {
                refused = e.getStatus();
            } catch (StatusException e) {
                refused = e.getStatus();
            }
            throw CommandFailure.badConnection(Refusals.text(refused));
        });
    }
}
