// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.require;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberAddResponse;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.benchmarks.load.Directories;
import io.jangada.benchmarks.servers.Calls;
import io.jangada.benchmarks.servers.Cluster;
import io.jangada.benchmarks.servers.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The common commands, and a new member's catch-up. Each server runs its own etcdctl and etcdutl. Stateless. */
final class CommandFeatures {
    /** By default, both servers have dropped the start of a log of this length. A new member then needs a snapshot. */
    private static final int LOG_ENTRIES_MIN = 16_000;
    private static final int LOG_WRITERS = 256;
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration WRITE_GAP = Duration.ofMillis(100);

    private CommandFeatures() {}

    static List<Feature> all() {
        return List.of(new Feature("etcdctl-get", Feature.KEYS, 1, 500, CommandFeatures::get),
                new Feature("etcdctl-put", "bytes", 256, 64 << 10, CommandFeatures::put),
                new Feature("etcdctl-health", "endpoints", 1, Site.MEMBERS,
                        listing("endpoint", "health")),
                new Feature("etcdctl-status", "endpoints", 1, Site.MEMBERS,
                        listing("endpoint", "status")),
                new Feature("etcdctl-members", "endpoints", 1, Site.MEMBERS,
                        listing("member", "list")),
                Feature.ofStore("save", CommandFeatures::save),
                Feature.ofStore("restore", CommandFeatures::restore),
                Feature.ofStore("join", CommandFeatures::join));
    }

    private static Work get(Site site, int count) {
        Keys store = site.store();
        return Work.of(1, turn -> {
            int first = store.anyFirst(turn, count);
            String output = site.tools().etcdctl(endpoints(site, 1), "get",
                    store.key(first).toStringUtf8(), store.key(first + count).toStringUtf8(),
                    "--write-out=json");
            RangeOracle.check(RangeRequest.getDefaultInstance(), store.get(first, count),
                    Json.rangeResponse(output));
        });
    }

    private static Work put(Site site, int valueBytes) {
        Keys keys = site.newKeys();
        return Work.of(1, turn -> {
            String value = HexFormat.of()
                    .formatHex(Values.RANDOM.next(turn.random(), valueBytes / 2).toByteArray());
            String output = site.tools().etcdctl(endpoints(site, 1), "put",
                    keys.key(0).toStringUtf8(), value, "--write-out=json");
            keys.record(0, ByteString.copyFromUtf8(value), 0, Json.revision(output));
        }).followedBy(() -> keys.read(site.calls(0), 0, keys.count()));
    }

    /** A command that prints a line for each endpoint, and fails if one of them is unhealthy. */
    private static Feature.Setup listing(String... words) {
        return (site, count) -> Work.of(1, _ -> {
            String output = site.tools().etcdctl(endpoints(site, count), words);
            require(endpoints(site, count).stream().allMatch(output::contains),
                    "an endpoint is missing in " + output);
        });
    }

    private static Work save(Site site, int keyCount) {
        return Work.once(_ -> save(site)).followedBy(() -> MaintenanceFeatures
                .checkSnapshot(ByteString.copyFrom(Files.readAllBytes(snapshot(site))), keyCount));
    }

    private static void save(Site site) throws IOException, InterruptedException {
        site.tools().etcdctl(endpoints(site, 1), "snapshot", "save", snapshot(site).toString());
    }

    private static Work restore(Site site, int keyCount) throws IOException {
        Cluster restored = site.newSingleMember();
        return Work.once(_ -> site.tools().restore(snapshot(site), restored.restoreFlags(0)))
                .preparedBy(() -> save(site)).followedBy(() -> {
                    try (restored) {
                        restored.startAll();
                        try (Calls calls = site.connect(restored, 0)) {
                            MaintenanceFeatures.checkStore(site, calls);
                        }
                    }
                    Directories.remove(restored.dataDir(0));
                });
    }

    private static Work join(Site site, int keyCount) throws IOException, InterruptedException {
        lengthenLog(site);
        Cluster cluster = site.cluster();
        AtomicLong id = new AtomicLong();
        return Work.once(turn -> {
            MemberAddResponse added = turn.calls().call(ClusterGrpc.getMemberAddMethod(),
                    MemberAddRequest.newBuilder().addPeerURLs(cluster.joinerPeerUrl())
                            .setIsLearner(true).build());
            id.set(added.getMember().getID());
            site.awaitApplied();
            long revision = turn.calls().revision();
            Process learner = cluster.startJoiner();
            try {
                underWrites(site, () -> awaitStore(site, learner, revision));
            } finally {
                learner.destroyForcibly().onExit().join();
            }
        }).followedBy(() -> {
            site.calls(0).call(ClusterGrpc.getMemberRemoveMethod(),
                    MemberRemoveRequest.newBuilder().setID(id.get()).build());
            Directories.remove(cluster.dataDir(cluster.size()));
        });
    }

    private static void lengthenLog(Site site) throws IOException, InterruptedException {
        long missing = LOG_ENTRIES_MIN - site.calls(0).status().getRaftIndex();
        if (missing > 0) {
            DeleteRangeRequest nothing = DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(site.newName())).build();
            Clients.run(site,
                    Work.of(LOG_WRITERS,
                            turn -> turn.calls().call(KVGrpc.getDeleteRangeMethod(), nothing))
                            .limitedTo((int) missing),
                    Site.PATIENCE);
        }
    }

    /* After a snapshot, etcd's learner refuses its own announcement as "too many requests" until it has applied another entry. */
    private static void underWrites(Site site, Work.Step step)
            throws IOException, InterruptedException {
        AtomicBoolean isDone = new AtomicBoolean();
        Clients.run(site, Work.of(2, turn -> {
            if (turn.client() == 0) {
                step.run();
                isDone.set(true);
            }
            while (!isDone.get()) {
                site.touch();
                Thread.sleep(WRITE_GAP);
            }
        }).limitedTo(2), Duration.ZERO);
    }

    private static void awaitStore(Site site, Process learner, long revision)
            throws IOException, InterruptedException {
        try (Calls calls = connect(site, learner)) {
            while (calls.revision() < revision) {
                Thread.sleep(PAUSE);
            }
            MaintenanceFeatures.checkStore(site, calls);
        }
    }

    private static Calls connect(Site site, Process learner)
            throws IOException, InterruptedException {
        while (learner.isAlive()) {
            try {
                return site.connect(site.cluster(), site.cluster().size()).served();
            } catch (IOException _) {
                Thread.sleep(PAUSE);
            }
        }
        throw new IOException("the learner has exited");
    }

    private static Path snapshot(Site site) {
        return site.home().resolve("snapshot.db");
    }

    private static List<String> endpoints(Site site, int count) {
        return site.cluster().clientUrls().subList(0, count);
    }
}
