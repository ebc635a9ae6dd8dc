// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One cluster for all; what one test does to it is undone before the next. */
@Tag("slow")
class EtcdClusterTest {
    @RegisterExtension
    static final EtcdExtension ETCD = EtcdExtension.of(3);

    private static final List<EtcdCluster> OUTER = new ArrayList<>();

    @BeforeAll
    static void remember() {
        OUTER.add(ETCD.cluster());
    }

    @Nested
    class Within {
        @Test
        void aNestedClassHasTheClusterOfTheOuterOne() {
            assertThat(ETCD.cluster()).isSameAs(OUTER.getLast());
        }
    }

    @AfterAll
    static void stillThere() {
        assertThat(ETCD.cluster()).as("after the nested class").isSameAs(OUTER.getLast());
    }

    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private ManagedChannel channel(EtcdMember member) {
        ManagedChannel channel = NettyChannelBuilder
                .forAddress(member.endpoint().getHost(), member.endpoint().getPort())
                .usePlaintext().build();
        channels.add(channel);
        return channel;
    }

    private KVGrpc.KVBlockingStub kv(EtcdMember member) {
        return KVGrpc.newBlockingStub(channel(member)).withWaitForReady().withDeadlineAfter(60,
                TimeUnit.SECONDS);
    }

    private void put(EtcdMember member, String key, String value) {
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value)).build();
        KVGrpc.KVBlockingStub kv = kv(member);
        var _ = answered(() -> kv.put(put));
    }

    private Optional<String> get(EtcdMember member, String key, boolean isSerializable) {
        RangeRequest range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                .setSerializable(isSerializable).build();
        KVGrpc.KVBlockingStub kv = kv(member);
        return answered(() -> kv.range(range)).getKvsList().stream()
                .map(found -> found.getValue().toString(UTF_8)).findFirst();
    }

    /** What {@code call} answers, until its deadline: it fails as UNAVAILABLE while the leader changes. */
    private static <T> T answered(Supplier<T> call) {
        while (true) {
            try {
                return call.get();
            } catch (StatusRuntimeException failed) {
                if (failed.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                    throw failed;
                }
            }
        }
    }

    private EtcdMember other(EtcdMember not) {
        return ETCD.cluster().members().stream().filter(one -> one != not).findFirst()
                .orElseThrow();
    }

    @Test
    void anOptionThatIsRefusedLeavesNoFolderBehind() {
        List<Path> folders = new ArrayList<>();
        EtcdCluster.Builder refused = EtcdCluster.builder().options(member -> {
            folders.add(folderOf(member));
            return member.maxTxnOps(-1);
        });
        assertThatThrownBy(refused::start).isInstanceOf(StartException.class)
                .hasMessage("--max-txn-ops is -1, must be at least 0");
        assertThat(folders).hasSize(1).noneMatch(Files::exists);
    }

    private static Path folderOf(ServerConfig.Builder member) {
        try {
            return Objects.requireNonNull(member.build().dataDir().getParent());
        } catch (ConfigException impossible) {
            throw new AssertionError(impossible);
        }
    }

    @Test
    void aMemberOfAClosedClusterLeavesNoFolderBehind() throws Exception {
        EtcdCluster gone = EtcdCluster.builder().start();
        EtcdMember member = gone.members().get(0);
        gone.close();
        assertThatThrownBy(member::start).isInstanceOf(IllegalStateException.class)
                .hasMessageEndingWith("is closed");
        assertThat(member.dataDirectory()).doesNotExist();
    }

    @Test
    void membersOfAnotherClusterAreNotCutOffHere() throws Exception {
        try (EtcdCluster other = EtcdCluster.builder().start()) {
            EtcdMember stranger = other.members().get(0);
            assertThatThrownBy(() -> ETCD.cluster().partition(stranger))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("m1 at ")
                    .hasMessageEndingWith(" is not a member of this cluster");
        }
    }

    @Test
    void aKilledLeaderIsReplacedAndComesBackWithEverything() throws Exception {
        EtcdMember leader = ETCD.cluster().leader();
        put(leader, "killed", "before");
        leader.kill();
        assertThat(leader.isRunning()).isFalse();
        EtcdMember next = ETCD.cluster().leader();
        assertThat(next).isNotSameAs(leader);
        put(next, "killed", "after");
        leader.start();
        assertThat(get(leader, "killed", false)).contains("after");
    }

    @Test
    void aMemberThatIsCutOffMissesTheWritesOfTheMajority() {
        EtcdMember first = ETCD.cluster().leader();
        put(first, "cut", "before");
        ETCD.cluster().partition(first);
        EtcdMember second = ETCD.cluster().leader();
        assertThat(second).isNotSameAs(first);
        put(second, "cut", "after");
        assertThat(get(first, "cut", true)).contains("before");
        ETCD.cluster().heal();
        assertThat(get(first, "cut", false)).contains("after");
    }

    @Test
    void aMemberThatWasRestartedBehindACutIsOneOfAMajorityAfterwards() throws Exception {
        EtcdMember restarted = other(ETCD.cluster().leader());
        ETCD.cluster().partition(restarted);
        restarted.kill();
        restarted.start();
        put(ETCD.cluster().leader(), "behind", "before");
        ETCD.cluster().heal();
        ETCD.cluster().leader().kill();
        put(ETCD.cluster().leader(), "behind", "after");
        assertThat(get(restarted, "behind", false)).contains("after");
    }

    @Test
    void leasesExpireWithoutWaiting() {
        EtcdMember leader = ETCD.cluster().leader();
        ManagedChannel channel = channel(leader);
        long lease = answered(() -> LeaseGrpc.newBlockingStub(channel).withWaitForReady()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3_600).build())).getID();
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("leased"))
                .setLease(lease).build();
        KVGrpc.KVBlockingStub kv = kv(leader);
        var _ = answered(() -> kv.put(put));
        ETCD.cluster().passLeaseTime(Duration.ofMinutes(30));
        assertThat(get(leader, "leased", false)).isPresent();
        ETCD.cluster().passLeaseTime(Duration.ofMinutes(31));
        long endNanos = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (get(leader, "leased", false).isPresent()) {
            assertThat(System.nanoTime() - endNanos).as("the lease has expired").isNegative();
        }
    }

    @Test
    void otherProcessesGetTheAddressAsText() {
        assertThat(ETCD.cluster().address()).isEqualTo(ETCD.endpoints().get(0) + ","
                + ETCD.endpoints().get(1) + "," + ETCD.endpoints().get(2));
    }

    @Test
    void aMemberThatIsStoppedMissesNothing() throws Exception {
        EtcdMember away = other(ETCD.cluster().leader());
        away.stop();
        away.stop();
        put(other(away), "stopped", "meanwhile");
        ETCD.cluster().startAll();
        assertThat(get(away, "stopped", false)).contains("meanwhile");
    }

    @Test
    void aClusterOfOneNeedsNoExtensionAndLeavesNothing() throws Exception {
        Path data;
        try (EtcdCluster one = EtcdCluster.builder().members(1)
                .options(options -> options.maxRequestBytes(100)).start()) {
            EtcdMember alone = one.leader();
            data = alone.dataDirectory();
            assertThat(data).isDirectory();
            assertThat(alone).hasToString("m1 at " + alone.endpoint());
            put(alone, "key", "value");
            assertThatThrownBy(() -> put(alone, "key", "v".repeat(200_000)))
                    .hasMessageContaining("request is too large");
        }
        assertThat(data).doesNotExist();
    }

    @Test
    void sizesOutOfBoundsAreRefused() {
        assertThatThrownBy(() -> EtcdExtension.of(8)).hasMessageContaining("8");
        assertThatThrownBy(() -> EtcdExtension.of(0)).hasMessageContaining("0");
        assertThatThrownBy(() -> EtcdExtension.of(1).cluster())
                .isInstanceOf(IllegalStateException.class);
    }
}
