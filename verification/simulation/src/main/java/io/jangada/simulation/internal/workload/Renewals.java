// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.grpc.MethodDescriptor;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Sends renewals for a lease and for a missing one on the same stream, without waiting for the responses. */
record Renewals(Script script, long lease) {
    /** Longer than any job. */
    private static final Duration TTL = Duration.ofMinutes(10);
    /** The client closes its side after one request, as {@code etcdctl lease keep-alive --once} does. */
    static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> ONCE = LeaseGrpc
            .getLeaseKeepAliveMethod().toBuilder()
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING).build();

    static Job of(Script script) {
        return script.withLease(TTL, lease -> {
            Renewals renewals = new Renewals(script, lease);
            return renewals.once().beside(renewals::pipeline).then(script.revoke(lease));
        });
    }

    private Job once() {
        return script.call(ONCE, request(lease), reply -> check(
                !reply.isOk() || (reply.messages().size() == 1 && hasItsTtl(reply.value())),
                reply));
    }

    private void pipeline(Runnable done) {
        List<Long> open = new ArrayList<>();
        script.client().open(LeaseGrpc.getLeaseKeepAliveMethod(), call -> {
            call.listen(response -> {
                check(open.remove(response.getID()) && hasItsTtl(response), response);
                if (open.isEmpty()) {
                    call.cancel();
                }
            }, status -> {
                check(!status.isOk(), "the end of its stream");
                done.run();
            });
            for (int left = script.chance().once(5) ? 70 : 4; left > 0; left--) {
                open.add(script.chance().once(4) ? script.unique() : lease);
                call.send(request(open.getLast()));
            }
        });
    }

    private static LeaseKeepAliveRequest request(long id) {
        return LeaseKeepAliveRequest.newBuilder().setID(id).build();
    }

    private boolean hasItsTtl(LeaseKeepAliveResponse response) {
        return response.getTTL() == (response.getID() == lease ? TTL.toSeconds() : 0);
    }

    private void check(boolean holds, Object seen) {
        if (!holds) {
            throw script.stage().broken("each renewal gets its response",
                    "the holder of lease " + lease + " got " + seen);
        }
    }
}
