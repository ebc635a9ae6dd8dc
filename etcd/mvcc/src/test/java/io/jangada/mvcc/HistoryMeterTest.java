// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.MemoryBackend;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The measured sizes against what compactions really leave. */
final class HistoryMeterTest {
    private final MvccStore store = MvccStore.open(new MemoryBackend());

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void eachCutPredictsItsCompactionWhateverHappensBetweenMeasurements(long seed)
            throws IOException {
        Random random = new Random(seed);
        write(txn -> txn.put(copyFromUtf8("large"), value(random.nextInt(400_000)), 0)); // So a span has several revisions.
        for (int step = 0; step < 400; step++) {
            switch (random.nextInt(10)) {
                case 0 -> compact(store, 1 + random.nextLong(store.revision()));
                case 1, 2 -> store.compactStep(1 + random.nextInt(5));
                case 3 -> assertPredicts(random, "seed " + seed + ", step " + step);
                default -> write(txn -> changeAtRandom(txn, random));
            }
        }
    }

    private void assertPredicts(Random random, String where) throws IOException {
        HistorySize size = measure();
        assertThat(size.currentBytes()).as(where).isEqualTo(currentBytes());
        HistorySize.Cut cut = size.cuts().get(random.nextInt(size.cuts().size()));
        try (MvccStore copy = MvccStore.open(new MemoryBackend())) {
            copy.restore(state());
            compact(copy, cut.revision());
            while (copy.finishedCompactRevision() < copy.compactRevision()) {
                copy.compactStep(1_000);
            }
            assertThat(copy.dbSizeInUseBytes()).as(where)
                    .isEqualTo(size.currentBytes() + cut.keptBytes());
        }
    }

    @Test
    void longHistoryTakesSeveralStepsOnlyOnce() {
        for (int i = 0; i < 30; i++) {
            write(txn -> txn.put(copyFromUtf8("k"), value((int) HistoryMeter.STEP_BYTES / 10), 0));
        }
        HistorySize part = store.measureHistory();
        assertThat(part.isComplete()).isFalse();
        assertThat(part.historyBytes()).isPositive();
        assertThat(part.currentBytes() + part.historyBytes()).isEqualTo(store.dbSizeInUseBytes());
        assertThat(store.measuredCurrentBytes()).isZero();

        assertThat(measure().cuts()).hasSize(30);
        write(txn -> txn.put(copyFromUtf8("k"), value(1), 0));
        assertThat(store.measureHistory().isComplete()).isTrue();
        assertThat(store.measuredCurrentBytes()).isEqualTo(currentBytes());
    }

    @Test
    void restoredStateIsMeasuredAfresh() throws IOException {
        write(txn -> txn.put(copyFromUtf8("k"), value(100), 0));
        InputStream older = state();
        write(txn -> txn.put(copyFromUtf8("k"), value(100), 0));
        assertThat(measure().historyBytes()).isPositive();

        store.restore(older);
        assertThat(measure().historyBytes()).isZero();
    }

    @Test
    void olderHalfRoundsDownAndANeedRoundsUp() {
        HistorySize size = new HistorySize(0, List.of(new HistorySize.Cut(5, 100),
                new HistorySize.Cut(6, 90), new HistorySize.Cut(7, 20), new HistorySize.Cut(9, 5)),
                true);
        assertThat(size.olderHalfRevision()).isEqualTo(6);
        assertThat(size.revisionKeeping(100)).isEqualTo(5);
        assertThat(size.revisionKeeping(89)).isEqualTo(7);
        assertThat(size.revisionKeeping(0)).isEqualTo(9);
    }

    /* Changes each key at most once, as the server's transactions do. */
    private static void changeAtRandom(WriteTxn txn, Random random) {
        random.ints(1 + random.nextInt(3), 0, 6).distinct().forEach(number -> {
            ByteString key = copyFromUtf8("k" + number);
            if (random.nextInt(3) == 0) {
                txn.deleteRange(KeyRange.single(key));
            } else {
                txn.put(key, value(random.nextInt(random.nextInt(8) == 0 ? 1_000 : 30)), 0);
            }
        });
    }

    private HistorySize measure() {
        HistorySize size = store.measureHistory();
        while (!size.isComplete()) {
            size = store.measureHistory();
        }
        return size;
    }

    private long currentBytes() {
        long[] bytes = {Usage.EMPTY_BYTES};
        try (ReadView view = store.view()) {
            view.keySpaces(ByteString.EMPTY).step(() -> true,
                    key -> bytes[0] += key.currentBytes());
        }
        return bytes[0];
    }

    private InputStream state() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ReadView view = store.view()) {
            view.writeTo(out);
        }
        return new ByteArrayInputStream(out.toByteArray());
    }

    private void write(Consumer<WriteTxn> changes) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        changes.accept(txn);
        txn.commit();
        batch.commit();
    }

    private static void compact(MvccStore of, long revision) {
        if (revision > Math.max(0, of.compactRevision())) {
            ApplyBatch batch = of.beginBatch();
            batch.compact(revision);
            batch.commit();
        }
    }

    private static ByteString value(int bytes) {
        return ByteString.copyFrom(new byte[bytes]);
    }
}
