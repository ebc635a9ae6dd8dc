// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.MemoryBackend;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests compactions that overtake watchers. */
final class CompactedHistoryTest {
    private static final int MAILBOX_EVENTS = 10;

    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final ManualLoop loop = new ManualLoop();
    private final WatchHub hub = WatchHub.attach(store, loop, new WatchLimits(
            HistoryLimits.DEFAULT, 512, MAILBOX_EVENTS, 8 << 20, 64 << 10, 8 << 20));

    @Test
    void postponedWatchersGetTheirEvents() {
        List<Reader> readers = IntStream.range(0, 600).mapToObj(_ -> new Reader(0)).toList();
        StoreContract.put(store, "a", "v".repeat(100_000));
        putAndCompact("v");
        loop.runAll();
        assertThat(readers).allMatch(reader -> reader.events.size() == 2);
        assertThat(isKept(2)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {MAILBOX_EVENTS, 2 * MAILBOX_EVENTS})
    void busyLoopLosesNeitherEventsNorPreviousValues(int count) {
        List<String> values = IntStream.rangeClosed(0, count).mapToObj(i -> "v".repeat(2_000) + i)
                .toList();
        putAndCompact(values.get(0));
        Reader reader = new Reader(0);
        values.stream().skip(1).forEach(this::putAndCompact);
        loop.runAll();
        assertThat(reader.events)
                .extracting(event -> event.previous().orElseThrow().value().toStringUtf8())
                .isEqualTo(values.subList(0, count));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newWatcherOfCompactedHistoryEndsWhileAnotherReadsIt(boolean resumesFirst) {
        Reader early = overtaken();
        if (resumesFirst) {
            early.resume();
        }
        Reader late = new Reader(2);
        early.resume();
        loop.runAll();
        assertThat(early.events).hasSize(2);
        assertThat(late.events).isEmpty();
        assertThat(late.compactRevision).isEqualTo(3);
    }

    @Test
    void nothingIsKeptWithoutWatchers() {
        overtaken().watch.cancel();
        assertThat(isKept(2)).isFalse();
        putAndCompact("v");
        loop.runAll();
        putAndCompact("v");
        loop.runAll();
        assertThat(isKept(store.revision())).isFalse();
    }

    @Test
    void closedStoreKeepsNothing() {
        var _ = overtaken();
        store.close();
        assertThat(isKept(2)).isFalse();
    }

    @Test
    void restoredStoreKeepsNothing() throws IOException {
        Reader reader = overtaken();
        store.restore(new ByteArrayInputStream(StoreContract.state(store)));
        assertCanceled(reader);
    }

    @Test
    void defragmentationWaitsForAWatcherThatReads() throws InterruptedException {
        Reader reader = overtaken();
        Thread defragmenter = new Thread(store::defragment);
        defragmenter.start();
        while (defragmenter.getState() == Thread.State.RUNNABLE) {
            Thread.onSpinWait();
        }

        reader.resume();
        loop.runAll();
        defragmenter.join();

        assertThat(reader.events).hasSize(2);
    }

    @Tag("slow")
    @Test
    void defragmentationKeepsNothing() {
        Reader reader = overtaken();

        store.defragment();

        assertCanceled(reader);
    }

    @Test
    void importWithAGapCancelsWatchers() throws MalformedHistoryException {
        Reader reader = new Reader(0);
        ApplyBatch batch = store.beginBatch();
        batch.importChange(new ChangeId(9, 0, EventType.PUT).row(), ByteString.EMPTY);
        batch.commit();
        putAndCompact("v");
        putAndCompact("v");
        assertCanceled(reader);
    }

    @Tag("slow")
    @Test
    void tooManyCompactionsCancelAWatcher() {
        Reader reader = overtaken();
        for (int i = 0; i < CompactedHistory.COMPACTIONS_MAX; i++) {
            assertThat(isKept(2)).isTrue();
            putAndCompact("v");
        }
        assertCanceled(reader);
    }

    @Test
    void tooManyWritesCancelAWatcher() {
        Reader reader = overtaken();
        ByteString mebibyte = ByteString.copyFrom(new byte[1 << 20]);
        for (long i = 0; i < CompactedHistory.WRITTEN_BYTES_MAX >> 20; i++) {
            assertThat(isKept(2)).isTrue();
            ApplyBatch batch = store.beginBatch();
            batch.putMeta(ByteString.copyFromUtf8("filler"), mebibyte);
            batch.commit();
        }
        assertCanceled(reader);
    }

    private void assertCanceled(Reader reader) {
        reader.resume();
        loop.runAll();
        assertThat(reader.events).isEmpty();
        assertThat(reader.compactRevision).isEqualTo(store.compactRevision());
    }

    /** A watcher that has declined revision 2, in a store that is compacted at 3. */
    private Reader overtaken() {
        Reader reader = new Reader(0);
        reader.isOpen = false;
        StoreContract.put(store, "a", "v");
        putAndCompact("v");
        loop.runAll();
        assertThat(isKept(2)).isTrue();
        return reader;
    }

    private void putAndCompact(String value) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.set(ByteString.copyFromUtf8("a"), ByteString.copyFromUtf8(value), 0);
        txn.commit();
        batch.compact(store.revision() + 1);
        batch.commit();
        assertThat(store.compactStep(Integer.MAX_VALUE)).isFalse();
    }

    private boolean isKept(long revision) {
        try (ReadView view = store.compactedHistory().view(revision)) {
            return view != null;
        }
    }

    private final class Reader implements WatchListener {
        private final List<Event> events = new ArrayList<>();
        private final Watch watch;
        private boolean isOpen = true;
        private long compactRevision;

        Reader(long fromRevision) {
            watch = hub.register(new WatchRequest(KeyRange.ALL, fromRevision, Set.of(), true),
                    this);
        }

        void resume() {
            isOpen = true;
            watch.resume();
        }

        @Override
        public boolean offer(WatchBatch batch) {
            return isOpen && events.addAll(batch.events());
        }

        @Override
        public void compacted(long atRevision) {
            compactRevision = atRevision;
        }
    }
}
