// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupManifest;
import io.jangada.api.internal.BackupSegment;
import io.jangada.remote.internal.chain.ChainFiles;
import io.jangada.remote.internal.chain.FileName;
import io.jangada.remote.internal.chain.FileName.Kind;
import io.jangada.remote.internal.chain.Segment;
import io.jangada.remote.internal.destination.DirectoryDestination;
import io.jangada.remote.internal.reader.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Retention on made-up chains. Segment n is from day n, and the backup keeps three days. */
class BackupRetentionTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long OWN = 11;

    private final Path folder;
    private final ChainFiles files;

    BackupRetentionTest(@TempDir Path folder) {
        this.folder = folder;
        files = new ChainFiles(new DirectoryDestination(folder), new Progress(System.out::println));
    }

    @ParameterizedTest
    @CsvSource({"10, 5", "5000, 5", "7, 3", "0, 1"})
    void keepsTheLastSnapshotBeforeTheKeptTimeByBothClocks(long today, long firstKept)
            throws IOException {
        chain(1, OWN, 1, 10, Set.of(1L, 3L, 5L, 8L));

        retain(today);

        for (Kind kind : Kind.values()) {
            assertThat(files.chain(1, 0).numbers(kind)).startsWith(firstKept).contains(8L);
        }
        assertThat(files.chain(1, 0).problems()).isEmpty();
    }

    @Test
    void damagedSnapshotReplacesNoOlderOne() throws IOException {
        chain(1, OWN, 1, 10, Set.of(1L, 3L, 5L, 8L));
        damage(new FileName(1, 5, Kind.SNAPSHOT));

        retain(10);

        assertThat(files.chain(1, 0).numbers(Kind.SEGMENT)).startsWith(3L);
    }

    @Test
    void lastGoodChainStaysHoweverOld() throws IOException {
        chain(1, OWN, 1, 2, Set.of(1L));
        chain(2, OWN, 3, 10, Set.of(3L));
        damage(new FileName(2, 3, Kind.SNAPSHOT));

        retain(10);

        assertThat(files.chain(1, 0).files()).hasSize(4);
    }

    @Test
    void deletesOnlyItsOwnFilesOfItsOwnCluster() throws IOException {
        chain(1, OWN, 1, 2, Set.of(1L));
        chain(2, OWN + 1, 1, 2, Set.of(1L, 2L));
        chain(3, OWN, 3, 8, Set.of(3L));
        chain(4, OWN, 9, 10, Set.of(9L));
        Path unpacked = Files.createFile(folder.resolve("chain-000001/000000000001.snapshot.db"));

        retain(10);

        assertThat(files.chains()).extracting(chain -> chain.number() + ":" + chain.files().size())
                .containsExactly("2:6", "3:8", "4:4");
        assertThat(unpacked).exists();
    }

    private void chain(long number, long cluster, long firstDay, long lastDay,
            Set<Long> snapshotDays) throws IOException {
        BackupHeader.Builder header = BackupHeader.newBuilder().setChain(number)
                .setCluster(cluster);
        for (long day = firstDay; day <= lastDay; day++) {
            header.setNumber(day).setRevision(1).setTimeMillis(day * DAY_MILLIS)
                    .setRecordedMillis(day * DAY_MILLIS);
            Segment segment = Segment.of(BackupSegment.newBuilder().setHeader(header).build());
            assertThat(files.append(segment)).isTrue();
            header.setPrevious(segment.sha256());
            if (snapshotDays.contains(day)) {
                files.addSnapshot(segment.sha256().newInput(),
                        BackupManifest.newBuilder().setHeader(header));
            }
        }
    }

    private void damage(FileName name) throws IOException {
        byte[] bytes = Files.readAllBytes(folder.resolve(name.toString()));
        bytes[bytes.length / 2] ^= 1;
        Files.write(folder.resolve(name.toString()), bytes);
    }

    private void retain(long today) throws IOException {
        BackupSettings settings = new BackupSettings(Duration.ofSeconds(10), Duration.ofDays(1),
                Duration.ofDays(3), folder,
                InstantSource.fixed(Instant.ofEpochMilli(today * DAY_MILLIS)));
        Retention retention = new Retention(new Job(files, settings, new BackupStatus()));
        retention.plan(files.chains().getLast().last().orElseThrow().header());
        retention.delete();
    }
}
