// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.move;

import static io.jangada.proof.move.Site.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.harness.LoggedProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * An etcd cluster with users, TLS and 1,000 leases moves to Jangada and back, under load. Each lease holds a lock. The test prints rates
 * and pauses; docs/server/moving.md has them for {@code -Djangada.scale=full}, where each cluster has three members. Otherwise each has one, and
 * {@code MoveKillsIT} moves three.
 */
@Tag("thorough")
@Tag("moves")
class MoveUnderLoadIT {
    private static final boolean IS_FULL = Sites.IS_FULL;
    private static final int MEMBERS = IS_FULL ? 3 : 1;
    private static final int VALUE_BYTES = 10_000;
    private static final int KEYS = Integer.getInteger("jangada.keys", IS_FULL ? 100_000 : 2_000);
    private static final int RATE = Integer.getInteger("jangada.rate", IS_FULL ? 1_000 : 100);
    private static final int RATE_BACK = Integer.getInteger("jangada.rateBack",
            IS_FULL ? RATE : 20);
    private static final int LEASES = 1_000;
    /** A shared machine promises no times, so only the full run has leases that can run out. */
    private static final long TTL_SECONDS = IS_FULL ? 60 : 3_600;
    private static final String[] FLAGS = {"--quota-backend-bytes=4000000000",
        "--election-timeout=5000"};

    @Test
    void clientsLoseNoWriteNoEventAndNoLock(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        try (Sites sites = new Sites(folder)) {
            Site etcd = sites.etcd(MEMBERS, FLAGS).withUsers();
            Site jangada = sites.jangada(MEMBERS, FLAGS);
            fill(etcd);
            List<KeyValue> locks = locks(etcd);
            try (Load load = new Load(etcd, jangada, LEASES)) {
                load.rate(RATE);
                move(sites, etcd, jangada, load);
                load.rate(RATE_BACK);
                move(sites, jangada, etcd, load);
                long last = load.acknowledgedRevision();
                Site.await(() -> "the watch", () -> load.watchedRevision() > last);
                load.assertNothingIsLost();
                assertThat(load.pauses()).hasSize(2);
            }
            assertThat(locks(etcd)).hasSize(LEASES).isEqualTo(locks);
            assertThat(etcd.hashes(jangada.revision())).hasSize(1).isEqualTo(jangada.hashes(0));
        }
    }

    private static void fill(Site site) {
        var random = new SplittableRandom(1);
        byte[] value = new byte[VALUE_BYTES];
        site.putAll(KEYS, i -> {
            random.nextBytes(value);
            return PutRequest.newBuilder().setKey(bytes("data/" + i))
                    .setValue(ByteString.copyFrom(value));
        });
        LongStream.rangeClosed(1, LEASES).forEach(id -> site.grant(id, TTL_SECONDS));
        // As in etcd's locks, the oldest key of a name holds it. A second client waits for each.
        site.putAll(LEASES,
                i -> PutRequest.newBuilder()
                        .setKey(bytes("lock/" + i % (LEASES / 2) + "/" + Long.toHexString(i + 1L)))
                        .setLease(i + 1L));
        site.compact(site.revision() / 2);
    }

    private static List<KeyValue> locks(Site site) {
        return site.kv().range(RangeRequest.newBuilder().setKey(bytes("lock/"))
                .setRangeEnd(bytes("lock0")).build()).getKvsList();
    }

    private static void move(Sites sites, Site source, Site target, Load load) throws Exception {
        long begunNanos = System.nanoTime();
        long first = load.acknowledgedRevision();
        int pauseCount = load.pauses().size();
        LoggedProcess follow = sites.migrate("follow", source, target).says("following")
                .says("the hashes are equal");
        // A shared machine promises no times, so only the full run has the usual limit.
        String switched = sites
                .migrate("switch", source, target, IS_FULL ? "--wait=10m" : "--wait=3m",
                        IS_FULL ? "--max-pause=2s" : "--max-pause=1m", "--skip-lease-wait")
                .exits(0);
        Site.await(() -> "a write at the target", () -> load.pauses().size() > pauseCount);
        double seconds = (System.nanoTime() - begunNanos) / 1e9;
        System.out.printf("%s%s%.0f s, %.0f writes a second; the clients waited %d ms%n",
                follow.exits(0), switched, seconds,
                (load.acknowledgedRevision() - first) / seconds,
                load.pauses().getLast().toMillis());
        assertThat(target.renew(1, LEASES)).containsOnly(TTL_SECONDS);
    }
}
