// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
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
import io.jangada.raftnode.EventLoop;
import io.jangada.server.StreamClient;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the responses on one client's watch stream, and its limits, in virtual time. */
class WatchStreamTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance()).build();

    private final VirtualMember virtual = new VirtualMember();
    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final StreamClient<WatchResponse> client = new StreamClient<>();
    private final WatchStreams streams = new WatchStreams();
    @SuppressWarnings("NullAway.Init") // Set before the tests.
    private StreamObserver<WatchRequest> requests;

    @BeforeEach
    void open() throws Exception {
        AuthStore auth = new AuthStore();
        LocalMember member = virtual.start(store,
                new Applier(store, List.of(), new ApplyObserver() {}, auth));
        EventLoop loop = virtual.loop();
        AccessControl access = new AccessControl(auth, store,
                new SimpleTokens(Duration.ofMinutes(1),
                        () -> 0, () -> 0, new SplittableRandom(1)),
                (caughtUp, _) -> caughtUp.run());
        requests = new WatchStream(member, WatchHub.attach(store, loop, WatchLimits.DEFAULT), loop,
                client, access, streams, new EventMessages(), client.context())
                .requests();
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void run() {
        virtual.loops().runFor(Duration.ofMillis(1));
    }

    private WatchResponse create(long startRevision) {
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()
                .setKey(KEY).setStartRevision(startRevision).setProgressNotify(true)).build());
        run();
        WatchResponse created = client.told().remove(0);
        assertThat(created.getCreated()).isTrue();
        return created;
    }

    private void put(String key) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.put(ByteString.copyFromUtf8(key), ByteString.EMPTY, 0);
        txn.commit();
        batch.commit();
    }

    private List<Long> progress() {
        client.told().clear();
        requests.onNext(PROGRESS);
        run();
        streams.all().forEach(WatchStream::notifyProgress);
        return client.told().stream().map(told -> told.getHeader().getRevision()).toList();
    }

    /** The client may have listed the keys at a member that is ahead. This member must not report an older revision to it. */
    @Test
    void progressIsNeverOlderThanTheWatchersStartRevision() {
        long listed = store.revision() + 2;
        create(listed + 1);
        assertThat(progress()).isEmpty();
        put("other");
        assertThat(progress()).isEmpty();
        put("other");
        assertThat(progress()).containsExactly(listed, listed);
        put("other");
        assertThat(progress()).containsExactly(listed + 1, listed + 1);
    }

    @Test
    void headerIsNeverAheadOfEventsThatAreStillToCome() {
        for (int i = 0; i < 2_500; i++) {
            put(i % 100 == 0 ? "k" : "other");
        }
        create(1);
        assertThat(client.told()).hasSizeGreaterThan(1);
        long header = 0;
        for (WatchResponse told : client.told()) {
            assertThat(told.getEvents(0).getKv().getModRevision()).isGreaterThan(header);
            header = told.getHeader().getRevision();
            assertThat(told.getEventsList().getLast().getKv().getModRevision())
                    .isLessThanOrEqualTo(header);
        }
    }

    @Test
    void canceledOrRefusedWatcherReportsNoRevisionWhoseEventsItLacks() {
        put("k");
        put("k");
        WatchRequest create = WatchRequest.newBuilder().setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(2).setWatchId(7))
                .build();
        requests.onNext(create);
        requests.onNext(create);
        requests.onNext(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(7)).build());
        run();
        assertThat(client.told()).filteredOn(WatchResponse::getCanceled)
                .extracting(told -> told.getHeader().getRevision()).containsExactly(1L, 1L);
    }

    /** If a client loses its stream before the first event, some clients continue after the revision that they got at creation. */
    @Test
    void creationOfAPastWatcherReportsTheRevisionBeforeItsStart() {
        put("k");
        put("k");
        long newest = store.revision();
        assertThat(create(newest - 1).getHeader().getRevision()).isEqualTo(newest - 2);
        client.told().clear();
        assertThat(create(1).getHeader().getRevision()).isEqualTo(1);
        client.told().clear();
        assertThat(create(0).getHeader().getRevision()).isEqualTo(newest);
        assertThat(create(newest + 5).getHeader().getRevision()).isEqualTo(newest);
    }

    @Test
    void clientThatDoesNotReadCanSendOnlyALimitedNumberOfRequests() {
        int window = client.requested();
        assertThat(window).isPositive();
        client.stopReading();
        for (int i = 0; i < window; i++) {
            requests.onNext(PROGRESS);
        }
        run();
        assertThat(client.told()).hasSize(window);
        assertThat(client.requested()).isEqualTo(window);

        client.readAgain();
        run();
        assertThat(client.requested()).isEqualTo(2 * window);
        requests.onNext(PROGRESS);
        run();
        assertThat(client.requested()).isEqualTo(2 * window + 1);
    }
}
