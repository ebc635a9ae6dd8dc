// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The requests of one workload for one cluster. Belongs to the event loop. */
interface Traffic {
    /** The puts that create the keys which the requests expect. */
    default List<PutRequest> preload() {
        return List.of();
    }

    /** The watches that are open during the load. */
    default List<WatchCreateRequest> watches() {
        return List.of();
    }

    /** Throws if a watch's response has a wrong event. */
    default void checkEvents(ByteBuffer encoded) throws IOException {}

    /** Sends the next request, and tells {@code done} when it has ended. */
    void send(Connection connection, Connection.Listener done);

    /** The traffic of {@code operation} in the plain table. */
    static Traffic of(Workload.Operation operation, int valueBytes) {
        return operation == Workload.Operation.KUBERNETES
                ? new KubernetesTraffic()
                : new PlainTraffic(operation, valueBytes);
    }
}
