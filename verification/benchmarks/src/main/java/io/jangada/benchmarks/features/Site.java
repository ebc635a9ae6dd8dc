// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DefragmentRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.benchmarks.servers.Calls;
import io.jangada.benchmarks.servers.Certificates;
import io.jangada.benchmarks.servers.Cluster;
import io.jangada.benchmarks.servers.Meter;
import io.jangada.benchmarks.servers.Program;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/** One server's cluster with its store, and the clients that call it. The main thread changes it; the clients only read it. */
final class Site implements AutoCloseable {
    static final int MEMBERS = 3;
    /** The members, a member that joins, and a restored member. */
    static final int PORT_COUNT = (MEMBERS + 2) * Cluster.PORTS_PER_MEMBER;
    static final int STORED_VALUE_BYTES = 2 << 10;
    /** Ends a call or a run that hangs. */
    static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int CONNECTIONS_PER_MEMBER = 3;
    private static final String SCRATCH = "/scratch/";

    private final Program program;
    private final Path home;
    private final int basePort;
    private final Certificates tls;
    private final EventLoop loop;
    private final Cluster cluster;
    private final List<Calls> connections = new ArrayList<>();
    private final Keys store = new Keys(this, "");
    private final HttpClient http;
    private SplittableRandom random = new SplittableRandom(0);
    private int nameCount;

    /** Does not start the members. Their files go into {@code home}. */
    Site(Program program, Path home, int basePort, Certificates tls, EventLoop loop,
            List<String> flags) throws IOException {
        this.program = program;
        this.home = home;
        this.basePort = basePort;
        this.tls = tls;
        this.loop = loop;
        cluster = program.cluster(home, basePort, MEMBERS, flags);
        cluster.useTls(tls);
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls.clientContext()).build();
    }

    /** Starts the members, and writes each key of the store twice, so the values lie scattered. */
    void start(int keyCount) throws IOException, InterruptedException {
        cluster.startAll();
        for (int i = 0; i < CONNECTIONS_PER_MEMBER * MEMBERS; i++) {
            connections.add(connect(cluster, i % MEMBERS));
        }
        store.write(keyCount, STORED_VALUE_BYTES);
        store.write(keyCount, STORED_VALUE_BYTES);
        compact();
    }

    /** Leaves only the store's first keys, without history or free space. A faster server has written more, and would have more to maintain. */
    void shrink(int keyCount) throws IOException, InterruptedException {
        calls(0).call(KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(SCRATCH))
                .setRangeEnd(Keys.end(ByteString.copyFromUtf8(SCRATCH))).build());
        store.keepFirst(keyCount);
        compact();
        awaitRest();
        for (int member = 0; member < MEMBERS; member++) {
            calls(member).call(MaintenanceGrpc.getDefragmentMethod(),
                    DefragmentRequest.getDefaultInstance());
        }
    }

    /** Removes all history, and returns the revision of the compaction. */
    long compact() throws IOException, InterruptedException {
        long revision = touch();
        calls(0).call(KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
        return revision;
    }

    /** Makes a new revision, and returns it. */
    long touch() throws IOException, InterruptedException {
        return Keys.put(calls(0), ByteString.copyFromUtf8(SCRATCH), ByteString.EMPTY);
    }

    /** Waits until each member has applied all writes so far. */
    void awaitApplied() throws IOException, InterruptedException {
        for (int member = 0; member < MEMBERS; member++) {
            calls(member).call(KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(SCRATCH)).build());
        }
    }

    /** Waits until the members have finished their background work too. */
    void awaitRest() throws IOException, InterruptedException {
        awaitApplied();
        new Meter(cluster.processes()).atRest();
    }

    /** Performs {@code operation} {@code count} times, with many in flight. */
    void repeat(int count, Work.Operation operation) throws IOException, InterruptedException {
        Clients.run(this, Work.of(Math.min(count, Work.MANY), operation).limitedTo(count),
                PATIENCE);
    }

    /** Makes the later keys and values depend only on {@code seed}. */
    void reseed(long seed) {
        random = new SplittableRandom(seed);
    }

    SplittableRandom newRandom() {
        return random.split();
    }

    /** A prefix that no key has yet. */
    String newName() {
        return SCRATCH + HexFormat.of().toHexDigits(nameCount++);
    }

    /** Keys with a new prefix. None of them exists yet. */
    Keys newKeys() {
        return new Keys(this, newName());
    }

    /** The lasting connection of {@code client}, which leads to the member {@code client % MEMBERS}. */
    Calls calls(int client) {
        return connections.get(client % connections.size());
    }

    /** A new connection, which the caller closes. */
    Calls connect(Cluster target, int member) throws InterruptedException {
        return new Calls(loop, target.connect(loop, member)).withDeadline(PATIENCE);
    }

    /** A cluster of one member that does not run yet. The caller closes it. */
    Cluster newSingleMember() throws IOException {
        Cluster single = program.cluster(home, basePort + PORT_COUNT - Cluster.PORTS_PER_MEMBER, 1,
                List.of());
        single.useTls(tls);
        return single;
    }

    Gateway gateway(int client) {
        return new Gateway(http, cluster.httpUrl(client % MEMBERS));
    }

    Tools tools() {
        return new Tools(program, tls, home.resolve("output"));
    }

    String name() {
        return program.name();
    }

    boolean isEtcd() {
        return program.isEtcd();
    }

    Path home() {
        return home;
    }

    Cluster cluster() {
        return cluster;
    }

    Keys store() {
        return store;
    }

    @Override
    public void close() throws IOException {
        http.shutdownNow();
        connections.forEach(Calls::close);
        cluster.close();
    }
}
