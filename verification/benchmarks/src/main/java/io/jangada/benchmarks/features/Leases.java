// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.requireEqual;

import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrantResponse;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.benchmarks.servers.Calls;
import java.io.IOException;

/** Leases that exist during each run of a row. The main thread grants and revokes them; the clients only read their IDs. */
final class Leases {
    static final int LONG_TTL_SECONDS = 3_600;

    private final Site site;
    private final long[] ids;

    Leases(Site site, int count) {
        this.site = site;
        ids = new long[count];
    }

    /** Adds the grants and the revocations to {@code work}. */
    Work around(Work work) {
        return work
                .preparedBy(() -> site.repeat(ids.length,
                        turn -> ids[turn.number()] = grant(turn.calls(), LONG_TTL_SECONDS)))
                .followedBy(() -> site.repeat(ids.length,
                        turn -> revoke(turn.calls(), ids[turn.number()])));
    }

    long id(int number) {
        return ids[number];
    }

    /** Returns the ID of a new lease. */
    static long grant(Calls calls, long ttlSeconds) throws IOException, InterruptedException {
        LeaseGrantResponse lease = calls.call(LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build());
        requireEqual("the TTL", ttlSeconds, lease.getTTL());
        return lease.getID();
    }

    static void revoke(Calls calls, long id) throws IOException, InterruptedException {
        calls.call(LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(id).build());
    }
}
