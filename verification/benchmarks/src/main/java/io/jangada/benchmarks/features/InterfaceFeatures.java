// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.benchmarks.servers.Calls;
import io.jangada.benchmarks.servers.Values;
import java.util.List;

/** JSON, WebSockets and new connections. The rows {@code put}, {@code list} and {@code watch} do the same over gRPC. Stateless. */
final class InterfaceFeatures {
    private InterfaceFeatures() {}

    static List<Feature> all() {
        return List.of(new Feature("json-put", "bytes", 256, 64 << 10, InterfaceFeatures::put),
                new Feature("json-list", Feature.KEYS, 1, 200, InterfaceFeatures::list),
                new Feature("json-watch", "bytes", 256, 64 << 10,
                        (site, bytes) -> WatchFeatures.live(site, bytes,
                                (client, request) -> site.gateway(client).watchLines(request))),
                new Feature("websocket", "bytes", 256, 64 << 10,
                        (site, bytes) -> WatchFeatures.live(site, bytes,
                                (client, request) -> site.gateway(client).watchSocket(request))),
                new Feature("connect", Feature.KEYS, 1, 100, InterfaceFeatures::connect));
    }

    private static Work put(Site site, int valueBytes) {
        Keys keys = site.newKeys();
        return Work.of(Work.MANY, turn -> {
            ByteString value = Values.RANDOM.next(turn.random(), valueBytes);
            String response = site.gateway(turn.client()).post("/v3/kv/put",
                    Json.put(keys.key(turn.client()), value));
            keys.record(turn.client(), value, 0, Json.revision(response));
        }).limitedTo(WriteFeatures.countMax(valueBytes))
                .followedBy(() -> keys.read(site.calls(0), 0, keys.count()));
    }

    private static Work list(Site site, int count) {
        Keys store = site.store();
        return Work.of(Work.MANY, turn -> {
            int first = store.anyFirst(turn, count);
            RangeRequest request = store.range(first, count).build();
            RangeOracle.check(request, store.get(first, count), Json.rangeResponse(
                    site.gateway(turn.client()).post("/v3/kv/range", Json.range(request))));
        });
    }

    private static Work connect(Site site, int count) {
        return Work.of(Work.FEW, turn -> {
            try (Calls calls = site.connect(site.cluster(), turn.client())) {
                site.store().read(calls, site.store().anyFirst(turn, count), count);
            }
        });
    }
}
