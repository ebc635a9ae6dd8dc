// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import static io.jangada.backup.restore.MadeUpBackup.LATEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.chain.SegmentReader;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.backup.restore.MadeUpBackup.Writer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which files a restore reads, how many at a time, and what it does if a read fails. */
@Tag("slow")
class RestoreReadsTest {
    private final MadeUpBackup backup;
    private final Writer production;

    RestoreReadsTest(@TempDir Path folder) throws IOException {
        backup = new MadeUpBackup(folder);
        production = backup.firstChain().begin().append(3, 1);
    }

    @Test
    @Tag("thorough")
    void sixHoursOfAWeekTakeAtMost200RoundTrips() throws Exception {
        Writer last = production.restart().begin().pad(3_000).append(1, 1).restart().begin();
        for (int i = 0; i < 27; i++) {
            last.pad(4_320).snapshot();
        }
        last.append(4_320, 50);
        RoundTrips trips = new RoundTrips();
        backup.store.hook = trips;

        assertThat(trips.run(() -> backup.restore(LATEST))).isEqualTo(last.end());

        System.out
                .println(trips.count() + " round trips, " + backup.store.objects.size() + " files");
        assertThat(trips.count()).isBetween(4_320 / 48, 200);
    }

    @Test
    void largeSegmentsAreReadFewAtATime() throws Exception {
        byte[] large = new byte[9 << 20];
        backup.store.objects.replaceAll((_, _) -> large);
        Chain chain = backup.files.chain(1, 0);
        RoundTrips trips = new RoundTrips();
        backup.store.hook = trips;

        try (SegmentReader reader = chain.read(List.of(3L, 2L, 1L))) {
            trips.run(() -> {
                for (int number = 3; reader.hasNext(); number--) {
                    assertThatThrownBy(reader::next)
                            .hasMessageContaining(number + ".segment.gz is damaged");
                }
                return true;
            });
        }

        assertThat(trips.count()).isEqualTo(3);
    }

    @Test
    void parallelListingMissesNoFileOfAnUnevenChain() throws IOException {
        production.pad(9_000);
        backup.store.objects.subMap("chain-000001/000000006000", "chain-000001/000000007500")
                .clear();
        int fileCount = backup.store.objects.size();
        for (long number = 2_500; number < 4_500; number++) {
            backup.store.objects.put(new FileName(1, number, Kind.SEGMENT) + ".copy", new byte[0]);
        }

        assertThat(backup.files.chain(1, 0).files().size()).isEqualTo(fileCount);
    }

    @Test
    void latestReadsNothingBeforeTheNewestSnapshot() throws IOException {
        backup.fail(Set.copyOf(backup.store.objects.keySet())::contains,
                new IOException("InternalError"));
        production.append(1, 1).snapshot().append(3, 1);

        assertThat(backup.restore(LATEST)).isEqualTo(production.end());
    }

    @Test
    void endOfAnArchivedRangeTakesFewReads() throws IOException {
        production.pad(2_000);
        backup.archive();
        production.append(3, 1);
        Chain chain = backup.files.chain(1, 0);

        assertThat(chain.first().orElseThrow().header().getNumber()).isEqualTo(2_005);
        assertThat(chain.damage()).hasSizeLessThan(15);
    }

    @Test
    void brokenDownloadsResume() throws IOException {
        backup.store.downloadBytesMax = 7;

        assertThat(backup.restore(LATEST)).isEqualTo(production.end());
        assertThat(backup.lines).isEmpty();
    }

    @Test
    @Tag("thorough")
    void fileThatKeepsFailingEndsTheRestore() throws IOException {
        backup.fail(production.lastSegment()::equals, new IOException("InternalError"));

        assertThatThrownBy(() -> backup.restore(LATEST)).hasMessage(
                "reading " + production.lastSegment() + " failed 5 times: InternalError");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void unreadableSegmentBlocksOnlyTheMomentsThatNeedIt(int laterCount) throws IOException {
        Moment earlier = new Moment.AtRevision(2);
        backup.fail(production.lastSegment()::equals,
                UnreadableFileException.denied("AccessDenied"));
        production.append(laterCount, 1);

        for (Moment moment : List.of(LATEST, production.time(), production.revision())) {
            backup.assertRefuses(moment, "does not cover", "4.segment.gz is unreadable");
        }
        assertThat(backup.restore(earlier).revision()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "manifest"})
    void olderSnapshotReplacesAnUnreadableOne(String kind) throws IOException {
        production.snapshot().append(2, 1);
        backup.fail(name -> name.contains("4." + kind),
                UnreadableFileException.archived("InvalidObjectState"));

        assertThat(backup.restore(LATEST)).isEqualTo(production.end());
    }
}
