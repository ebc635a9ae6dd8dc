// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.netty.GrpcSslContexts;
import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberAddResponse;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.network.tls.TlsOptions;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.config.TlsConfig.CertificateUse;
import io.jangada.server.config.TlsSide;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests calls that a follower forwards to the leader. */
@Tag("slow")
class LeaderCallsTest {
    private static final int KEY_BYTES = 1_000_000;
    private static final int KEYS = 5;

    /* The answer is larger than gRPC's default limit of 4 MiB. */
    @Tag("thorough")
    @Test
    void followerReturnsALeaseWithManyKeys(@TempDir Path folder) throws Exception {
        try (ThreeMembers members = new ThreeMembers(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            long lease = LeaseGrpc.newBlockingStub(members.channel(0)).withWaitForReady()
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
            for (int i = 0; i < KEYS; i++) {
                byte[] key = new byte[KEY_BYTES];
                key[0] = (byte) i;
                var _ = KVGrpc.newBlockingStub(members.channel(0)).put(PutRequest
                        .newBuilder().setKey(ByteString.copyFrom(key)).setLease(lease).build());
            }
            for (int i = 0; i < 3; i++) {
                LeaseTimeToLiveResponse answer = LeaseGrpc.newBlockingStub(members.channel(i))
                        .withMaxInboundMessageSize(Integer.MAX_VALUE)
                        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease)
                                .setKeys(true).build());
                assertThat(answer.getTTL()).isPositive();
                assertThat(answer.getKeysCount()).isEqualTo(KEYS);
            }
        }
    }

    /* The leader may apply the grant later than the follower that answers the client. */
    @Test
    void followerRenewsALeaseRightAfterItsGrant(@TempDir Path folder) throws Exception {
        try (ThreeMembers members = new ThreeMembers(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            for (int i = 0; i < 30; i++) {
                Channel member = members.channel(i % 3);
                renew(LeaseGrpc.newBlockingStub(member)
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID(),
                        member);
            }
        }
    }

    @Test
    void followerForwardsAChangeOfMembers(@TempDir Path folder) throws Exception {
        try (ThreeMembers members = new ThreeMembers(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            for (int i = 0; i < 3; i++) {
                ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc
                        .newBlockingStub(members.channel(i));
                MemberAddResponse added = cluster.memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs("http://127.0.0.1:" + (i + 1)).setIsLearner(true).build());
                assertThat(added.getMembersList()).hasSize(4).contains(added.getMember());
                assertThat(cluster.memberRemove(MemberRemoveRequest.newBuilder()
                        .setID(added.getMember().getID()).build()).getMembersList()).hasSize(3);
                assertThatThrownBy(() -> cluster
                        .memberRemove(MemberRemoveRequest.newBuilder().setID(7).build()))
                        .hasMessageContaining("etcdserver: member not found");
            }
        }
    }

    /* Without a leader, the member issues no tokens. A certificate is then the only way to a backup. */
    @Test
    void snapshotForRootWithCertificateNeedsNoLeader(@TempDir Path folder) throws Exception {
        try (ThreeMembers members = rootByCertificate(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            enableAuth(AuthGrpc.newBlockingStub(members.channel(0)));
            var _ = KVGrpc.newBlockingStub(members.channel(2)).range(
                    RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
            members.stop(0);
            members.stop(1);
            List<SnapshotResponse> parts = new ArrayList<>();
            MaintenanceGrpc.newBlockingStub(members.channel(2))
                    .snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(parts::add);
            assertThat(parts.getLast().getRemainingBytes()).isZero();
        }
    }

    @Test
    void followerRenewsALeaseForAUserWithCertificate(@TempDir Path folder) throws Exception {
        try (ThreeMembers members = rootByCertificate(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            enableAuth(AuthGrpc.newBlockingStub(members.channel(0)));
            long lease = LeaseGrpc.newBlockingStub(members.channel(0))
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
            for (int i = 0; i < 3; i++) {
                renew(lease, members.channel(i));
            }
        }
    }

    private static ThreeMembers rootByCertificate(Path folder) throws Exception {
        TestAuthority authority = new TestAuthority(folder, "authority");
        PeerTls server = authority.mutual("server", "127.0.0.1").withOptions(
                TlsOptions.DEFAULT.withApplicationProtocols(List.of("http/1.1", "h2")));
        PeerTls root = authority.mutual("root");
        AuthConfig auth = AuthConfig.parse("simple", 300, 4);
        return new ThreeMembers(folder, config -> config.auth(auth)
                .tls(new TlsConfig(new TlsSide.Files(server), new TlsSide.Plain(),
                        CertificateUse.USER)),
                GrpcSslContexts.forClient()
                        .keyManager(root.certificateFile().toFile(), root.keyFile().toFile())
                        .trustManager(authority.file().toFile()).build());
    }

    private static void renew(long lease, Channel member) throws Exception {
        var renewals = LeaseGrpc.newBlockingV2Stub(member).leaseKeepAlive();
        renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        renewals.halfClose();
        assertThat(renewals.read()).isNotNull().returns(600L, LeaseKeepAliveResponse::getTTL);
    }

    private static void enableAuth(AuthGrpc.AuthBlockingStub auth) {
        var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName("root")
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true)).build());
        var _ = auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root").setRole("root").build());
        var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }
}
