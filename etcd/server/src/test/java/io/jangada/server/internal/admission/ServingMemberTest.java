// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raft.model.Bytes;
import io.jangada.server.VirtualPair;
import io.jangada.server.internal.auth.AuthOutcome;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.duties.LazyMember;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.MethodTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/** Admission by the state of a real follower, in virtual time. */
class ServingMemberTest {
    private final VirtualPair pair = new VirtualPair();
    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final AuthStore auth = new AuthStore();
    private final LazyMember lazy = new LazyMember(pair.follower().node(), pair.follower().loop(),
            pair.follower()::nanos);
    private final ServingMember member = new ServingMember(pair.follower(), new Restrictions(),
            auth, lazy);

    ServingMemberTest() throws Exception {
        try (ReadView view = store.view()) {
            auth.recover(view);
        }
        lazy.start(() -> false);
    }

    @Test
    void refusesAnApiVersionThatIsNoText() {
        assertThat(renewal().refusalOfCall(apiVersion((byte) '3'))).isNull();
        assertThat(renewal().refusalOfCall(apiVersion((byte) 0xff)))
                .isEqualTo(EtcdError.INVALID_CLIENT_API_VERSION.status());
    }

    @Test
    void renewalWaitsForALazyMemberOnlyWhileAuthenticationIsOn() {
        Bytes put = Bytes.wrap(InternalRaftRequest.newBuilder()
                .setPut(PutRequest.getDefaultInstance()).build().toByteArray());
        for (int i = 0; i < 400; i++) {
            var _ = pair.leader().node().propose(put);
            pair.loops().runFor(Duration.ofMillis(2));
        }
        assertThat(renewal().wake()).isNull();

        enableAuthentication();

        assertThat(renewal().wake()).isNotDone();
    }

    private Admission renewal() {
        return new Admission(member, MethodTable.of(LeaseGrpc.getLeaseKeepAliveMethod()),
                new Metadata());
    }

    private static Metadata apiVersion(byte value) {
        return InternalMetadata.newMetadata(
                "client-api-version".getBytes(StandardCharsets.US_ASCII), new byte[]{value});
    }

    private void enableAuthentication() {
        ApplyBatch batch = store.beginBatch();
        apply(batch, InternalRaftRequest.newBuilder().setAuthUserAdd(
                AuthUserAddRequest.newBuilder().setName("root").setHashedPassword("hash")));
        apply(batch, InternalRaftRequest.newBuilder().setAuthUserGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
        apply(batch, InternalRaftRequest.newBuilder()
                .setAuthEnable(AuthEnableRequest.getDefaultInstance()));
        auth.publish();
        batch.commit();
    }

    private void apply(ApplyBatch batch, InternalRaftRequest.Builder request) {
        assertThat(auth.apply(batch, request.build(), 1, new ArrayList<>()))
                .containsInstanceOf(AuthOutcome.Done.class);
    }
}
