// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.KubernetesEvents;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Side;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the leases of Kubernetes' Events. Any other lease may hold a lock, or soon will, even if it has no keys. Stateless. */
final class EventLeases {
    private EventLeases() {}

    /** Their IDs. The result holds as long as {@code source} is fenced. */
    static Set<Long> of(Side source) {
        Set<Long> ids = new HashSet<>();
        Calls.forEach(LeaseReader.ids(source),
                id -> LeaseGrpc.newFutureStub(source.channel()).leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build()),
                answer -> {
                    LeaseTimeToLiveResponse lease = Calls.await(answer);
                    if (lease.getKeysCount() > 0 && areEvents(source, lease.getKeysList())) {
                        ids.add(lease.getID());
                    }
                });
        return ids;
    }

    /* One value is enough, because the API server shares its leases with no other client. */
    private static boolean areEvents(Side source, List<ByteString> keys) {
        return keys.stream().allMatch(KubernetesEvents::isKey)
                && source.range(RangeRequest.newBuilder().setKey(keys.getFirst())).getKvsList()
                        .stream().anyMatch(KubernetesEvents::isEvent);
    }
}
