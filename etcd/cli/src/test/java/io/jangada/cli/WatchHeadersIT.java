// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that trust the header of a watch's answers begin at random revisions, under writes of random sizes. Each revision has one event. */
@Tag("thorough")
class WatchHeadersIT {
    private static final int ROUNDS = 12;
    private static final int PUTS_A_ROUND = 25;
    private static final int SECONDS = 120;

    private final long seed = Long.getLong("jangada.seed", System.nanoTime());
    private final Random random = new Random(seed);

    /** Keeps the revisions of its events. gRPC's threads write them, and the test reads them. */
    private record Watcher(ManagedChannel channel, long first, boolean resumes,
            List<Long> revisions) {
        static Watcher open(ManagedChannel channel, long first, boolean resumes) {
            var watcher = new Watcher(channel, first, resumes, new CopyOnWriteArrayList<>());
            watcher.watchFrom(first);
            return watcher;
        }

        private void watchFrom(long revision) {
            ClientCall<WatchRequest, WatchResponse> call = channel.newCall(
                    WatchGrpc.getWatchMethod(),
                    CallOptions.DEFAULT.withWaitForReady());
            call.start(new ClientCall.Listener<>() {
                @Override
                public void onMessage(WatchResponse answer) {
                    answer.getEventsList()
                            .forEach(event -> revisions.add(event.getKv().getModRevision()));
                    long next = answer.getHeader().getRevision() + 1;
                    if (resumes && next != revision) {
                        call.cancel("resumes", null);
                        watchFrom(next);
                    } else {
                        call.request(1);
                    }
                }
            }, new Metadata());
            call.sendMessage(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(Calls.bytes("k")).setRangeEnd(Calls.bytes("l"))
                            .setStartRevision(revision))
                    .build());
            call.request(1);
        }
    }

    @Test
    void neitherEtcdsProxyNorAClientThatResumesMissesOrRepeatsAnEvent(@TempDir Path folder)
            throws Exception {
        assumeTrue(EtcdProcess.isInstalled(), "needs etcd");
        System.out.println("-Djangada.seed=" + seed);
        String address = "127.0.0.1:" + FreePorts.reserve(1).getFirst();
        ManagedChannel proxied = NettyChannelBuilder.forTarget(address).usePlaintext().build();
        try (var cluster = new Cluster(3, folder, Cluster.STEADY);
                var proxy = new LoggedProcess(folder.resolve("proxy.log"))) {
            cluster.start().awaitReady();
            proxy.start(List.of("etcd", "grpc-proxy", "start"),
                    List.of("--endpoints=" + cluster.endpoints(), "--listen-addr=" + address,
                            "--data-dir=" + folder.resolve("proxy")))
                    .says("started gRPC proxy");
            List<Watcher> watchers = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                long newest = write(cluster);
                watchers.add(Watcher.open(proxied, random.nextLong(2, newest + 1), false));
                watchers.add(
                        Watcher.open(any(cluster).channel(), random.nextLong(2, newest + 1), true));
            }
            long last = write(cluster);

            for (Watcher watcher : watchers) {
                Cluster.await("revision " + last, SECONDS,
                        () -> watcher.revisions().contains(last));
                assertThat(watcher.revisions()).as("seed %s, resumes: %s", seed, watcher.resumes())
                        .startsWith(LongStream.rangeClosed(watcher.first(), last).boxed()
                                .toArray(Long[]::new))
                        .doesNotHaveDuplicates();
            }
        } finally {
            proxied.shutdownNow();
        }
    }

    /** Returns the revision of the last put. */
    private long write(Cluster cluster) {
        long revision = 0;
        for (int i = 0; i < PUTS_A_ROUND; i++) {
            PutRequest put = Calls.put("k" + random.nextInt(50),
                    Calls.zeros(random.nextInt(1 << random.nextInt(18)))).build();
            revision = Calls.answered(any(cluster), kv -> kv.put(put)).getHeader().getRevision();
        }
        return revision;
    }

    private MemberProcess any(Cluster cluster) {
        return cluster.members().get(random.nextInt(cluster.members().size()));
    }
}
