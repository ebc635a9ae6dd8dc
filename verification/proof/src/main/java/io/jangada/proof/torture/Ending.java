// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.MaintenanceGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Checks the cluster after the last fault. Every member must answer, writes must be acknowledged, all members must hold the same data, and
 * watchers must have received all events. Belongs to one thread.
 */
final class Ending {
    private static final long RECOVERY_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);
    private static final long HASH_MILLIS_MAX = 10_000;
    private static final long LOOK_MILLIS = 200;

    private final Cluster cluster;
    private final Clock clock;
    private final long lastNanos;
    private final List<String> broken = new ArrayList<>();

    Ending(Cluster cluster, Clock clock) {
        this.cluster = cluster;
        this.clock = clock;
        lastNanos = clock.nanos() + RECOVERY_NANOS_MAX;
    }

    /**
     * Waits until all conditions hold. Returns one sentence for each condition that fails.
     *
     * @param last the client that writes every key once more
     */
    List<String> run(Client last, int keys, List<Watcher> watchers)
            throws IOException, InterruptedException {
        cluster.links().healAll();
        cluster.start();
        if (!awaitReady()) {
            return broken;
        }
        long[] revisions = new long[keys];
        for (int key = 0; key < keys; key++) {
            revisions[key] = last.write(key, lastNanos);
            if (revisions[key] == 0) {
                broken.add(
                        "no member acknowledged a test write within " + seconds()
                                + " s of the last fault");
                return broken;
            }
        }
        compareHashes(revisions[keys - 1]);
        for (int i = 0; i < watchers.size(); i++) {
            long revision = 0;
            for (int key = 0; key < keys; key++) {
                if (watchers.get(i).range().contains(Requests.key(key))) {
                    revision = Math.max(revision, revisions[key]);
                }
            }
            if (!watchers.get(i).awaitRevision(revision, lastNanos)) {
                broken.add("watcher " + i + " did not receive revision " + revision + " within "
                        + seconds() + " s");
            }
        }
        return broken;
    }

    private boolean awaitReady() throws IOException, InterruptedException {
        while (!cluster.isReady()) {
            if (clock.nanos() > lastNanos) {
                broken.add("some members were still unreachable or had no leader " + seconds()
                        + " s after the last fault");
                return false;
            }
            cluster.start(); // A member may exit while it recovers.
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
        return true;
    }

    /**
     * Compares the members' hashes at a revision that all members have. They are equal only if all members have also finished the same
     * compaction.
     */
    private void compareHashes(long revision) throws InterruptedException {
        String failure = "could not be compared, because the recovery used up the time limit of "
                + seconds() + " s";
        String difference = "";
        while (clock.nanos() < lastNanos) {
            List<HashKVResponse> hashes = new ArrayList<>();
            try {
                for (Member member : cluster.members()) {
                    hashes.add(MaintenanceGrpc.newBlockingStub(member.channel())
                            .withDeadlineAfter(HASH_MILLIS_MAX, TimeUnit.MILLISECONDS)
                            .hashKV(HashKVRequest.newBuilder().setRevision(revision).build()));
                }
                if (hashes.stream().map(HashKVResponse::getHash).distinct().count() == 1) {
                    return;
                }
                difference = hashes.stream()
                        .map(hash -> hash.getHash() + " (compacted " + hash.getCompactRevision()
                                + ")")
                        .toList().toString();
                failure = "differ: " + difference;
            } catch (StatusRuntimeException failed) {
                failure = "could not be compared, because a HashKV request failed: "
                        + failed.getMessage()
                        + (difference.isEmpty()
                                ? ""
                                : "; they differed in an earlier attempt: " + difference);
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
        broken.add("the members' hashes at revision " + revision + " " + failure);
    }

    private static long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(RECOVERY_NANOS_MAX);
    }
}
