// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.require;
import static io.jangada.benchmarks.features.Checks.requireEqual;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseLeasesResponse;
import io.jangada.api.etcd.LeaseStatus;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.benchmarks.servers.CallStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Leases, from grant to expiry. Stateless. */
final class LeaseFeatures {
    private static final int SHORT_TTL_SECONDS = 3;
    private static final int EXPIRING_LEASES = 200;

    private LeaseFeatures() {}

    static List<Feature> all() {
        return List.of(new Feature("lease", "attached keys", 1, 100, LeaseFeatures::grantAndRevoke),
                new Feature("lease-renew", "leases", 1, 100, LeaseFeatures::renew),
                new Feature("lease-list", "leases", 10, 500, LeaseFeatures::list),
                new Feature("lease-expiry", "attached keys", 1, 20, LeaseFeatures::expiry));
    }

    private static Work grantAndRevoke(Site site, int count) {
        String prefix = site.newName();
        return Work.of(Work.MANY, turn -> {
            long id = Leases.grant(turn.calls(), Leases.LONG_TTL_SECONDS);
            Keys keys = attach(new Keys(site, prefix + id), turn, count, id);
            LeaseTimeToLiveResponse lease = turn.calls().call(LeaseGrpc.getLeaseTimeToLiveMethod(),
                    LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
            requireEqual("the lease's keys", keySet(keys.get(0, count).stream()),
                    Set.copyOf(lease.getKeysList()));
            Leases.revoke(turn.calls(), id);
            RangeRequest request = keys.range(0, count).build();
            RangeOracle.check(request, List.of(),
                    turn.calls().call(KVGrpc.getRangeMethod(), request));
        });
    }

    private static Keys attach(Keys keys, Work.Turn turn, int count, long lease)
            throws IOException, InterruptedException {
        keys.write(turn, TxnRequest.newBuilder(), Keys.numbers(0, count), Keys.SMALL_VALUE_BYTES,
                lease);
        return keys;
    }

    private static Work renew(Site site, int count) {
        Leases leases = new Leases(site, count);
        Map<Integer, CallStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>> streams = new ConcurrentHashMap<>();
        Work work = leases.around(Work.of(Work.MANY, turn -> {
            Set<Long> unanswered = new HashSet<>();
            for (int number = 0; number < count; number++) {
                LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder()
                        .setID(leases.id(number)).build();
                unanswered.add(request.getID());
                var open = streams.get(turn.client());
                if (open == null) {
                    streams.put(turn.client(),
                            turn.calls().stream(LeaseGrpc.getLeaseKeepAliveMethod(), request));
                } else {
                    open.send(request);
                }
            }
            while (!unanswered.isEmpty()) {
                LeaseKeepAliveResponse response = Objects.requireNonNull(streams.get(turn.client()))
                        .next();
                require(unanswered.remove(response.getID()), "another lease was renewed");
                requireEqual("the TTL", (long) Leases.LONG_TTL_SECONDS, response.getTTL());
            }
        }));
        return work.followedBy(() -> {
            streams.values().forEach(CallStream::close);
            streams.clear();
            work.after().run();
        });
    }

    private static Work list(Site site, int count) {
        Leases leases = new Leases(site, count);
        return leases.around(Work.of(Work.MANY, turn -> {
            LeaseLeasesResponse response = turn.calls().call(LeaseGrpc.getLeaseLeasesMethod(),
                    LeaseLeasesRequest.getDefaultInstance());
            requireEqual("the leases",
                    IntStream.range(0, count).mapToObj(leases::id).sorted().toList(),
                    response.getLeasesList().stream().map(LeaseStatus::getID).sorted().toList());
        }));
    }

    private static Work expiry(Site site, int count) {
        String prefix = site.newName();
        return Work.of(EXPIRING_LEASES, turn -> {
            long beginNanos = System.nanoTime();
            long id = Leases.grant(turn.calls(), SHORT_TTL_SECONDS);
            Keys keys = attach(new Keys(site, prefix + id), turn, count, id);
            try (var stream = turn.calls().stream(WatchGrpc.getWatchMethod(),
                    keys.watch(0, count, keys.get(0).getModRevision() + 1))) {
                requireEqual("the deleted keys", keySet(keys.get(0, count).stream()),
                        keySet(WatchFeatures.events(stream, count).stream()
                                .filter(event -> event.getType() == Event.EventType.DELETE)
                                .map(Event::getKv)));
            }
            require(System.nanoTime() - beginNanos >= TimeUnit.SECONDS.toNanos(SHORT_TTL_SECONDS),
                    "a lease has expired early");
        }).limitedTo(EXPIRING_LEASES);
    }

    private static Set<ByteString> keySet(Stream<KeyValue> versions) {
        return versions.map(KeyValue::getKey).collect(Collectors.toSet());
    }
}
