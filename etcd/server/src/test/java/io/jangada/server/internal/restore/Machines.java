// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MemberListResponse;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.harness.FreePorts;
import io.jangada.network.Network;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.EtcdServer;
import io.jangada.server.OneMember;
import io.jangada.server.Restoration;
import io.jangada.server.StartException;
import io.jangada.server.StoppedMember;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.config.InitialClusterState;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.etcdfiles.EtcdDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Machines 0 to 3 in this process, and what an operator does on them. The first ones form the initial cluster, always with one token. */
final class Machines implements AutoCloseable {
    private static final int COUNT = 4;
    /** Ends a test that hangs. */
    private static final int WAIT_SECONDS = 60;

    private final Path folder;
    private final int founders;
    private final List<Integer> ports = FreePorts.reserve(2 * COUNT);
    private final Map<Integer, EtcdServer> servers = new HashMap<>();
    private final Map<Integer, Network> networks = new HashMap<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    Machines(Path folder, int founders) throws IOException {
        this.folder = folder;
        this.founders = founders;
    }

    private String peerUrl(int machine) {
        return "http://127.0.0.1:" + ports.get(machine);
    }

    private String cluster(IntStream machines) {
        return machines.mapToObj(one -> "m" + one + "=" + peerUrl(one))
                .collect(Collectors.joining(","));
    }

    private ServerConfig.Builder flags(int machine) {
        String clientUrl = "http://127.0.0.1:" + ports.get(COUNT + machine);
        return ServerConfig.builder("m" + machine, folder.resolve("m" + machine))
                .listenClientUrls(clientUrl).advertiseClientUrls(clientUrl)
                .listenPeerUrls(peerUrl(machine)).initialAdvertisePeerUrls(peerUrl(machine))
                .initialCluster(cluster(IntStream.range(0, founders)))
                .strictReconfigCheck(false).heartbeatIntervalMillis(20)
                .electionTimeoutMillis(2_000);
    }

    /** The flags of a founder. */
    ServerConfig config(int machine) throws Exception {
        return flags(machine).build();
    }

    /** Starts a founder, and does not wait for it. */
    EtcdServer start(int machine) throws Exception {
        return start(machine, config(machine));
    }

    private EtcdServer start(int machine, ServerConfig config) throws StartException {
        EtcdServer server = EtcdServer.start(config, network -> {
            networks.put(machine, network);
            return network;
        });
        servers.put(machine, server);
        return server;
    }

    /** Starts founders, and waits until they serve. */
    void serve(int... machines) throws Exception {
        for (int machine : machines) {
            start(machine);
        }
        awaitVotes(machines);
    }

    /** Adds {@code machine} at the member {@code at}, and waits until it serves. It asks all machines for the cluster. */
    void add(int machine, int at, boolean isLearner) throws Exception {
        var _ = members(at).memberAdd(MemberAddRequest.newBuilder()
                .addPeerURLs(peerUrl(machine)).setIsLearner(isLearner).build());
        join(machine);
        if (!isLearner) {
            awaitVotes(machine);
        }
    }

    /** Starts an empty member that the cluster lists, and waits until it serves. */
    void join(int machine) throws Exception {
        start(machine, flags(machine).initialCluster(cluster(IntStream.range(0, COUNT)))
                .initialClusterState(InitialClusterState.EXISTING).build()).ready()
                .get(WAIT_SECONDS, TimeUnit.SECONDS);
    }

    void awaitVotes(int... machines) throws Exception {
        for (int machine : machines) {
            server(machine).ready().get(WAIT_SECONDS, TimeUnit.SECONDS);
            await("the vote of m" + machine, () -> status(machine).votes()
                    && status(machine).confState().voters().contains(status(machine).memberId()));
        }
    }

    /** Waits until a peer has refused the member on {@code machine} for this reason. */
    void awaitRefusal(int machine, String reason) {
        Network network = Objects.requireNonNull(networks.get(machine));
        await("the refusal of m" + machine + ": " + reason, () -> network.stats().stream()
                .anyMatch(peer -> peer.connection().lastFailure().contains(reason)));
    }

    static void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("waited in vain for " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    EtcdServer server(int machine) {
        return Objects.requireNonNull(servers.get(machine));
    }

    RaftStatus status(int machine) {
        return OneMember.inside(server(machine)).status();
    }

    void stop(int... machines) {
        for (int machine : machines) {
            server(machine).close();
            servers.remove(machine);
        }
    }

    /** Deletes the data of stopped members. */
    void wipe(int... machines) throws Exception {
        for (int machine : machines) {
            DirectoryMove.delete(config(machine).dataDir());
        }
    }

    /** Gives each founder the directory of a stopped etcd. */
    void writeEtcd() throws Exception {
        List<String> members = IntStream.range(0, founders)
                .mapToObj(one -> EtcdDirectory.json(one + 1L, ports.get(one), "")).toList();
        for (int machine = 0; machine < founders; machine++) {
            new EtcdDirectory(config(machine).dataDir(), machine + 1L, 10, members).write();
        }
    }

    /** Saves a stopped member. */
    Path save(int machine) throws Exception {
        Path file = Files.createTempFile(folder, "snapshot", ".db");
        StoppedMember.save(config(machine), file);
        return file;
    }

    /** Replaces the data of stopped members. */
    void restore(Path file, int... machines) throws Exception {
        wipe(machines);
        for (int machine : machines) {
            var _ = Restoration.restore(config(machine), file, false, RevisionBump.NONE);
        }
    }

    /** Repeats the put until a leader has taken it. */
    void put(int machine, String key, String value) {
        var calls = KVGrpc.newBlockingStub(channel(machine));
        await("the put of " + key, () -> succeeds(() -> calls.put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value))
                .build())));
    }

    /** The values of all keys, in their order, from a linearizable read. */
    List<String> values(int machine) {
        ByteString all = ByteString.copyFrom(new byte[1]);
        var calls = KVGrpc.newBlockingStub(channel(machine));
        List<String> values = new ArrayList<>();
        await("a read", () -> succeeds(() -> values.addAll(
                calls.range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build())
                        .getKvsList().stream().map(one -> one.getValue().toStringUtf8())
                        .toList())));
        return values;
    }

    private static boolean succeeds(Supplier<?> call) {
        try {
            return call.get() != null;
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    MemberListResponse memberList(int machine) {
        return members(machine).memberList(MemberListRequest.getDefaultInstance());
    }

    private ClusterGrpc.ClusterBlockingStub members(int machine) {
        return ClusterGrpc.newBlockingStub(channel(machine)).withDeadlineAfter(WAIT_SECONDS,
                TimeUnit.SECONDS);
    }

    private ManagedChannel channel(int machine) {
        channels.add(NettyChannelBuilder.forAddress("127.0.0.1", ports.get(COUNT + machine))
                .usePlaintext().build());
        return channels.getLast();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.values().forEach(EtcdServer::close);
    }
}
