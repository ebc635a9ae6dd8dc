// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.call.Permit;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Calls in this thread, at a member that has not caught up. */
class LazyAdmissionTest {
    private final FakeMember member = new FakeMember();
    private final CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
    private final FrontDoor door = member.door((_, _, _, _) -> Permit.NONE);

    LazyAdmissionTest() {
        member.caughtUp = caughtUp;
    }

    @Test
    void aPutNeitherWaitsNorCountsAsAReader() {
        var put = new FakeCall<>(KVGrpc.getPutMethod());

        put.enter(door, new Metadata()).onMessage(PutRequest.getDefaultInstance());

        assertThat(put.received).hasSize(1);
        assertThat(member.readers).isZero();
    }

    @Test
    void aRangeWaitsUntilTheMemberHasCaughtUp() {
        var range = new FakeCall<>(KVGrpc.getRangeMethod());
        ServerCall.Listener<RangeRequest> client = range.enter(door, new Metadata());
        client.onMessage(RangeRequest.getDefaultInstance());
        client.onHalfClose();
        assertThat(range.received).isEmpty();
        assertThat(range.halfClosed).isFalse();

        caughtUp.complete(true);

        assertThat(range.received).hasSize(1);
        assertThat(range.halfClosed).isTrue();
    }

    @Test
    void aCallEndsIfItsServiceThrowsAfterTheWait() {
        var range = new FakeCall<>(KVGrpc.getRangeMethod());
        ServerCall.Listener<RangeRequest> client = range.enter(door, new Metadata(),
                Handler.unary((_, _, _) -> {
                    throw new IllegalStateException("a fault of the service");
                }));
        client.onMessage(RangeRequest.getDefaultInstance());
        client.onHalfClose();

        caughtUp.complete(true);

        assertThat(range.closedWith).extracting(Status::getCode).isEqualTo(Status.Code.UNKNOWN);
    }

    @Test
    void aRenewalWaitsOnlyIfItNeedsAPermission() {
        var renewals = new FakeCall<>(LeaseGrpc.getLeaseKeepAliveMethod());
        ServerCall.Listener<LeaseKeepAliveRequest> client = renewals.enter(door, new Metadata());
        client.onMessage(LeaseKeepAliveRequest.getDefaultInstance());
        member.checksPermissions = true;
        client.onMessage(LeaseKeepAliveRequest.getDefaultInstance());
        assertThat(renewals.received).hasSize(1);

        caughtUp.complete(true);

        assertThat(renewals.received).hasSize(2);
    }
}
