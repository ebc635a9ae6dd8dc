// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.ordinary;

import static io.jangada.cli.overload.Requests.grant;
import static io.jangada.cli.overload.Requests.kv;
import static io.jangada.cli.overload.Requests.options;
import static io.jangada.cli.overload.Requests.prefix;
import static io.jangada.cli.overload.Requests.put;
import static io.jangada.cli.overload.Requests.putAll;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.cli.ordinary.DistantCluster.Member;
import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** What ordinary applications do. The trial's seed chooses counts, sizes and members. Used by the test's thread. */
final class Workloads {
    private static final String PODS = "/pods/";
    private static final int POD_COUNT = 600;
    private static final int POD_BYTES = 6000;
    private static final String CONFIG = "/config";
    private static final int CONFIG_BYTES = 40_000;
    /** A new connection of etcd's Go client begins with such a window. */
    private static final int SMALL_WINDOW_BYTES = 64 << 10;
    /** The default of {@code --max-txn-ops}. */
    private static final int BATCH_PUT_COUNT = 128;

    /** One of this class's methods. */
    interface Workload {
        void run(Trial trial) throws IOException, InterruptedException;
    }

    private Workloads() {}

    /** Writes the keys that the workloads only read. */
    static void fill(Trial trial) {
        Channel channel = trial.connect(trial.leader());
        putAll(channel, POD_COUNT, pod -> put(PODS + pod, POD_BYTES));
        kv(channel).put(put(CONFIG, CONFIG_BYTES).build());
    }

    static void onePut(Trial trial) throws IOException, InterruptedException {
        Channel channel = trial.connect(trial.leader());
        trial.measure(1, _ -> kv(channel).put(put("/one", 1).build()));
    }

    /** A Kubernetes API server updates objects by compare-and-swap, lists pages and watches, all on one connection. */
    static void apiServer(Trial trial) throws IOException, InterruptedException {
        Channel channel = trial.connect(trial.leaderOrFollower());
        int updaterCount = trial.draw(100, 200);
        int objectBytes = trial.draw(500, 4000);
        int listerCount = trial.draw(4, 8);
        var cache = new Watcher(channel, "/nodes/");
        trial.measureWarm(1, _ -> {
            var lists = trial.start(listerCount,
                    _ -> kv(channel).range(prefix(PODS).setLimit(250).build()));
            trial.start(updaterCount, node -> update(channel, put("/nodes/" + node, objectBytes)))
                    .join();
            cache.awaitEvents(updaterCount);
            lists.join();
        });
    }

    private static void update(Channel channel, PutRequest.Builder put) {
        RangeResponse old = kv(channel)
                .range(RangeRequest.newBuilder().setKey(put.getKey()).build());
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(put.getKey()).setTarget(Compare.CompareTarget.MOD)
                .setModRevision(old.getCount() == 0 ? 0 : old.getKvs(0).getModRevision());
        txn.addSuccessBuilder().setRequestPut(put);
        txn.addFailureBuilder().getRequestRangeBuilder().setKey(put.getKey());
        assertThat(kv(channel).txn(txn.build()).getSucceeded()).isTrue();
    }

    /** Services with a connection each register under a lease, read their configuration, and leave. */
    static void behindOneProxy(Trial trial) throws IOException, InterruptedException {
        Member member = trial.leaderOrFollower();
        List<Channel> services = times(trial.draw(60, 100), _ -> trial.connect(member));
        trial.measure(services.size(), service -> {
            Channel channel = services.get(service);
            long lease = grant(channel, 3600);
            kv(channel).put(put("/services/" + service, 200).setLease(lease).build());
            readConfig(channel);
            ClientCalls.blockingUnaryCall(channel, LeaseGrpc.getLeaseRevokeMethod(), options(),
                    LeaseRevokeRequest.newBuilder().setID(lease).build());
        });
    }

    static void batches(Trial trial) throws IOException, InterruptedException {
        Channel channel = trial.connect(trial.leaderOrFollower());
        trial.measure(trial.draw(24, 40), batch -> {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int row = 0; row < BATCH_PUT_COUNT; row++) {
                txn.addSuccessBuilder().setRequestPut(put("/" + batch + "/" + row, 1));
            }
            kv(channel).txn(txn.build());
        });
    }

    /** Clients with a connection each write a value of up to 1 MiB, and read it. */
    static void largeValues(Trial trial) throws IOException, InterruptedException {
        Member member = trial.leaderOrFollower();
        List<Channel> clients = times(trial.draw(10, 16), _ -> trial.connect(member));
        List<Integer> valueBytes = times(clients.size(),
                client -> client == 0 ? 1 << 20 : trial.draw(40_000, 1 << 20));
        trial.measureWarm(clients.size(), client -> {
            var kv = kv(clients.get(client));
            PutRequest put = put("/large/" + client, valueBytes.get(client)).build();
            kv.put(put);
            assertThat(
                    kv.range(RangeRequest.newBuilder().setKey(put.getKey()).build()).getKvsCount())
                    .isOne();
        });
    }

    /** Clients with a connection each write a value that fits into HTTP/2's first window, so that flow control delays neither server. */
    static void mediumValues(Trial trial) throws IOException, InterruptedException {
        Member member = trial.leaderOrFollower();
        List<Channel> clients = times(trial.draw(60, 100), _ -> trial.connect(member));
        int valueBytes = trial.draw(40_000, 60_000);
        trial.measure(clients.size(), client -> kv(clients.get(client))
                .put(put("/medium/" + client, valueBytes).build()));
    }

    /** Watchers on one connection each read a value for every event, before they take the next event. */
    static void watchCallbacks(Trial trial) throws IOException, InterruptedException {
        Channel channel = trial.connect(trial.leaderOrFollower());
        Channel writer = trial.connect(trial.leader());
        List<Watcher> watchers = times(trial.draw(16, 24),
                _ -> new Watcher(channel, "/jobs/"));
        int jobCount = trial.draw(4, 6);
        trial.measure(1, _ -> {
            var jobs = trial.start(jobCount,
                    job -> kv(writer).put(put("/jobs/" + job, 50_000).build()));
            trial.start(watchers.size(), watcher -> {
                for (int job = 0; job < jobCount; job++) {
                    watchers.get(watcher).awaitEvents(1);
                    readConfig(channel);
                }
            }).join();
            jobs.join();
        });
    }

    /** Workers on one connection each stream a list, and read a value for every 100 keys. The servers' messages differ in size. */
    static void streamCallbacks(Trial trial) throws IOException, InterruptedException {
        Channel channel = trial.connect(List.of(trial.leaderOrFollower()), 1 << 20);
        int taskCount = 1200;
        putAll(channel, taskCount, task -> put("/tasks/" + task, 8000));
        trial.measure(trial.draw(16, 20), _ -> {
            int keyCount = 0;
            for (var parts = kv(channel).rangeStream(prefix("/tasks/").build()); parts.hasNext();) {
                for (int left = parts.next().getRangeResponse().getKvsCount(); left > 0; left--) {
                    if (keyCount++ % 100 == 0) {
                        readConfig(channel);
                    }
                }
            }
            assertThat(keyCount).isEqualTo(taskCount);
        });
    }

    /** Listers receive 64 KiB in each round trip. Only the round trips of their fast neighbour count, but all lists must arrive. */
    static void slowReaders(Trial trial) throws IOException, InterruptedException {
        Member member = trial.leaderOrFollower();
        List<Channel> listers = times(trial.draw(28, 32),
                _ -> trial.connect(List.of(member), SMALL_WINDOW_BYTES));
        Channel neighbour = trial.connect(member);
        var watcher = new Watcher(neighbour, "/watched");
        var begun = new CompletableFuture<Boolean>();
        var lists = trial.start(listers.size(), lister -> {
            begun.join();
            assertThat(kv(listers.get(lister)).range(prefix(PODS).build()).getKvsCount())
                    .isEqualTo(POD_COUNT);
        });
        trial.measure(1, _ -> {
            begun.complete(true);
            for (int round = 0; round < 2; round++) {
                kv(neighbour).put(put("/watched", CONFIG_BYTES).build());
                watcher.awaitEvents(1);
                readConfig(neighbour);
            }
        });
        lists.join();
    }

    /** A job writes a value that many agents watch, writes another key, and compacts. */
    static void fanOut(Trial trial) throws IOException, InterruptedException {
        Member member = trial.leaderOrFollower();
        List<Channel> hosts = times(30,
                _ -> trial.connect(List.of(member), SMALL_WINDOW_BYTES));
        List<Watcher> agents = times(trial.draw(250, 350),
                agent -> new Watcher(hosts.get(agent % hosts.size()), "/policy"));
        Channel job = trial.connect(member);
        IntConsumer round = _ -> {
            var events = trial.start(agents.size(), agent -> agents.get(agent).awaitEvents(1));
            kv(job).put(put("/policy", 100_000).build());
            long revision = kv(job).put(put("/done", 1).build()).getHeader().getRevision();
            kv(job).compact(CompactionRequest.newBuilder().setRevision(revision).build());
            events.join();
        };
        trial.measure(1, round);
        // Only without delays can the compaction arrive while the member still sends the event.
        for (int left = 3; left > 0 && trial.result().errors().isEmpty(); left--) {
            trial.start(1, round).join();
        }
    }

    static void restartOfFollowers(Trial trial) throws IOException, InterruptedException {
        for (Member follower : trial.followers()) {
            restartUnderWrites(trial, follower.process());
        }
    }

    static void restartOfLeader(Trial trial) throws IOException, InterruptedException {
        restartUnderWrites(trial, trial.leader().process());
    }

    private static void restartUnderWrites(Trial trial, LoggedProcess member)
            throws IOException, InterruptedException {
        Channel channel = trial.connectToAll();
        trial.measure(trial.draw(20, 30), writer -> {
            for (int round = 0; round < 5; round++) {
                if (writer == 0 && round == 1) {
                    member.process().destroy();
                }
                kv(channel).put(put("/writers/" + writer, 100).build());
            }
        });
        member.awaitExit();
        member.restart();
        member.awaitReady();
    }

    private static void readConfig(Channel channel) {
        assertThat(kv(channel)
                .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(CONFIG)).build())
                .getKvsCount()).isOne();
    }

    private static <T> List<T> times(int count, IntFunction<T> element) {
        return IntStream.range(0, count).mapToObj(element).toList();
    }
}
