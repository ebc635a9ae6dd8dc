// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import java.util.List;

/** The requests of one workload for one cluster. Belongs to the event loop. */
interface Traffic {
    /** The puts that create the keys which the requests expect. */
    List<PutRequest> preload();

    /** The watches that are open during the load. */
    List<WatchCreateRequest> watches();

    /** Sends the next request, and tells {@code done} when it has ended. */
    void send(Connection connection, Connection.Listener done);

    /** The traffic of {@code operation}. */
    static Traffic of(Workload.Operation operation, int valueBytes) {
        return operation == Workload.Operation.KUBERNETES
                ? new KubernetesTraffic()
                : new PlainTraffic(operation, valueBytes);
    }
}
