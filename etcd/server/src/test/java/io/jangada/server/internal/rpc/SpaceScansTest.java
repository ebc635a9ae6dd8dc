// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.SpaceReport;
import io.jangada.api.internal.SpaceResponse;
import io.jangada.api.internal.SpaceUse;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.internal.scheduler.Lane;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The figures and the limits of scans. The clock jumps at each reading, so a step reads one version. */
class SpaceScansTest {
    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private long nanos;
    private final SpaceScans scans = new SpaceScans(store, 0,
            () -> nanos += SpaceScans.STEP.toNanos(), new Random(1));

    @Test
    void scanKeepsTheStateOfItsStart() {
        put("a/1", 1_000);
        put("a/1", 1_000);
        put("b", 1_500);
        long inUseBytes = store.dbSizeInUseBytes();
        long id = begin("");
        assertThat(scans.step(id).orElseThrow().hasReport()).isFalse();
        put("c", 9_000);

        SpaceReport report = finish(id);
        assertThat(names(report.getPartsList())).containsExactly("a/", "b");
        assertThat(report.getTotal().getBytes() + report.getOverheadBytes())
                .isEqualTo(report.getInUseBytes()).isEqualTo(inUseBytes);
        assertThat(scans.step(id)).isEmpty();
    }

    @Test
    void prefixWithNearlyEverythingIsSplitUnlessItsPartsAreAlike() {
        put("compact_rev_key", 1);
        put("/registry/secrets/a/1", 10_000);
        IntStream.range(0, 100).forEach(i -> put("/registry/pods/" + i + "/1", 1_000));

        assertThat(names(finish(begin("")).getPartsList())).containsExactly("/registry/pods/",
                "/registry/secrets/", "compact_rev_key");
        assertThat(names(finish(begin("/registry/p")).getPartsList()))
                .containsExactly("/registry/pods/");
        assertThat(finish(begin("/typo")).getPartsList()).isEmpty();
    }

    @Test
    void longestReportAddsUpAndIsASmallResponse() {
        IntStream.range(0, 50).forEach(i -> put("k".repeat(5_000) + i + "/1", 100 * i));

        SpaceReport report = finish(begin(""));
        assertThat(report.getPartsList()).hasSize(Ranking.ROWS_MAX)
                .allMatch(part -> part.getIsCut() && part.getBytes() > 8_000)
                .extracting(SpaceUse::getBytes).isSortedAccordingTo(Comparator.reverseOrder());
        assertThat(report.getPartsList().stream().mapToLong(SpaceUse::getBytes).sum()
                + report.getRest().getBytes()
                + report.getOverheadBytes()).isEqualTo(store.dbSizeInUseBytes());
        assertThat(report.getSerializedSize()).isLessThan(Lane.SMALL_BYTES_MAX);
    }

    @Test
    void abandonedScansTakeTheirPlacesUntilTheyExpire() {
        List<Long> ids = Stream.generate(() -> begin("")).limit(SpaceScans.SCANS_MAX).toList();
        scans.expire();
        assertThat(scans.begin(ByteString.EMPTY)).isEmpty();

        nanos += SpaceScans.IDLE_MAX.toNanos();
        scans.expire();
        assertThat(scans.step(ids.getLast())).isEmpty();
        assertThat(scans.begin(ByteString.EMPTY)).isPresent();
    }

    private void put(String key, int valueBytes) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.put(ByteString.copyFromUtf8(key), ByteString.copyFrom(new byte[valueBytes]), 0);
        txn.commit();
        batch.commit();
    }

    private long begin(String prefix) {
        return scans.begin(ByteString.copyFromUtf8(prefix)).orElseThrow();
    }

    private SpaceReport finish(long id) {
        return Stream.generate(() -> scans.step(id).orElseThrow()).filter(SpaceResponse::hasReport)
                .findFirst().orElseThrow().getReport();
    }

    private static List<String> names(List<SpaceUse> rows) {
        return rows.stream().map(row -> row.getName().toStringUtf8()).toList();
    }
}
