// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.differential;

import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;

/** Generates requests about leases. The client chooses all lease IDs, and no lease with keys expires during a run. */
final class LeaseRequests {
    /** In seconds; longer than any run. */
    private static final int TTL_MIN = 10_000;
    private static final long SHORT_LEASE = 77;

    private final Draw draw;

    LeaseRequests(Draw draw) {
        this.draw = draw;
    }

    /** A request that changes leases. */
    Call change() {
        return switch (draw.below(5)) {
            case 0, 1, 2 -> grant(TTL_MIN + draw.below(1_000), draw.lease());
            case 3 -> revoke(draw.lease());
            default -> grant(9_000_000_000L + draw.below(3), 100 + draw.below(3));
        };
    }

    /** The grant of a lease below the minimum time to live. {@link #revokeShort} must follow. */
    Call grantShort() {
        return grant(draw.below(4) - 2L, SHORT_LEASE);
    }

    Call revokeShort() {
        return revoke(SHORT_LEASE);
    }

    /** A request that reads leases. */
    Call read() {
        return switch (draw.below(4)) {
            case 0 -> Call.of(LeaseGrpc.getLeaseLeasesMethod(),
                    LeaseLeasesRequest.getDefaultInstance());
            default -> Call.of(LeaseGrpc.getLeaseTimeToLiveMethod(), LeaseTimeToLiveRequest
                    .newBuilder().setID(draw.lease()).setKeys(draw.oneIn(2)).build());
        };
    }

    /** A renewal of a lease. */
    Call keepAlive() {
        return Call.of(LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(draw.lease()).build());
    }

    private static Call grant(long ttlSeconds, long id) {
        return Call.of(LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).setID(id).build());
    }

    private static Call revoke(long id) {
        return Call.of(LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(id).build());
    }
}
