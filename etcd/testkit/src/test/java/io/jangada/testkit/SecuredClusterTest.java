// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.network.tls.PeerTls;
import io.jangada.server.StartException;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.config.TlsSide;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SecuredClusterTest {
    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void mutualTlsAdmitsOnlyItsCertificates() throws Exception {
        try (EtcdCluster cluster = EtcdCluster.builder().mutualTls().start()) {
            EtcdMember member = cluster.leader();
            ClientCertificate files = cluster.clientCertificate();

            assertThat(cluster.address()).startsWith("https://");
            assertThat(put(connect(member, credentials(files)))).isEqualTo(2);
            for (ChannelCredentials other : List.of(InsecureChannelCredentials.create(),
                    TlsChannelCredentials.newBuilder().trustManager(files.caFile().toFile())
                            .build())) {
                assertThatThrownBy(() -> put(connect(member, other)))
                        .hasMessageStartingWith("UNAVAILABLE");
            }
        }
    }

    @Test
    void faultsWorkWithAuthAndTls() throws Exception {
        try (EtcdCluster cluster = EtcdCluster.builder().members(3).mutualTls()
                .options(member -> member.heartbeatIntervalMillis(100).electionTimeoutMillis(1_000))
                .start()) {
            ChannelCredentials root = credentials(cluster.clientCertificate("root"));
            var auth = AuthGrpc.newBlockingStub(connect(cluster.leader(), root));
            var _ = auth.userAdd(
                    AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
            var _ = auth.userGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
            var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
            EtcdMember first = cluster.leader();

            first.kill();
            cluster.passLeaseTime(Duration.ofSeconds(1));

            EtcdMember second = cluster.leader();
            assertThat(second).isNotSameAs(first);
            assertThat(put(connect(second, root))).isEqualTo(2);
            assertThatThrownBy(() -> put(connect(second, credentials(cluster.clientCertificate()))))
                    .hasMessageContaining("permission denied");
            assertThatThrownBy(
                    () -> put(connect(second, credentials(cluster.clientCertificate("#ann, O=x")))))
                    .hasMessageContaining("permission denied");
        }
    }

    @Test
    void tlsInTheOptionsCounts(@TempDir Path folder) throws Exception {
        ClientCertificate files = new TestCa(folder.resolve("tls")).issue("");
        TlsConfig tls = new TlsConfig(
                new TlsSide.Files(
                        PeerTls.mutual(files.certificateFile(), files.keyFile(), files.caFile())),
                new TlsSide.Plain(), TlsConfig.CertificateUse.CONNECTION);

        try (EtcdCluster cluster = EtcdCluster.builder().options(member -> member.tls(tls))
                .start()) {
            assertThat(put(connect(cluster.leader(), credentials(files)))).isEqualTo(2);
            assertThatThrownBy(cluster::clientCertificate).hasMessageContaining("mutualTls()");
        }
        assertThatThrownBy(
                EtcdCluster.builder().mutualTls().options(member -> member.tls(tls))::start)
                .isInstanceOf(StartException.class).hasMessageContaining("use only one");
    }

    @Test
    void httpsWithoutACertificateIsRefused() {
        assertThatThrownBy(EtcdCluster.builder()
                .options(member -> member.listenClientUrls("https://127.0.0.1:1"))::start)
                .isInstanceOf(StartException.class).hasMessageContaining("--cert-file");
        assertThatThrownBy(EtcdCluster.builder()
                .options(member -> member.listenPeerUrls("https://127.0.0.1:1"))::start)
                .isInstanceOf(StartException.class).hasMessageContaining("--peer-cert-file");
    }

    private static ChannelCredentials credentials(ClientCertificate files) throws IOException {
        return TlsChannelCredentials.newBuilder().trustManager(files.caFile().toFile())
                .keyManager(files.certificateFile().toFile(), files.keyFile().toFile()).build();
    }

    private ManagedChannel connect(EtcdMember member, ChannelCredentials credentials) {
        ManagedChannel channel = Grpc
                .newChannelBuilder(member.endpoint().getAuthority(), credentials).build();
        channels.add(channel);
        return channel;
    }

    private static long put(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel)
                .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build())
                .getHeader()
                .getRevision();
    }
}
