// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberPromoteRequest;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.api.etcd.MemberUpdateRequest;
import io.jangada.harness.FreePorts;
import io.jangada.mvcc.ReadView;
import io.jangada.raftnode.ReadResult;
import io.jangada.server.auth.AccessGuard;
import io.jangada.server.auth.AuthStore;
import io.jangada.server.auth.Passwords;
import io.jangada.server.auth.SimpleTokens;
import io.jangada.server.cluster.ClusterChanges;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.grpc.Authentication;
import io.jangada.server.grpc.ClusterService;
import io.jangada.server.grpc.GatedRegistry;
import io.jangada.server.grpc.LeaderLink;
import io.jangada.server.grpc.LeaseService;
import io.jangada.server.grpc.MemberChannels;
import io.jangada.server.grpc.Quota;
import io.jangada.server.lease.LeaseKeeper;
import io.jangada.server.member.LocalMember;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A program wires the Lease and Cluster services of a follower with the deprecated constructors. Its clients are root by a certificate.
 * All members advertise two URLs: the program's own port, and an address at which nobody listens.
 */
@Tag("thorough")
@SuppressWarnings({"deprecation", "NullAway.Init"}) // The fields are set before the tests.
class LeaderLinkTest {
    private final AuthStore users = new AuthStore();
    private final Passwords passwords = new Passwords(4, System::nanoTime);
    private final MemberChannels channels = MemberChannels
            .plain();
    private ThreeMembers members;
    private LocalMember follower;
    private Server program;
    private ManagedChannel client;

    @BeforeEach
    void wire(@TempDir Path folder) throws Exception {
        int port = FreePorts.reserve(1).get(0);
        members = new ThreeMembers(folder, config -> advertising(port, config));
        members.startAll(CorruptionConfig.DEFAULT);
        LocalMember first = members.server(0).member().orElseThrow();
        follower = first.status().isLeader() ? members.server(1).member().orElseThrow() : first;
        readUsers();
        SimpleTokens tokens = new SimpleTokens(Duration.ofMinutes(1), () -> 0, () -> 0,
                new SplittableRandom(1));
        LeaderLink link = new LeaderLink(follower,
                new Authentication(follower, users, passwords, tokens), channels);
        GatedRegistry registry = new GatedRegistry();
        registry.open(List.of(
                new LeaseService(follower, new LeaseKeeper(follower.loop(), follower::nanos),
                        new Quota(follower), new SplittableRandom(1), link),
                new ClusterService(follower, new ClusterChanges(follower, peer -> true),
                        InstantSource.offset(InstantSource.system(), Duration.ofHours(1)), link)),
                List.of(new AccessGuard(users, follower.store(), tokens, follower::readIndex,
                        call -> Optional.of("root"))));
        program = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .fallbackHandlerRegistry(registry).build().start();
        client = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }

    private static ServerConfig.Builder advertising(int port, ServerConfig.Builder config) {
        try {
            int own = config.build().listenClientUrls().get(0).hostPort().port();
            return config.auth(AuthConfig.parse("simple", 300, 4))
                    .advertiseClientUrls("http://127.0.0.1:" + port + ",http://127.0.0.2:" + own);
        } catch (ConfigException e) {
            throw new AssertionError(e);
        }
    }

    private void readUsers() {
        assertThat(follower.node().readIndex().join()).isInstanceOf(ReadResult.Ready.class);
        try (ReadView view = follower.store().view()) {
            users.recover(view);
        }
    }

    @AfterEach
    void close() {
        client.shutdownNow();
        program.shutdownNow();
        channels.close();
        passwords.close();
        members.close();
    }

    @Test
    void leaderAnswersAboutLeases() throws Exception {
        long lease = grant();

        assertThat(renew(lease)).isEqualTo(600);
        assertThat(timeToLive(lease)).isBetween(500L, 600L);
        assertThat(renew(lease + 1)).isZero();
        assertThat(timeToLive(lease + 1)).isEqualTo(-1);
    }

    @Test
    void leaderChangesTheMembers() {
        ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(client);

        Member added = cluster.memberAdd(MemberAddRequest.newBuilder()
                .addPeerURLs("http://127.0.0.2:1").setIsLearner(true).build()).getMember();

        assertThat(added.getIsLearner()).isTrue();
        assertThat(cluster.memberUpdate(MemberUpdateRequest.newBuilder().setID(added.getID())
                .addPeerURLs("http://127.0.0.2:2").build()).getMembersList())
                .contains(added.toBuilder().setPeerURLs(0, "http://127.0.0.2:2").build());
        assertThatThrownBy(() -> cluster
                .memberPromote(MemberPromoteRequest.newBuilder().setID(added.getID()).build()))
                .hasMessageContaining("can only promote a learner member which is in sync");
        assertThat(cluster
                .memberRemove(MemberRemoveRequest.newBuilder().setID(added.getID()).build())
                .getMembersList()).extracting(Member::getName)
                .containsExactlyInAnyOrder("m0", "m1", "m2");
    }

    /* A new password ends all tokens of the user, including the one that the link keeps. */
    @Test
    void userWithCertificateGetsATokenForTheLeader() throws Exception {
        AuthGrpc.AuthBlockingStub auth = enableAuth(members.channel(0));
        readUsers();
        long lease = grant();
        assertThat(timeToLive(lease)).isPositive();

        var ignored = auth.userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                .setName("root").setPassword("new").build());
        readUsers();

        assertThat(renew(lease)).isEqualTo(600);
        assertThat(ClusterGrpc.newBlockingStub(client).memberAdd(MemberAddRequest.newBuilder()
                .addPeerURLs("http://127.0.0.2:1").setIsLearner(true).build()).getMembersList())
                .hasSize(4);
    }

    /** Enables authentication, and returns root's stub. */
    private static AuthGrpc.AuthBlockingStub enableAuth(Channel member) {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(member);
        var unusedAdded = auth.userAdd(AuthUserAddRequest.newBuilder().setName("root")
                .setPassword("old").setOptions(UserAddOptions.getDefaultInstance()).build());
        var unusedGranted = auth.userGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
        var unusedEnabled = auth.authEnable(AuthEnableRequest.getDefaultInstance());
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth.authenticate(
                        AuthenticateRequest.newBuilder().setName("root").setPassword("old").build())
                        .getToken());
        return auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private long grant() {
        return LeaseGrpc.newBlockingStub(client)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
    }

    private long renew(long lease) throws Exception {
        var renewals = LeaseGrpc.newBlockingV2Stub(client).leaseKeepAlive();
        renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        renewals.halfClose();
        return Objects.requireNonNull(renewals.read()).getTTL();
    }

    private long timeToLive(long lease) {
        return LeaseGrpc.newBlockingStub(client)
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build()).getTTL();
    }
}
