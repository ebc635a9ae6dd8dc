// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.server.internal.error.EtcdError;

/** A lease with one key, which the {@code ledger} knows. It lasts longer than any test. Immutable. */
record HeldLease(Ledger ledger, long id, String key) {

    private static final long TTL_SECONDS = 3_600;

    static HeldLease grant(Ledger ledger, MemberProcess member) {
        long id = Calls.answered(member, kv -> Calls.leases(kv)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())).getID();
        String key = ledger.newKey("held lease");
        Calls.answered(member, kv -> kv.put(Calls.put(key, Calls.bytes(key)).setLease(id).build()));
        ledger.expect(key, Calls.bytes(key));
        return new HeldLease(ledger, id, key);
    }

    /** Renews the lease through {@code member}, and asserts that it still has its key. */
    void renew(MemberProcess member) {
        assertThat(Calls.answered(member, this::keepAlive).getTTL())
                .as("the seconds of the renewed lease of %s", key).isEqualTo(TTL_SECONDS);
        assertThat(timeToLive(member).getKeysList()).containsExactly(Calls.bytes(key));
    }

    private LeaseKeepAliveResponse keepAlive(KVGrpc.KVBlockingStub kv) {
        var stream = LeaseGrpc.newBlockingV2Stub(kv.getChannel())
                .withDeadline(kv.getCallOptions().getDeadline()).leaseKeepAlive();
        try {
            stream.write(LeaseKeepAliveRequest.newBuilder().setID(id).build());
            return requireNonNull(stream.read(), "the stream has ended without an answer");
        } catch (StatusException failed) {
            throw failed.getStatus().asRuntimeException();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        } finally {
            stream.cancel("the client has its answer", null);
        }
    }

    /** Revokes the lease through {@code member}, and asserts that it is gone. The ledger then expects that the key is gone too. */
    void revoke(MemberProcess member) {
        Calls.carriedOut(member, EtcdError.LEASE_NOT_FOUND, kv -> Calls.leases(kv)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()));
        ledger.expectAbsent(key);
        assertThat(timeToLive(member).getTTL()).as("the seconds of the revoked lease of %s", key)
                .isEqualTo(-1);
    }

    private LeaseTimeToLiveResponse timeToLive(MemberProcess member) {
        return Calls.answered(member, kv -> Calls.leases(kv).leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build()));
    }
}
