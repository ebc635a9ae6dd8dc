// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.jangada.checker.linear.LinearResult;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.AppliedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real processes under load: a split, a fourth host, and a {@code kill -9} during each. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ShardedStoreIT {
    private static final int SHARDS = Integer.getInteger("shards", 1_000);
    private static final List<Integer> HOSTS = List.of(1, 2, 3, 4);

    private final History history = new History();

    @Test
    void staysLinearizableWhileItSplitsAndGrows(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        try (Cluster cluster = new Cluster(folder);
                StoreClient admin = cluster.client();
                StoreClient store = cluster.client();
                StoreClient stale = cluster.client()) {
            for (int host = 1; host <= 4; host++) {
                cluster.start(host);
            }
            admin.init(SHARDS);
            cluster.await("all groups have leaders", () -> Stream.of(1, 2, 3)
                    .allMatch(host -> runs(cluster, host, SHARDS + 1)));
            ShardMap first = stale.currentMap();
            List<String> hot = keys().filter(key -> first.ownerOf(key).id() == 1).limit(16)
                    .toList();
            Set<Long> seen = new HashSet<>();
            List<String> all = keys().filter(key -> seen.add(first.ownerOf(key).id()))
                    .limit(SHARDS / 4)
                    .toList();
            callEach(store, History.Verb.PUT, hot);
            callEach(store, History.Verb.PUT, all);

            Load load = new Load(store, history, hot, all);
            try (load) {
                split(cluster, admin);
                grow(cluster, admin);
            }

            ShardMap last = admin.currentMap();
            assertEquals(Set.of(1L, SHARDS + 1L),
                    hot.stream().map(key -> last.ownerOf(key).id()).collect(Collectors.toSet()));
            cluster.kill(1); // Many quorums now need the new host.
            callEach(stale, History.Verb.GET, hot);
            callEach(stale, History.Verb.GET, all);
            assertEquals(LinearResult.Answer.OK, history.check());
            System.out.println(history.size() + " calls are linearizable");

            // The check can fail: a write that the history lacks looks like one that was applied twice.
            store.append(hot.getFirst(), "again");
            history.call(store, History.Verb.GET, hot.getFirst());
            assertEquals(LinearResult.Answer.ILLEGAL, history.check());

            assertStoresOnlyItsShards(cluster, 1, last);
        }
    }

    private void split(Cluster cluster, StoreClient admin) throws Exception {
        int before = history.size();
        cluster.await("the load runs", () -> history.size() > before + 20);
        admin.split(1);
        cluster.kill(2);
        cluster.start(2);
        cluster.await("shard 1 is split", () -> admin.currentMap().planCount() == 0);
    }

    private static void grow(Cluster cluster, StoreClient admin) throws Exception {
        admin.addHost(cluster.address(4));
        cluster.await("a third has moved", () -> admin.currentMap().planCount() < SHARDS / 2);
        cluster.await("host 2 votes again", () -> cluster.figure(2, "abstaining") == 0);
        cluster.kill(4);
        cluster.start(4);
        cluster.await("all have moved", () -> admin.currentMap().planCount() == 0);
        ShardMap map = admin.currentMap();
        for (int host : HOSTS) {
            int count = shardsOf(host, map).size();
            assertEquals(map.shards().size() * 3 / 4.0, count, 1);
            cluster.await("host " + host + " runs " + count + " shards",
                    () -> runs(cluster, host, host == 4 ? count : count + 1)); // With the directory.
        }
        cluster.await("each host leads a quarter", () -> HOSTS.stream()
                .allMatch(host -> Math
                        .abs(cluster.figure(host, "leaders") - (SHARDS + 2) / 4.0) <= 2));
    }

    private static void assertStoresOnlyItsShards(Cluster cluster, int host, ShardMap map)
            throws IOException {
        Map<Long, ConfState> stored = new HashMap<>();
        try (Database database = new Database(cluster.data(host).resolve("rocksdb"))) {
            for (long id = database.nextShard(0); id != 0; id = database.nextShard(id)) {
                stored.put(id, AppliedState.decode(database.get(id, Rows.POSITION).orElseThrow())
                        .confState());
            }
        }
        for (Shard shard : shardsOf(host, map)) {
            assertEquals(ConfState.ofVoters(shard.hosts()), stored.remove(shard.id()),
                    shard::toString);
        }
        assertEquals(Map.of(), stored);
    }

    private static boolean runs(Cluster cluster, int host, int groupCount) {
        return cluster.figure(host, "groups") == groupCount
                && cluster.figure(host, "leaderless") == 0
                && cluster.figure(host, "abstaining") == 0;
    }

    private static List<Shard> shardsOf(long host, ShardMap map) {
        return map.shards().stream().filter(shard -> shard.hosts().contains(host)).toList();
    }

    private static Stream<String> keys() {
        return Stream.iterate(0, number -> number + 1).map(number -> "key" + number);
    }

    private void callEach(StoreClient store, History.Verb verb, List<String> keys)
            throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(64)) {
            List<Future<Object>> results = keys.stream().map(key -> threads.submit(() -> {
                history.call(store, verb, key);
                return null;
            })).toList();
            for (Future<?> result : results) {
                result.get();
            }
        }
    }
}
