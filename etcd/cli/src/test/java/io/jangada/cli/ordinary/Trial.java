// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.ordinary;

import static io.jangada.cli.overload.Requests.kv;
import static io.jangada.cli.overload.Requests.options;
import static io.jangada.cli.overload.Requests.prefix;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.ordinary.DistantCluster.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * One run of a workload on one cluster. All its clients have the same address, as behind a proxy. Any thread may start workers; the
 * other methods belong to the test's thread.
 */
final class Trial implements AutoCloseable {
    /** A fixed HTTP/2 window, because gRPC would tune it by the real clock. */
    private static final int WINDOW_BYTES = 4 << 20;

    private final DistantCluster cluster;
    private final SplittableRandom random;
    private final int fsyncSteps;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Map<String, Integer> errors = new ConcurrentHashMap<>();
    private final List<Member> leaderFirst = new ArrayList<>();
    private double roundTrips;

    Trial(DistantCluster cluster, long seed, int fsyncSteps) {
        this.cluster = cluster;
        this.random = new SplittableRandom(seed);
        this.fsyncSteps = fsyncSteps;
        for (Member member : cluster.members()) {
            StatusResponse status = ClientCalls.blockingUnaryCall(connect(member),
                    MaintenanceGrpc.getStatusMethod(), options(),
                    StatusRequest.getDefaultInstance());
            leaderFirst.add(
                    status.getLeader() == status.getHeader().getMemberId() ? 0 : leaderFirst.size(),
                    member);
        }
    }

    /** Draws a number from {@code min} to {@code max}, inclusive. */
    int draw(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    Member leader() {
        return leaderFirst.getFirst();
    }

    List<Member> followers() {
        return leaderFirst.subList(1, leaderFirst.size());
    }

    Member leaderOrFollower() {
        return leaderFirst.get(draw(0, 1));
    }

    Channel connect(Member member) {
        return connect(List.of(member), WINDOW_BYTES);
    }

    Channel connectToAll() {
        return connect(leaderFirst, WINDOW_BYTES);
    }

    /** Opens a channel that uses {@code members} in turn, like etcd's Go client. It retries only calls that no member has accepted. */
    @SuppressWarnings("deprecation") // The replacement is a registry for the whole JVM.
    Channel connect(List<Member> members, int windowBytes) {
        ManagedChannel channel = NettyChannelBuilder.forTarget("members:///")
                .nameResolverFactory(new Endpoints(members))
                .defaultLoadBalancingPolicy("round_robin").usePlaintext().directExecutor()
                .flowControlWindow(windowBytes).maxInboundMessageSize(Integer.MAX_VALUE).build();
        channels.add(channel);
        Set<Long> reached = new HashSet<>();
        while (reached.size() < members.size()) {
            reached.add(kv(channel).range(prefix("/none/").build()).getHeader().getMemberId());
        }
        return channel;
    }

    /** Starts {@code count} workers, and gives each its number. A worker stops at its first error, which goes into the result. */
    CompletableFuture<Void> start(int count, IntConsumer worker) {
        return CompletableFuture.allOf(
                IntStream.range(0, count).mapToObj(number -> CompletableFuture.runAsync(() -> {
                    try {
                        worker.accept(number);
                    } catch (StatusRuntimeException failed) {
                        Status status = failed.getStatus();
                        // The text of a missed deadline differs for each call.
                        errors.merge(
                                status.getCode() == Status.Code.DEADLINE_EXCEEDED
                                        ? "deadline exceeded"
                                        : status.getCode() + ": " + status.getDescription(),
                                1, Integer::sum);
                    }
                }, Thread::startVirtualThread)).toArray(CompletableFuture<?>[]::new));
    }

    /** Runs workers, and adds the round trips until the last one finishes to the result. Links and fsyncs are slow only meanwhile. */
    void measure(int count, IntConsumer worker) throws IOException, InterruptedException {
        roundTrips += cluster.roundTripsOf(() -> start(count, worker).join(), fsyncSteps);
    }

    /** Runs the workers twice, and measures the second run. The first lets etcd tune the HTTP/2 windows of their connections. */
    void measureWarm(int count, IntConsumer worker) throws IOException, InterruptedException {
        cluster.roundTripsOf(() -> start(count, worker).join(), 0);
        measure(count, worker);
    }

    Result result() {
        return new Result(roundTrips, errors);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
