// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.MemoryBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the rows that the hub reads, and the tasks for which a watcher waits. */
final class CatchingUpTest {
    private static final int STEP_REVISIONS = 10;
    /** Far more steps than the hub caches. */
    private static final int REVISIONS = 200 * STEP_REVISIONS;

    private final CountingBackend backend = new CountingBackend(new MemoryBackend());
    private final MvccStore store = MvccStore.open(backend);
    private final ManualLoop loop = new ManualLoop();
    private final WatchHub hub = WatchHub.attach(store, loop,
            new WatchLimits(new HistoryLimits(STEP_REVISIONS, 256 << 10), 512, 20_000, 8 << 20,
                    64 << 10, 8 << 20));

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void watchersFromDifferentRevisionsShareAPass(int stepsBetweenArrivals) {
        writeHistory();
        Random random = new Random(1);
        List<Reader> readers = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            readers.add(new Reader("quiet", 2 + random.nextInt(REVISIONS)));
            run(stepsBetweenArrivals);
        }
        loop.runAll();
        assertThat(readers).allMatch(reader -> reader.revisions.equals(List.of(store.revision())));
        assertThat(backend.changes).isLessThan((1L + stepsBetweenArrivals) * REVISIONS * 5 / 2);
    }

    @Test
    void watchersThatKeepArrivingAtBothEndsDoNotStopThePass() {
        writeHistory();
        Reader first = new Reader("quiet", 2);
        for (int i = 0; i < 2 * REVISIONS / STEP_REVISIONS + 2; i++) {
            var _ = List.of(new Reader("quiet", 2), new Reader("quiet", store.revision()));
            run(1);
        }
        assertThat(first.revisions).hasSize(1);
    }

    @Test
    void shortLagDoesNotWaitForTheHistoryOfOthers() {
        writeHistory();
        List<Reader> far = IntStream.range(0, 100).mapToObj(i -> new Reader("quiet", 2 + 15L * i))
                .toList();
        Reader near = new Reader("quiet", store.revision() - 2 * STEP_REVISIONS);
        run(12);
        assertThat(near.revisions).hasSize(1);
        assertThat(far).allMatch(reader -> reader.revisions.isEmpty());
    }

    @Test
    void shortLagEndsAlthoughOthersAreAlwaysCloser() {
        writeHistory();
        Reader far = new Reader("quiet", 2);
        Reader near = new Reader("quiet", store.revision() - 2 * STEP_REVISIONS);
        for (int i = 0; i < 20; i++) {
            var _ = new Reader("quiet", store.revision());
            run(1);
        }
        assertThat(near.revisions).hasSize(1);
        assertThat(far.revisions).isEmpty();
    }

    @Test
    void resumedWatcherGetsItsOfferWithoutWaitingForThePass() {
        writeHistory();
        Reader slow = new Reader("busy", REVISIONS / 2);
        slow.isOpen = false;
        loop.runAll();
        var _ = IntStream.range(0, 100).mapToObj(i -> new Reader("quiet", 2 + 15L * i))
                .toList();
        List<Integer> offered = new ArrayList<>();
        slow.isOpen = true;
        slow.watch.resume(() -> offered.add(slow.revisions.size()));
        run(4);
        assertThat(offered).containsExactly(STEP_REVISIONS);
    }

    @Test
    void lightWatcherComesBeforeHeavyOnesWhichTakeSeveralTasks() {
        List<Reader> heavy = IntStream.range(0, 100).mapToObj(_ -> new Reader("heavy", 0)).toList();
        Reader light = new Reader("light", 0);
        StoreContract.put(store, "heavy", "v".repeat(1 << 20));
        StoreContract.put(store, "light", "1");
        backend.changes = 0;
        run(1);
        assertThat(light.revisions).hasSize(1);
        assertThat(heavy).filteredOn(reader -> reader.watch.isSynced())
                .hasSize((int) (FanOut.WORK_BYTES_MAX >> 20));
        StoreContract.put(store, "light", "2");
        run(2);
        assertThat(light.revisions).hasSize(2);
        loop.runAll();
        assertThat(heavy).allMatch(
                reader -> reader.revisions.equals(List.of(2L)) && reader.watch.isSynced());
        assertThat(backend.changes).isLessThan(10);
    }

    @Test
    void overlappingRangesGetTheEventsThatAreNotListedForThem() {
        List<Reader> readers = IntStream.range(0, 2 * FanOut.LISTED_MAX / REVISIONS)
                .mapToObj(i -> new Reader(new KeyRange(ByteString.copyFromUtf8("a" + i),
                        ByteString.copyFromUtf8("c")), 0))
                .toList();
        writeHistory();
        loop.runAll();
        assertThat(readers.get(0).revisions).hasSize(REVISIONS).isSorted()
                .doesNotHaveDuplicates();
        assertThat(readers)
                .allMatch(reader -> reader.revisions.equals(readers.get(0).revisions));
    }

    @Test
    void cachedHistoryIsBoundedInBytes() {
        for (int i = 0; i < 5; i++) {
            StoreContract.put(store, "large", "v".repeat(1_000_000));
        }
        RecentHistory history = new RecentHistory(WatchLimits.DEFAULT.history(), 4 << 20);
        try (ReadView view = store.view()) {
            List<HistorySlice> slices = IntStream.range(2, 7)
                    .mapToObj(revision -> history.at(revision, view)).toList();
            assertThat(history.at(3, view)).isSameAs(slices.get(1));
            assertThat(history.at(2, view)).isNotSameAs(slices.get(0));
        }
    }

    private void writeHistory() {
        for (int i = 0; i < REVISIONS; i++) {
            StoreContract.put(store, "busy", "v");
        }
        StoreContract.put(store, "quiet", "v");
        backend.changes = 0;
    }

    private void run(int taskCount) {
        for (int i = 0; i < taskCount; i++) {
            loop.runOne();
        }
    }

    private final class Reader implements WatchListener {
        private final List<Long> revisions = new ArrayList<>();
        private final Watch watch;
        private boolean isOpen = true;

        Reader(String key, long fromRevision) {
            this(KeyRange.single(ByteString.copyFromUtf8(key)), fromRevision);
        }

        Reader(KeyRange range, long fromRevision) {
            watch = hub.register(WatchRequest.of(range).from(fromRevision), this);
        }

        @Override
        public boolean offer(WatchBatch batch) {
            if (isOpen) {
                batch.events().forEach(event -> revisions.add(event.revision()));
            }
            return isOpen;
        }

        @Override
        public void compacted(long compactRevision) {
            throw new AssertionError("compacted at " + compactRevision);
        }
    }
}
