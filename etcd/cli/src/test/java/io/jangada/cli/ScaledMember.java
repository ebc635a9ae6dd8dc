// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.cli.demo.DemoMember;
import io.jangada.harness.Polling;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A single member with little heap, and clients that load it with the rest of the machine's capacity. Used by one thread. */
final class ScaledMember implements AutoCloseable {
    private static final int PUTS_IN_FLIGHT_MAX = 128;
    private static final int BYTES_IN_FLIGHT_MAX = 512 << 10;
    private static final int WINDOW_BYTES = 64 << 10;

    private final Cluster cluster;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1,
            loadThreads("load-loop"), NioIoHandler.newFactory());
    private final List<Runnable> clients = new ArrayList<>();
    private final ExecutorService loading = Executors
            .newSingleThreadExecutor(loadThreads("load"));
    private final ExecutorService measuring = Executors.newSingleThreadExecutor();
    private @Nullable LightClient lightClient;
    private LightClient.@Nullable Latencies measuredAlone;
    private LightClient.@Nullable Latencies measuredEmpty;

    private ScaledMember(Cluster cluster) {
        this.cluster = cluster;
    }

    static ScaledMember start(Path folder, String... options) throws IOException {
        Cluster cluster = new Cluster(1, folder, options);
        cluster.members().getFirst().environment("JANGADA_JAVA_OPTS", javaOptions());
        return new ScaledMember(cluster.start());
    }

    /* Other work on the machine would starve threads of low priority, so only a measurement uses them. */
    private static ThreadFactory loadThreads(String name) {
        return Scale.PRESENT == Scale.FULL
                ? new LowPriority(name)
                : Thread.ofPlatform().name(name).daemon().factory();
    }

    private static String javaOptions() {
        return Scale.PRESENT.javaOptions() + " " + System.getProperty("jangada.scale.options", "");
    }

    /** Adds a learner with the same heap, and starts it. It catches up in the background. */
    MemberProcess addLearner() throws IOException {
        DemoMember.Address address = Cluster.freeAddress("learner");
        ClusterGrpc.newBlockingStub(channel()).withDeadlineAfter(Polling.PATIENCE)
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs(Transport.PLAIN.url(address.peerUrl())).setIsLearner(true)
                        .build());
        return cluster.join(address, javaOptions());
    }

    MemberProcess member() {
        return cluster.members().getFirst();
    }

    /** Waits until the member has a leader after a start. */
    void awaitLeader() {
        cluster.awaitLeaderEverywhere();
    }

    EventLoopGroup loops() {
        return loops;
    }

    /** A separate connection for a client that buffers little. This object closes it. */
    ManagedChannel channel() {
        ManagedChannel channel = NettyChannelBuilder.forTarget(member().clientEndpoint())
                .usePlaintext().eventLoopGroup(loops).channelType(NioSocketChannel.class)
                .directExecutor().flowControlWindow(WINDOW_BYTES)
                .maxInboundMessageSize(Integer.MAX_VALUE).build();
        clients.add(channel::shutdownNow);
        return channel;
    }

    /** A bare connection. This object closes it. */
    BareConnection connection() {
        BareConnection connection = BareConnection.open(loops, member().clientEndpoint());
        clients.add(connection::close);
        return connection;
    }

    /**
     * Prints the latencies of a light client while the member is idle but holds the test's data, compared with those of an empty member.
     */
    void beside(String what) throws Exception {
        LightClient.Latencies empty = Objects.requireNonNull(measuredEmpty, "underLoad is first");
        light(over(Duration.ofSeconds(Scale.PRESENT.of(0, 1))));
        LightClient.Latencies present = light(over(Duration.ofSeconds(Scale.PRESENT.of(0, 10))));
        System.out.println("scale: beside " + what + " " + empty.beside(present) + "; " + memory());
    }

    /**
     * Runs {@code load}, with low priority at full size, and prints the latencies of a light client during the load.
     *
     * @return the result of {@code load}
     */
    <T> T underLoad(String what, Callable<T> load) throws Exception {
        LightClient.Latencies alone = alone();
        CompletableFuture<Void> over = new CompletableFuture<>();
        Future<LightClient.Latencies> loaded = measuring.submit(() -> light(over));
        long begin = System.nanoTime();
        T result;
        try {
            result = loading.submit(load).get();
        } finally {
            over.complete(null);
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        System.out.println("scale: " + what + " in " + millis + " ms; " + alone.beside(
                loaded.get()) + "; " + memory());
        return result;
    }

    /* At full size the test measures this before each load. Otherwise it does so only once, to save time. */
    private LightClient.Latencies alone() {
        LightClient.Latencies known = measuredAlone;
        if (known == null || Scale.PRESENT == Scale.FULL) {
            light(over(Duration.ofSeconds(Scale.PRESENT.of(0, 20)))); // Warms up.
            known = light(over(Duration.ofSeconds(Scale.PRESENT.of(0, 10))));
            measuredAlone = known;
            if (measuredEmpty == null) {
                measuredEmpty = known;
            }
        }
        return known;
    }

    /* Only a measurement is worth another JVM. The test's thread makes the first call. */
    private LightClient.Latencies light(CompletableFuture<?> over) {
        if (Scale.PRESENT == Scale.SMALL) {
            return new LightCalls(member().channel()).until(over);
        }
        if (lightClient == null) {
            lightClient = new LightClient(member().clientEndpoint());
        }
        return lightClient.until(over);
    }

    private static CompletableFuture<Void> over(Duration time) {
        return new CompletableFuture<Void>().completeOnTimeout(null, time.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** The process's highest resident memory so far, and the current one. */
    private String memory() throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(member().pid()), "status"))
                .stream()
                .filter(line -> line.startsWith("VmHWM") || line.startsWith("VmRSS"))
                .map(line -> line.replaceAll("\\s+", " ")).toList().toString();
    }

    /** Puts {@code count} keys, and waits until each is acknowledged. The size of the values limits how many puts run at the same time. */
    void put(int count, IntFunction<String> key, ByteString value) throws InterruptedException {
        put(count, Integer.MAX_VALUE, key, value);
    }

    /** Puts {@code count} keys, at most {@code perSecond} in a second. */
    void put(int count, int perSecond, IntFunction<String> key, ByteString value)
            throws InterruptedException {
        List<ManagedChannel> channels = List.of(channel(), channel(), channel(), channel());
        int inFlight = Math.clamp(BYTES_IN_FLIGHT_MAX / (value.size() + 1), 1, PUTS_IN_FLIGHT_MAX);
        Semaphore free = new Semaphore(inFlight);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        long begin = System.nanoTime();
        for (int i = 0; i < count && failure.get() == null; i++) {
            long due = begin + i * TimeUnit.SECONDS.toNanos(1) / perSecond;
            for (long early; (early = due - System.nanoTime()) > 0;) {
                LockSupport.parkNanos(early);
            }
            free.acquire();
            KVGrpc.newStub(channels.get(i % channels.size())).put(PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key.apply(i))).setValue(value).build(),
                    new StreamObserver<PutResponse>() {
                        @Override
                        public void onNext(PutResponse response) {}

                        @Override
                        public void onError(Throwable failed) {
                            failure.set(failed);
                            free.release();
                        }

                        @Override
                        public void onCompleted() {
                            free.release();
                        }
                    });
        }
        assertThat(free.tryAcquire(inFlight, 60, TimeUnit.SECONDS)).isTrue();
        assertThat(failure.get()).as(() -> member().lastLogged()).isNull();
        channels.forEach(ManagedChannel::shutdown);
    }

    /** Asserts that the member is running, answers, and has logged no errors. */
    void assertSound() {
        assertThat(member().isAlive()).as(() -> member().lastLogged()).isTrue();
        Cluster.await("its status", 60, () -> member().status().isPresent());
        assertThat(member().logged().lines().filter(ScaledMember::isComplaint).limit(20)).isEmpty();
    }

    private static boolean isComplaint(String line) {
        return Stream.of("OutOfMemory", "OutOfDirectMemory", "LEAK", "failed unexpectedly",
                "\"level\":\"error\"", "Exception").anyMatch(line::contains);
    }

    @Override
    public void close() {
        clients.forEach(Runnable::run);
        if (lightClient != null) {
            lightClient.close();
        }
        loading.shutdownNow();
        measuring.shutdownNow();
        cluster.close();
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
