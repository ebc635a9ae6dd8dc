// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseStatus;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the leases of a cluster. No watch shows them. Stateless. */
public final class LeaseReader {
    private LeaseReader() {}

    /** The IDs of all leases. */
    public static Set<Long> ids(Side side) {
        side.revision(); // etcd lists what its member has applied.
        return LeaseGrpc.newBlockingStub(side.channel())
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                .map(LeaseStatus::getID).collect(Collectors.toSet());
    }

    /** The granted TTL in seconds of each of these leases that still exists. */
    public static Map<Long, Long> ttls(Side side, Collection<Long> ids) {
        LeaseGrpc.LeaseFutureStub leases = LeaseGrpc.newFutureStub(side.channel());
        Map<Long, Long> ttls = new HashMap<>();
        Calls.forEach(ids,
                id -> leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build()),
                answer -> Optional.of(Calls.await(answer))
                        .filter(lease -> lease.getGrantedTTL() > 0)
                        .ifPresent(lease -> ttls.put(lease.getID(), lease.getGrantedTTL())));
        return ttls;
    }
}
