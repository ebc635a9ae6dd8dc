// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.require;
import static io.jangada.benchmarks.features.Checks.requireEqual;

import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.benchmarks.servers.CallStream;
import io.jangada.benchmarks.servers.Calls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Watches over gRPC. Stateless. */
final class WatchFeatures {
    private static final int PUTS_PER_REVISION = 5;

    /** An open watch of one key, over any interface. */
    interface Watcher {
        /** Waits for the next response. */
        WatchResponse next() throws IOException, InterruptedException;

        void close() throws IOException;
    }

    /** Opens a watch for one client. */
    interface Opener {
        Watcher open(int client, WatchRequest request) throws IOException, InterruptedException;
    }

    private WatchFeatures() {}

    static List<Feature> all() {
        return List.of(
                new Feature("watch", "bytes", 256, 64 << 10,
                        (site, bytes) -> live(site, bytes,
                                (client, request) -> overGrpc(site.calls(client), request))),
                new Feature("watch-create", "watches", 1, 200, WatchFeatures::create),
                new Feature("watch-catch-up", "events", 20, 3_000, WatchFeatures::catchUp));
    }

    /** Each client puts a key, and waits for the event from another member. */
    static Work live(Site site, int valueBytes, Opener opener) {
        Keys keys = site.newKeys();
        List<Watcher> watchers = new ArrayList<>();
        return Work.of(Work.MANY, turn -> {
            KeyValue written = keys.put(turn, turn.client(), valueBytes);
            requireEqual("the events", List.of(Event.newBuilder().setKv(written).build()),
                    watchers.get(turn.client()).next().getEventsList());
        }).limitedTo(WriteFeatures.countMax(valueBytes)).preparedBy(() -> {
            for (int client = 0; client < Work.MANY; client++) {
                watchers.add(opener.open(client + 1, keys.watch(client, 1, 0)));
                requireCreated(watchers.getLast().next());
            }
        }).followedBy(() -> {
            while (!watchers.isEmpty()) {
                watchers.removeLast().close();
            }
        });
    }

    private static Watcher overGrpc(Calls calls, WatchRequest request) {
        var stream = calls.stream(WatchGrpc.getWatchMethod(), request);
        return new Watcher() {
            @Override
            public WatchResponse next() throws IOException, InterruptedException {
                return stream.next();
            }

            @Override
            public void close() {
                stream.close();
            }
        };
    }

    private static Work create(Site site, int count) {
        Keys keys = site.newKeys();
        return Work.of(Work.MANY, turn -> {
            try (var stream = turn.calls().stream(WatchGrpc.getWatchMethod(),
                    keys.watch(0, 1, 0))) {
                for (int number = 1; number < count; number++) {
                    stream.send(keys.watch(number, 1, 0));
                }
                Set<Long> ids = new HashSet<>();
                for (int number = 0; number < count; number++) {
                    require(ids.add(requireCreated(stream.next()).getWatchId()),
                            "two watches have the same ID");
                }
            }
        });
    }

    /* etcd reads all later revisions for a watch that catches up. So each run has a new history, with no other writes after it. */
    private static Work catchUp(Site site, int count) {
        Keys keys = site.newKeys();
        AtomicReference<List<KeyValue>> history = new AtomicReference<>(List.of());
        return Work.of(count <= 100 ? Work.MANY : Work.FEW, turn -> {
            try (var stream = turn.calls().stream(WatchGrpc.getWatchMethod(),
                    keys.watch(0, count, history.get().getFirst().getModRevision()))) {
                requireEqual("the events", history.get(),
                        events(stream, count).stream().map(Event::getKv).toList());
            }
        }).preparedBy(
                () -> history.set(keys.write(count, Site.STORED_VALUE_BYTES, PUTS_PER_REVISION)));
    }

    /** Waits for the creation of a watch, and for its first {@code count} events. */
    static List<Event> events(CallStream<WatchRequest, WatchResponse> stream, int count)
            throws IOException, InterruptedException {
        requireCreated(stream.next());
        List<Event> events = new ArrayList<>();
        while (events.size() < count) {
            WatchResponse response = stream.next();
            require(!response.getCanceled(), "the member has cancelled a watch");
            events.addAll(response.getEventsList());
        }
        return events;
    }

    private static WatchResponse requireCreated(WatchResponse response) throws IOException {
        require(response.getCreated() && !response.getCanceled(),
                "the member has not created a watch");
        return response;
    }
}
