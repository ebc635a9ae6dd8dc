// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.require;
import static io.jangada.benchmarks.features.Checks.requireEqual;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.DefragmentRequest;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.benchmarks.servers.Calls;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The calls that maintain or monitor the whole store. Stateless. */
final class MaintenanceFeatures {
    private static final int SHA_256_BYTES = 32;

    private MaintenanceFeatures() {}

    static List<Feature> all() {
        return List.of(Feature.ofStore("status", MaintenanceFeatures::status),
                Feature.ofStore("metrics", MaintenanceFeatures::metrics),
                Feature.ofStore("hash-kv", MaintenanceFeatures::hashKv),
                Feature.ofStore("snapshot", MaintenanceFeatures::snapshot),
                Feature.ofStore("compact", MaintenanceFeatures::compact),
                Feature.ofStore("defragment", MaintenanceFeatures::defragment));
    }

    private static Work status(Site site, int keyCount) {
        return Work.of(Work.MANY, turn -> {
            StatusResponse status = turn.calls().status();
            require(status.getDbSize() > 0 && status.getErrorsCount() == 0,
                    "the status has errors, or no size");
            List<Member> members = turn.calls()
                    .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                    .getMembersList();
            requireEqual("the number of members", Site.MEMBERS, members.size());
            require(members.stream().anyMatch(member -> member.getID() == status.getLeader()),
                    "the leader is not a member");
        });
    }

    private static Work metrics(Site site, int keyCount) {
        return Work
                .of(Work.FEW,
                        turn -> require(
                                site.gateway(turn.client()).get("/metrics")
                                        .contains("\netcd_server_has_leader 1"),
                                "the metrics show no leader"));
    }

    /* Each operation hashes a new revision, so a member cannot repeat its last response. */
    private static Work hashKv(Site site, int keyCount) {
        return Work.of(1, _ -> {
            HashKVRequest request = HashKVRequest.newBuilder().setRevision(site.touch()).build();
            site.awaitApplied();
            Set<Integer> hashes = new HashSet<>();
            for (int member = 0; member < Site.MEMBERS; member++) {
                hashes.add(site.calls(member).call(MaintenanceGrpc.getHashKVMethod(), request)
                        .getHash());
            }
            requireEqual("the number of different hashes", 1, hashes.size());
        });
    }

    private static Work snapshot(Site site, int keyCount) {
        return Work.of(1, turn -> {
            List<ByteString> parts = new ArrayList<>();
            try (var stream = turn.calls().stream(MaintenanceGrpc.getSnapshotMethod(),
                    SnapshotRequest.getDefaultInstance())) {
                for (var part = stream.nextOrEnd(); part.isPresent(); part = stream.nextOrEnd()) {
                    parts.add(part.get().getBlob());
                }
            }
            checkSnapshot(ByteString.copyFrom(parts), keyCount);
        });
    }

    /** Throws unless {@code file} is large enough for the store, and ends with its checksum. */
    static void checkSnapshot(ByteString file, int keyCount) throws IOException {
        require(file.size() > (long) keyCount * Site.STORED_VALUE_BYTES,
                "the snapshot is smaller than the store");
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            file.substring(0, file.size() - SHA_256_BYTES).asReadOnlyByteBufferList()
                    .forEach(digest::update);
            requireEqual("the checksum", ByteString.copyFrom(digest.digest()),
                    file.substring(file.size() - SHA_256_BYTES));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }

    private static Work compact(Site site, int keyCount) {
        return Work.once(turn -> {
            long revision = site.compact();
            try (var stream = turn.calls().stream(WatchGrpc.getWatchMethod(),
                    site.store().watch(0, 1, revision - 1))) {
                WatchResponse response = stream.next();
                requireEqual("the compacted revision", revision,
                        (response.getCanceled() ? response : stream.next()).getCompactRevision());
            }
        }).preparedBy(() -> overwriteQuarter(site, keyCount))
                .followedBy(() -> checkStore(site, site.calls(0)));
    }

    private static Work defragment(Site site, int keyCount) {
        return Work.once(turn -> turn.calls().call(MaintenanceGrpc.getDefragmentMethod(),
                DefragmentRequest.getDefaultInstance())).preparedBy(() -> {
                    overwriteQuarter(site, keyCount);
                    site.compact();
                }).followedBy(() -> checkStore(site, site.calls(0)));
    }

    private static void overwriteQuarter(Site site, int keyCount)
            throws IOException, InterruptedException {
        site.store().write(keyCount / 4, Site.STORED_VALUE_BYTES);
    }

    /** Checks the number of keys, and the values in a random range. Learners serve only serializable reads. */
    static void checkStore(Site site, Calls calls) throws IOException, InterruptedException {
        Keys store = site.store();
        int pageCount = Math.min(500, store.count());
        store.read(calls, 0, store.count(),
                RangeRequest.newBuilder().setSerializable(true).setCountOnly(true));
        store.read(calls, site.newRandom().nextInt(store.count() - pageCount + 1), pageCount,
                RangeRequest.newBuilder().setSerializable(true));
    }
}
