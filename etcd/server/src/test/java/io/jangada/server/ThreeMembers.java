// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.harness.FreePorts;
import io.jangada.network.Network;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A cluster of three members in this process, with data in one folder, and connections to the members. */
final class ThreeMembers implements AutoCloseable {
    /** The advertised client URL. No one connects to it, because members do not use each other's client ports. */
    private static final String NOBODYS_URL = "http://127.0.0.1:1";
    private static final int START_SECONDS = 60;
    private static final int CALL_SECONDS = 60;
    /** How long a read may take: a member that stops during the read does not answer it. */
    private static final int TRY_SECONDS = 5;

    private final Path folder;
    private final int snapshotCount;
    private final UnaryOperator<ServerConfig.Builder> change;
    private final List<String> peerUrls = new ArrayList<>();
    private final List<String> clientUrls = new ArrayList<>();
    private final @Nullable EtcdServer[] servers = new EtcdServer[3];
    private final List<ManagedChannel> channels = new ArrayList<>();
    private UnaryOperator<Network> wires = UnaryOperator.identity();

    ThreeMembers(Path folder) throws Exception {
        this(folder, 10_000);
    }

    /** The members cut their logs every {@code snapshotCount} entries. */
    ThreeMembers(Path folder, int snapshotCount) throws Exception {
        this(folder, snapshotCount, UnaryOperator.identity(), "http://",
                NettyChannelBuilder::usePlaintext);
    }

    /** Members with the settings of {@code change}. */
    ThreeMembers(Path folder, UnaryOperator<ServerConfig.Builder> change) throws Exception {
        this(folder, 10_000, change, "http://", NettyChannelBuilder::usePlaintext);
    }

    /** Members with {@code https} client URLs and with the settings of {@code change}. The connections use {@code tls}. */
    ThreeMembers(Path folder, UnaryOperator<ServerConfig.Builder> change, SslContext tls)
            throws Exception {
        this(folder, 10_000, change, "https://", to -> to.sslContext(tls));
    }

    private ThreeMembers(Path folder, int snapshotCount, UnaryOperator<ServerConfig.Builder> change,
            String clientScheme, UnaryOperator<NettyChannelBuilder> connection) throws Exception {
        this.folder = folder;
        this.snapshotCount = snapshotCount;
        this.change = change;
        List<Integer> ports = FreePorts.reserve(6);
        for (int i = 0; i < 6; i++) {
            String at = "127.0.0.1:" + ports.get(i);
            if (i % 2 == 0) {
                peerUrls.add("http://" + at);
            } else {
                clientUrls.add(clientScheme + at);
                channels.add(connection.apply(NettyChannelBuilder.forTarget(at)).build());
            }
        }
    }

    ServerConfig config(int member, CorruptionConfig corruption) throws Exception {
        return change.apply(ServerConfig.builder("m" + member, directory(member))
                .listenClientUrls(clientUrls.get(member))
                .advertiseClientUrls(NOBODYS_URL)
                .listenPeerUrls(peerUrls.get(member))
                .initialAdvertisePeerUrls(peerUrls.get(member))
                .initialCluster("m0=" + peerUrls.get(0) + ",m1=" + peerUrls.get(1) + ",m2="
                        + peerUrls.get(2))
                .heartbeatIntervalMillis(20).electionTimeoutMillis(2_000).corruption(corruption)
                .snapshotCount(snapshotCount).snapshotCatchUpEntries(snapshotCount / 2))
                .build();
    }

    /** Wraps the network of each member that starts from now on. */
    void wire(UnaryOperator<Network> wrapper) {
        wires = wrapper;
    }

    /** The peer URL of {@code member}. */
    String peerUrl(int member) {
        return peerUrls.get(member);
    }

    /** The data directory of {@code member}, 0 to 2. */
    Path directory(int member) {
        return folder.resolve("m" + member);
    }

    /** Starts all members that are not running, and waits until they are ready. */
    void startAll(CorruptionConfig corruption) throws Exception {
        for (int i = 0; i < servers.length; i++) {
            if (servers[i] == null) {
                start(i, corruption);
            }
        }
        for (EtcdServer server : servers) {
            if (server != null) {
                server.ready().get(START_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    /** Starts {@code member}. It may not be ready yet. */
    EtcdServer start(int member, CorruptionConfig corruption) throws Exception {
        return started(member, EtcdServer.start(config(member, corruption), wires));
    }

    /** The same with {@code options}, and with the plain network. */
    EtcdServer start(int member, ServerOptions options) throws Exception {
        return started(member, EtcdServer.start(config(member, CorruptionConfig.DEFAULT), options));
    }

    private EtcdServer started(int member, EtcdServer server) {
        servers[member] = server;
        channels.get(member).resetConnectBackoff();
        return server;
    }

    /** The server of {@code member}, which must run. */
    EtcdServer server(int member) {
        return Objects.requireNonNull(servers[member]);
    }

    void stop(int member) {
        EtcdServer server = servers[member];
        servers[member] = null;
        if (server != null) {
            server.close();
        }
    }

    void stopAll() {
        for (int i = 0; i < servers.length; i++) {
            stop(i);
        }
    }

    /** The connection to the client port of {@code member}. */
    ManagedChannel channel(int member) {
        return channels.get(member);
    }

    void put(int member, ByteString key, ByteString value) {
        var _ = calls(member, CALL_SECONDS)
                .put(PutRequest.newBuilder().setKey(key).setValue(value).build());
    }

    /** The value of {@code key} in the member's own data; empty if there is none. */
    ByteString get(int member, ByteString key) {
        return get(member, key, CALL_SECONDS);
    }

    /** Does the same as {@link #get}. The result is also empty if the member refuses the read or does not answer in time. */
    ByteString tryGet(int member, ByteString key) {
        try {
            return get(member, key, TRY_SECONDS);
        } catch (StatusRuntimeException _) {
            return ByteString.EMPTY;
        }
    }

    private ByteString get(int member, ByteString key, int seconds) {
        return calls(member, seconds)
                .range(RangeRequest.newBuilder().setKey(key).setSerializable(true).build())
                .getKvsList().stream().map(KeyValue::getValue).findFirst()
                .orElse(ByteString.EMPTY);
    }

    private KVGrpc.KVBlockingStub calls(int member, int seconds) {
        return KVGrpc.newBlockingStub(channel(member)).withWaitForReady()
                .withDeadlineAfter(seconds, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        stopAll();
    }
}
