// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.common.collect.Maps;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Side;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The leases of a fenced etcd that have time left. The fence keeps etcd from revoking the others, but etcd acknowledges no renewal for them
 * (etcd: lessor.Renew). So their holders know that they have lost them.
 *
 * @param byId etcd rounds each remaining TTL towards zero
 * @param begunNanos the time before the first call
 * @param endedNanos the time after the last call
 * @param term the Raft term of all calls; 0 if it has changed. A new leader gives each lease its full TTL (etcd: lessor.Promote)
 */
record SourceLeases(Map<Long, LeaseTimeToLiveResponse> byId, long begunNanos, long endedNanos,
        long term) {
    private static final int NAMED_MAX = 5;

    static SourceLeases read(Side source) {
        long begunNanos = System.nanoTime();
        long term = source.freshStatus().getRaftTerm();
        LeaseGrpc.LeaseFutureStub leases = LeaseGrpc.newFutureStub(source.channel());
        Map<Long, LeaseTimeToLiveResponse> byId = new HashMap<>();
        Calls.forEach(LeaseReader.ids(source),
                id -> leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build()),
                answer -> {
                    LeaseTimeToLiveResponse lease = Calls.await(answer);
                    if (lease.getTTL() >= 0) {
                        byId.put(lease.getID(), lease);
                    }
                });
        return new SourceLeases(byId, begunNanos, System.nanoTime(),
                source.freshStatus().getRaftTerm() == term ? term : 0);
    }

    Set<Long> ids() {
        return byId.keySet();
    }

    SourceLeases without(Set<Long> ids) {
        return new SourceLeases(Map.copyOf(Maps.filterKeys(byId, id -> !ids.contains(id))),
                begunNanos, endedNanos, term);
    }

    /** Names the leases that run out last, with their time left. Long times are rounded up to minutes, so that the text seldom changes. */
    String words() {
        return byId.values().stream()
                .sorted(Comparator.comparingLong(LeaseTimeToLiveResponse::getTTL).reversed())
                .limit(NAMED_MAX).map(lease -> {
                    long seconds = lease.getTTL() + 1;
                    return GoText.lease(lease.getID()) + " (within "
                            + GoText.duration(TimeUnit.SECONDS.toNanos(
                                    seconds > 60 ? Math.ceilDiv(seconds, 60) * 60 : seconds))
                            + ")";
                }).collect(Collectors.joining(", "))
                + (byId.size() > NAMED_MAX ? ", and " + (byId.size() - NAMED_MAX) + " more" : "");
    }

    /** Whether a client has certainly renewed the lease {@code id} since the {@code earlier} reading. */
    boolean isRenewedSince(SourceLeases earlier, long id) {
        LeaseTimeToLiveResponse now = byId.get(id);
        LeaseTimeToLiveResponse then = earlier.byId.get(id);
        long passedSeconds = Duration.ofNanos(begunNanos - earlier.endedNanos).toSeconds();
        return now != null && then != null && term != 0 && term == earlier.term && now.getTTL() > 0
                && now.getTTL() + passedSeconds > then.getTTL();
    }
}
