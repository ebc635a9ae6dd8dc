// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.lifecycle.AssembledMember;
import io.jangada.server.internal.lifecycle.Tuning;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.trace.Sampler;
import io.jangada.simulation.internal.socket.ListeningSocket;
import io.jangada.simulation.internal.socket.NettyLoop;
import io.jangada.wal.disk.MemoryDisk;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs three whole members in virtual time. Their clients use the JSON gateway. */
class VirtualPlatformTest {
    private static final String PUT = "{\"key\": \"aw==\", \"value\": \"dg==\"}";
    private static final String WATCH = "{\"create_request\": {\"key\": \"aw==\", \"start_revision\": 1}}";

    @Test
    void restartedMemberShowsAWatcherThePutThatItMissed() throws Exception {
        Cluster cluster = new Cluster(1);
        cluster.await(cluster.member("c").stop());
        cluster.post("a", "kv/put", PUT).await("\"revision\":\"2\"");

        cluster.start("c");
        cluster.await(cluster.member("c").ready());

        assertThat(cluster.post("c", "watch", WATCH).await("events")).contains("dg==");
    }

    @Test
    void cleanStopAnswersAnOpenPutAndReleasesEverything() throws Exception {
        Cluster cluster = new Cluster(2);
        String leader = cluster.leader();
        Cluster.Call put = cluster.begin(leader, "kv/put", PUT.length());
        cluster.loops.runFor(Duration.ofMillis(1)); // The headers arrive.

        CompletableFuture<Void> stop = cluster.member(leader).stop();
        cluster.loops.runFor(Duration.ofSeconds(2));
        assertThat(stop).isNotDone();
        put.send(PUT);
        cluster.await(stop);

        assertThat(put.await("revision")).startsWith("HTTP/1.1 200");
        assertThat(cluster.member(leader).stopped()).isCompleted();
        assertThat(cluster.disk(leader).openFiles()).isZero();
        cluster.members.remove(leader);
        assertThat(cluster.leader()).isNotEqualTo(leader);
    }

    @Test
    void secondStopWaitsForTheFirst() throws Exception {
        Cluster cluster = new Cluster(3);
        CompletableFuture<Void> first = cluster.member("a").stopNow();

        cluster.await(cluster.member("a").stopNow());

        assertThat(first).isCompleted();
    }

    @Test
    void failedMemberReleasesItsFiles() throws Exception {
        Cluster cluster = new Cluster(4);
        AssembledMember member = cluster.member("a");

        member.failed(new IllegalStateException("planted"));
        cluster.runUntil(member.stopped()::isCompletedExceptionally);

        assertThat(cluster.disk("a").openFiles()).isZero();
    }

    @Test
    void memberWithoutALeaderEndsTheStreamsThatRequireOne() throws Exception {
        Cluster cluster = new Cluster(7);
        Cluster.Call watch = cluster.post("a", "watch", WATCH, "hasleader: true");
        watch.await("created");

        cluster.await(cluster.member("b").stop());
        cluster.await(cluster.member("c").stop());

        assertThat(watch.await("error")).contains("etcdserver: no leader");
    }

    @Test
    void seedDecidesEveryTaskAndEveryAnswer() throws Exception {
        assertThat(history(5)).isEqualTo(history(5)).isNotEqualTo(history(6));
    }

    private static List<String> history(long seed) throws Exception {
        Cluster cluster = new Cluster(seed);
        Cluster.Call watch = cluster.post("b", "watch", WATCH);
        cluster.post("a", "lease/grant", "{\"TTL\": 60}").await("\"ID\"");
        cluster.post("a", "auth/user/add", "{\"name\": \"u\", \"password\": \"p\"}")
                .await("header");
        cluster.await(cluster.member("a").stop());
        cluster.start("a");
        cluster.await(cluster.member("a").ready());
        cluster.post("a", "kv/put", PUT).await("header");
        watch.await("events");
        cluster.post("c", "maintenance/hash", "{}").await("hash");
        for (AssembledMember member : cluster.members.values()) {
            cluster.await(member.stop());
        }
        return cluster.history;
    }

    /** The members a, b and c, which are ready. */
    private static final class Cluster {
        private static final Sizes SIZES = new Sizes(192 << 20, 96 << 20, 2);
        private static final Duration LATENCY = Duration.ofNanos(1);

        final Map<String, AssembledMember> members = new TreeMap<>();
        final Map<String, MemoryDisk> disks = new TreeMap<>();
        final List<String> history = new ArrayList<>();
        private final Map<String, MemoryBackend> states = new TreeMap<>();
        private final List<Call> calls = new ArrayList<>();
        private final SplittableRandom random;
        private final VirtualEventLoops loops;
        private final LoopbackHub hub;

        Cluster(long seed) throws Exception {
            random = new SplittableRandom(seed);
            loops = new VirtualEventLoops(() -> random.nextLong(100_000));
            hub = new LoopbackHub();
            for (String name : List.of("a", "b", "c")) {
                start(name);
            }
            members.values().forEach(member -> await(member.ready()));
        }

        void start(String name) throws Exception {
            ServerConfig config = ServerConfig.builder(name, Path.of("/simulated"))
                    .initialAdvertisePeerUrls("http://127.0.0.1:" + (name.charAt(0) - 'a' + 1))
                    .initialCluster(
                            "a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3")
                    .build();
            MemoryBackend state = states.getOrDefault(name, new MemoryBackend()).afterCrash();
            states.put(name, state);
            var platform = new VirtualPlatform(config, loops,
                    new VirtualHome(DataDirectory.Identity.of(config), disk(name), state,
                            hub.join(DataDirectory.Identity.of(config).memberId(),
                                    loops.background()),
                            random.split()),
                    SIZES, Tuning.NONE);
            var member = new AssembledMember(config, ServerOptions.DEFAULT, platform,
                    VirtualPlatform.STOPS);
            member.start(Sampler.NONE);
            members.put(name, member);
        }

        AssembledMember member(String name) {
            return Objects.requireNonNull(members.get(name));
        }

        MemoryDisk disk(String name) {
            return disks.computeIfAbsent(name, _ -> new MemoryDisk());
        }

        String leader() {
            return members.keySet().stream()
                    .filter(name -> member(name).member().orElseThrow().status().isLeader())
                    .findAny().orElseThrow();
        }

        Call post(String name, String path, String json, String... metadata) {
            Call call = begin(name, path, json.length(), metadata);
            call.send(json);
            return call;
        }

        /** Sends only the headers of a request. */
        Call begin(String name, String path, int bodyBytes, String... metadata) {
            var port = new ListeningSocket(newNettyLoop(), member(name).clientPorts()::accept);
            Call call = new Call(port.dial(newNettyLoop(), calls.size() + 1, LATENCY));
            calls.add(call);
            call.send("POST /v3/" + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                    + bodyBytes + Stream.of(metadata).map(line -> "\r\nGrpc-Metadata-" + line)
                            .collect(Collectors.joining())
                    + "\r\n\r\n");
            return call;
        }

        /* On Netty's EmbeddedChannel, the member would measure a connection's idle time with the real clock. */
        private NettyLoop newNettyLoop() {
            return new NettyLoop(loops.loop("connection", thrown -> {
                throw new AssertionError(thrown);
            }), loops.clock());
        }

        void await(CompletableFuture<Void> event) {
            runUntil(event::isDone);
            event.join();
        }

        void runUntil(BooleanSupplier isReached) {
            assertThat(loops.runUntil(() -> {
                history.add(Long.toString(loops.clock().nanos()));
                return isReached.getAsBoolean();
            }, Duration.ofSeconds(30))).as("%s", calls.stream().map(call -> call.answer).toList())
                    .isTrue();
        }

        /** One request, on a connection of its own. */
        final class Call {
            private final Channel channel;
            private final StringBuilder answer = new StringBuilder();

            Call(Channel channel) {
                this.channel = channel;
                channel.pipeline().addLast(new SimpleChannelInboundHandler<ByteBuf>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                        answer.append(bytes.toString(StandardCharsets.UTF_8));
                    }
                });
            }

            void send(String text) {
                var _ = channel
                        .writeAndFlush(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
            }

            /** Returns the answer once it contains {@code text}. */
            @CanIgnoreReturnValue
            String await(String text) {
                runUntil(() -> answer.indexOf(text) >= 0);
                history.add(answer.substring(answer.indexOf("\r\n\r\n")));
                return answer.toString();
            }
        }
    }
}
