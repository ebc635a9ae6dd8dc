// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.require;
import static io.jangada.benchmarks.features.Checks.requireEqual;

import com.google.protobuf.ByteString;
import io.jangada.api.election.CampaignRequest;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.election.LeaderKey;
import io.jangada.api.election.LeaderRequest;
import io.jangada.api.election.ProclaimRequest;
import io.jangada.api.election.ResignRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.lock.LockGrpc;
import io.jangada.api.lock.LockRequest;
import io.jangada.api.lock.UnlockRequest;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.benchmarks.servers.Calls;
import io.jangada.benchmarks.servers.Values;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Locks and elections. The clients form groups, and the clients of a group compete for one name. Stateless. */
final class LockFeatures {
    /** Acquires a name and releases it. It reports to {@code holder} in between. */
    private interface Contest {
        void enter(Work.Turn turn, ByteString name, long lease, Holder holder)
                throws IOException, InterruptedException;
    }

    /** Finds two clients that hold one name at the same time. */
    private record Holder(AtomicInteger count) {
        void hold(Work.Step meanwhile) throws IOException, InterruptedException {
            require(count.incrementAndGet() == 1, "two clients hold one name");
            meanwhile.run();
            count.decrementAndGet();
        }
    }

    private LockFeatures() {}

    static List<Feature> all() {
        return List.of(
                new Feature("lock", "contenders", 1, Work.MANY, contended(LockFeatures::lock)),
                new Feature("election", "contenders", 1, Work.MANY,
                        contended(LockFeatures::election)));
    }

    private static Feature.Setup contended(Contest contest) {
        return (site, contenders) -> {
            int groups = Work.MANY / contenders;
            String prefix = site.newName();
            Leases leases = new Leases(site, groups * contenders);
            List<Holder> holders = Stream.generate(() -> new Holder(new AtomicInteger()))
                    .limit(groups).toList();
            return leases.around(Work.of(groups * contenders, turn -> {
                int group = turn.client() % groups;
                contest.enter(turn, ByteString.copyFromUtf8(prefix + "/" + group),
                        leases.id(turn.client()), holders.get(group));
            }));
        };
    }

    private static void lock(Work.Turn turn, ByteString name, long lease, Holder holder)
            throws IOException, InterruptedException {
        ByteString key = turn.calls().call(LockGrpc.getLockMethod(),
                LockRequest.newBuilder().setName(name).setLease(lease).build()).getKey();
        holder.hold(() -> {
            RangeResponse owner = turn.calls().call(KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder().setKey(key).build());
            requireEqual("the lock's lease", List.of(lease),
                    owner.getKvsList().stream().map(KeyValue::getLease).toList());
        });
        turn.calls().call(LockGrpc.getUnlockMethod(),
                UnlockRequest.newBuilder().setKey(key).build());
    }

    private static void election(Work.Turn turn, ByteString name, long lease, Holder holder)
            throws IOException, InterruptedException {
        Calls calls = turn.calls();
        LeaderKey leader = calls
                .call(ElectionGrpc.getCampaignMethod(),
                        CampaignRequest.newBuilder().setName(name).setLease(lease).build())
                .getLeader();
        holder.hold(() -> {
            ByteString value = Values.RANDOM.next(turn.random(), Keys.SMALL_VALUE_BYTES);
            calls.call(ElectionGrpc.getProclaimMethod(),
                    ProclaimRequest.newBuilder().setLeader(leader).setValue(value).build());
            LeaderRequest request = LeaderRequest.newBuilder().setName(name).build();
            requireEqual("the leader's value", value,
                    calls.call(ElectionGrpc.getLeaderMethod(), request).getKv().getValue());
            try (var observed = calls.stream(ElectionGrpc.getObserveMethod(), request)) {
                requireEqual("the observed value", value, observed.next().getKv().getValue());
            }
        });
        calls.call(ElectionGrpc.getResignMethod(),
                ResignRequest.newBuilder().setLeader(leader).build());
    }
}
