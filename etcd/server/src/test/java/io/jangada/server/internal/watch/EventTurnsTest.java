// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.WatchCancelRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchProgressRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchLimits;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.StreamClient;
import io.jangada.server.VirtualMember;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.jangada.server.internal.sizes.Sizes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests watch streams with the hub and the scheduler, in virtual time. */
class EventTurnsTest {
    private static final int LARGE_BYTES = 300_000;
    private static final ByteString ZEROS = ByteString.copyFrom(new byte[LARGE_BYTES]);

    private final VirtualMember virtual = new VirtualMember();
    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final Scheduler scheduler = new Scheduler(
            new Capacities(new Sizes(192 << 20, 64 << 20, 2),
                    new ClientLimits(100, 100, 4 << 20, Duration.ofMinutes(1), 0, 0, Map.of(),
                            ClientLimits.DEFAULT.warningRequestDuration())),
            () -> 0);
    private final WatchStreams streams = new WatchStreams();
    private final EventMessages messages = new EventMessages();
    private final List<Peer> peers = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final LocalMember member;
    private final WatchHub hub;
    private final AccessControl access;

    private record Change(String key, long revision) {}

    private record Unread(int bytes, Turn turn) {}

    EventTurnsTest() throws Exception {
        AuthStore auth = new AuthStore();
        member = virtual.start(store, new Applier(store, List.of(), new ApplyObserver() {}, auth));
        hub = WatchHub.attach(store, virtual.loop(), WatchLimits.DEFAULT);
        access = new AccessControl(auth, store,
                new SimpleTokens(Duration.ofMinutes(1), () -> 0, () -> 0, new SplittableRandom(1)),
                (caughtUp, _) -> caughtUp.run());
    }

    @Test
    void slowReadersWaitForTheirTurnsAndKeepTheirStreams() {
        List<Watcher> all = IntStream.range(0, 20).mapToObj(_ -> new Peer().watch("a")).toList();
        readAll();
        put(LARGE_BYTES, "a");
        for (int second = 0; second < 200; second++) {
            run();
            assertThat(used(Lane.LARGE_RESPONSES)).isLessThan((1 << 20) + LARGE_BYTES);
            peers.forEach(peer -> peer.read(10_000));
            scheduler.tick();
        }
        all.forEach(Watcher::assertComplete);
        assertThat(peers).noneMatch(peer -> peer.ticket.isClosed());
    }

    @Test
    void backlogOfAFrozenStreamIsBoundedAndInTheLargeLane() {
        Watcher frozen = new Peer().watch("a");
        for (int i = 0; i < 200; i++) {
            put(1_000, "a");
            run();
        }
        assertThat(used(Lane.SMALL_RESPONSES)).isLessThan(EventTurns.READY_BYTES + 1_100);
        assertThat(used(Lane.LARGE_RESPONSES)).isBetween(20_000L, 40_000L);
        readAll();
        frozen.assertComplete();
    }

    @Test
    void smallEventsAndTheirHistoryPassWhileTheLargeLaneIsFull() {
        Turn blocking = new Peer().ticket.sending(3 << 20);
        Peer peer = new Peer();
        Watcher heavy = peer.watch("a");
        Watcher live = peer.watch("b");
        run();
        put(LARGE_BYTES, "a");
        for (int i = 0; i < 100; i++) {
            put(1_000, "b1", "b2");
        }
        Watcher late = peer.watch("b", 1);
        readAll();
        live.assertComplete();
        late.assertComplete();
        assertThat(heavy.received).isEmpty();
        blocking.end();
        readAll();
        heavy.assertComplete();
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 100_000})
    void watchersOfOneStreamTakeTurns(int valueBytes) {
        for (int i = 0; i < 50; i++) {
            put(valueBytes, "a");
        }
        Peer peer = new Peer();
        List<Watcher> all = IntStream.range(0, 3).mapToObj(_ -> peer.watch("a", 1)).toList();
        for (int i = 0; i < 9; i++) {
            run();
            peer.read(Integer.MAX_VALUE);
        }
        assertThat(all).allSatisfy(watcher -> assertThat(watcher.received).hasSizeBetween(2, 30));
    }

    @Test
    void progressNotificationsWaitUntilTheClientReads() {
        Peer peer = new Peer();
        Watcher heavy = peer.watch("a");
        Watcher quiet = peer.watch("b");
        put(LARGE_BYTES, "a");
        run();
        int unreadCount = peer.unread.size();
        streams.all().forEach(WatchStream::notifyProgress);
        assertThat(peer.unread).hasSize(unreadCount);
        readAll();
        heavy.assertComplete();
        assertThat(quiet.toldRevision).isEqualTo(store.revision());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void compactionSparesWatchersThatWaitForTurns(int streamCount) {
        List<Peer> agents = IntStream.range(0, streamCount).mapToObj(_ -> new Peer()).toList();
        List<Watcher> all = IntStream.range(0, 30)
                .mapToObj(i -> agents.get(i % streamCount).watch("a")).toList();
        readAll();
        for (int round = 0; round < 3; round++) {
            put(LARGE_BYTES, "a");
            put(1, "b");
            compact(store.revision());
            run();
        }
        readAll();
        all.forEach(Watcher::assertComplete);
    }

    @Test
    void progressRequestsWaitForTheEventsBeforeThem() {
        Peer peer = peerThatLags();
        peer.requestProgress();
        peer.requestProgress();
        run();
        assertThat(peer.progress).isEmpty();
        readAll();
        assertThat(peer.progress).containsExactly(store.revision(), store.revision());
    }

    @Test
    void watcherThatNeverCatchesUpGetsProgress() {
        Peer peer = peerThatLags();
        long requestedAt = store.revision();
        peer.requestProgress();
        for (int i = 0; i < 5; i++) {
            run();
            put(LARGE_BYTES, "a");
            peer.read(LARGE_BYTES);
        }
        assertThat(hub.unsyncedCount()).isOne();
        assertThat(peer.progress).containsExactly(requestedAt);
    }

    @Test
    void watchersOfDifferentSpeedsMeetForProgress() {
        Peer peer = peerThatLags();
        Watcher light = peer.watch("b");
        long requestedAt = store.revision();
        peer.requestProgress();
        for (int i = 0; i < 8; i++) {
            run();
            put(LARGE_BYTES, "a");
            put(1, "b");
            peer.read(LARGE_BYTES);
        }
        assertThat(peer.progress).containsExactly(requestedAt);
        readAll();
        light.assertComplete();
    }

    @Test
    void progressRequestHoldsNoEventBehindAWatcherOfThePast() {
        Turn _ = new Peer().ticket.sending(3 << 20);
        put(LARGE_BYTES, "a");
        Peer peer = new Peer();
        Watcher past = peer.watch("a", 1);
        Watcher live = peer.watch("b");
        peer.requestProgress();
        run();
        put(1, "b");
        readAll();
        assertThat(past.received).isEmpty();
        live.assertComplete();
    }

    @Test
    void canceledWatcherNoLongerDelaysProgress() {
        Peer peer = peerThatLags();
        peer.requestProgress();
        peer.cancel(0);
        run();
        assertThat(peer.progress).containsExactly(store.revision());
    }

    @Test
    void progressRequestsBeyondTheLimitShareAResponse() {
        Peer peer = peerThatLags();
        for (int i = 0; i < ProgressRequests.WAITING_MAX + 5; i++) {
            peer.requestProgress();
        }
        run();
        readAll();
        assertThat(peer.progress).hasSize(ProgressRequests.WAITING_MAX);
    }

    private Peer peerThatLags() {
        Peer peer = new Peer();
        var _ = peer.watch("a");
        for (int i = 0; i < 3; i++) {
            put(LARGE_BYTES, "a");
            run();
        }
        return peer;
    }

    @Test
    void watchersCountUntilTheyEnd() {
        Peer peer = new Peer();
        Watcher watcher = peer.watch("a".repeat(500));
        assertThat(used(Lane.OPEN_CALLS)).as("the queued request").isGreaterThan(1_000);
        run();
        assertThat(used(Lane.OPEN_CALLS)).isGreaterThan(1_000 + WatchStream.WATCHER_BYTES);
        peer.cancel(0);
        peer.cancel(0);
        run();
        readAll();
        assertThat(watcher.hasEnded).isTrue();
        assertThat(used(Lane.OPEN_CALLS)).isZero();
    }

    @Tag("slow")
    @Test
    void streamWithTooManyWatchersIsEndedAndOthersStay() {
        Watcher modest = new Peer().watch("a");
        Peer greedy = new Peer();
        for (int i = 0; i < 100; i++) {
            var _ = greedy.watch("b".repeat(100_000));
            run();
        }
        put(1, "a");
        readAll();
        assertThat(greedy.ticket.isClosed()).isTrue();
        assertThat(hub.watchCount()).isOne();
        modest.assertComplete();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void randomLoadLosesNoEventAndNoTurn(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 6; i++) {
            var _ = new Peer().watch("a");
        }
        for (int i = 0; i < 1_000; i++) {
            act(random, peers.get(random.nextInt(peers.size())));
        }
        readAll();
        List<Watcher> open = peers.stream().flatMap(peer -> peer.watchers.stream())
                .filter(watcher -> !watcher.hasEnded).toList();
        open.forEach(Watcher::assertComplete);
        assertThat(open).isNotEmpty().hasSize(hub.watchCount());
        assertThat(hub.unsyncedCount()).isZero();
        assertThat(used(Lane.SMALL_RESPONSES) + used(Lane.LARGE_RESPONSES)).isZero();
        assertThat(used(Lane.OPEN_CALLS) / open.size()).isBetween((long) WatchStream.WATCHER_BYTES,
                WatchStream.WATCHER_BYTES + 20L);
    }

    private void act(SplittableRandom random, Peer peer) {
        String prefix = String.valueOf((char) ('a' + random.nextInt(3)));
        switch (random.nextInt(20)) {
            case 0, 1 -> put(random.nextInt(3_000), prefix + 1, prefix + 2);
            case 2 -> put(random.nextInt(LARGE_BYTES) >> random.nextInt(4), prefix);
            case 3, 4 -> {
                var _ = peer.watch(prefix, 1 + random.nextLong(store.revision() + 3));
            }
            case 5 -> peer.cancel(random.nextInt(peer.watchers.size()));
            case 6 -> peer.requestProgress();
            case 7 -> streams.all().forEach(WatchStream::notifyProgress);
            case 8 -> maybeCompact(store.revision() - 20);
            case 9, 10, 11, 12, 13 -> peer.read(random.nextInt(2 * LARGE_BYTES));
            default -> {
                for (int tasks = random.nextInt(10); tasks > 0; tasks--) {
                    var _ = virtual.loops().runNext();
                }
            }
        }
    }

    private void maybeCompact(long revision) {
        try (var view = store.view()) {
            if (revision > view.compactRevision() + 40) {
                compact(revision);
            }
        }
    }

    private void compact(long revision) {
        ApplyBatch batch = store.beginBatch();
        batch.compact(revision);
        batch.commit();
        assertThat(store.compactStep(Integer.MAX_VALUE)).isFalse();
    }

    private void put(int valueBytes, String... keys) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        for (String key : keys) {
            txn.put(ByteString.copyFromUtf8(key), ZEROS.substring(0, valueBytes), 0);
            changes.add(new Change(key, store.revision() + 1));
        }
        txn.commit();
        batch.commit();
    }

    private void run() {
        virtual.loops().runFor(Duration.ofMillis(1));
    }

    private void readAll() {
        do {
            peers.forEach(peer -> peer.read(Integer.MAX_VALUE));
            run();
        } while (peers.stream().anyMatch(peer -> !peer.unread.isEmpty()));
    }

    private long used(Lane lane) {
        return scheduler.load().lanes().stream().filter(load -> load.lane() == lane).findAny()
                .orElseThrow().used();
    }

    /** A stream on its own connection. Like the transport, it counts each response until the client has read it. */
    private final class Peer {
        private final StreamClient<WatchResponse> client = new StreamClient<>();
        private final Ticket ticket = scheduler
                .openCall(new ClientName(ClientName.Kind.USER, "agent"), this, client::cancel);
        private final StreamObserver<WatchRequest> requests = new WatchStream(member, hub,
                virtual.loop(), client, access, streams, messages,
                new RequestContext(Context.ROOT, ticket, null)).requests();
        private final List<Watcher> watchers = new ArrayList<>();
        private final Queue<Unread> unread = new ArrayDeque<>();
        private final List<Long> progress = new ArrayList<>();
        private long unreadBytes;
        private long partlyReadBytes;

        Peer() {
            client.passAnswersTo(this::send);
            peers.add(this);
        }

        Watcher watch(String prefix) {
            return watch(prefix, store.revision() + 1);
        }

        Watcher watch(String prefix, long fromRevision) {
            watchers.add(new Watcher(prefix, fromRevision, watchers.size() % 2 == 1));
            requests.onNext(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(prefix))
                            .setRangeEnd(ByteString.copyFromUtf8(prefix + "z"))
                            .setStartRevision(fromRevision).setProgressNotify(true)
                            .setPrevKv(watchers.getLast().withPrevious))
                    .build());
            return watchers.getLast();
        }

        void requestProgress() {
            requests.onNext(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
        }

        void cancel(long id) {
            requests.onNext(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)).build());
        }

        private void send(WatchResponse response) {
            int bytes = response.getSerializedSize();
            long smallBytes = used(Lane.SMALL_RESPONSES);
            unread.add(new Unread(bytes, ticket.sending(bytes)));
            assertThat(used(Lane.SMALL_RESPONSES) - smallBytes)
                    .isLessThanOrEqualTo(Lane.SMALL_BYTES_MAX);
            unreadBytes += bytes;
            if (unreadBytes >= EventTurns.READY_BYTES) {
                client.stopReading();
            }
            if (response.getWatchId() >= 0) {
                watchers.get((int) response.getWatchId()).receive(response);
            } else {
                progress.add(response.getHeader().getRevision());
                watchers.stream().filter(watcher -> watcher.toldRevision > 0 && !watcher.hasEnded)
                        .forEach(watcher -> watcher.receive(response));
            }
        }

        void read(int bytesMax) {
            long bytes = Math.min(bytesMax, unreadBytes - partlyReadBytes);
            ticket.sent(bytes);
            partlyReadBytes += bytes;
            while (!unread.isEmpty() && unread.element().bytes <= partlyReadBytes) {
                Unread first = unread.remove();
                partlyReadBytes -= first.bytes;
                unreadBytes -= first.bytes;
                first.turn.end();
            }
            if (!client.isReady() && unreadBytes < EventTurns.READY_BYTES) {
                client.readAgain();
            }
        }
    }

    /** After each response, a watcher must have exactly its changes up to the revision in the header. */
    private final class Watcher {
        private final String prefix;
        private final long fromRevision;
        private final boolean withPrevious;
        private final List<Change> received = new ArrayList<>();
        private long toldRevision;
        private boolean hasEnded;

        Watcher(String prefix, long fromRevision, boolean withPrevious) {
            this.prefix = prefix;
            this.fromRevision = fromRevision;
            this.withPrevious = withPrevious;
        }

        void receive(WatchResponse response) {
            assertThat(hasEnded).isFalse();
            hasEnded = response.getCanceled();
            if (response.getCompactRevision() > 0) {
                assertThat(response.getCompactRevision()).isGreaterThan(toldRevision);
                return;
            }
            assertThat(response.getEventsList())
                    .allMatch(event -> withPrevious || !event.hasPrevKv());
            response.getEventsList()
                    .forEach(event -> received.add(new Change(event.getKv().getKey().toStringUtf8(),
                            event.getKv().getModRevision())));
            toldRevision = response.getHeader().getRevision();
            assertCompleteTo(toldRevision);
        }

        void assertComplete() {
            assertCompleteTo(store.revision());
        }

        private void assertCompleteTo(long revision) {
            assertThat(received).isEqualTo(changes.stream()
                    .filter(change -> change.key.startsWith(prefix)
                            && change.revision >= fromRevision && change.revision <= revision)
                    .toList());
        }
    }
}
