// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupManifest;
import io.jangada.api.internal.BackupSegment;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.DirectoryDestination;
import io.jangada.toolclient.reader.Progress;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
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

    @ParameterizedTest
    @CsvSource({"10, 1", "12, 5"})
    void leavesTheChainOfAnotherWriterThatWasLiveWhenTheListingBegan(long listingDay,
            long firstKept)
            throws IOException {
        BackupHeader.Builder live = BackupHeader.newBuilder().setChain(1).setCluster(OWN);
        live.getWriterBuilder().setNumber(10).setHeartbeatMillis(DAY_MILLIS);
        live.getRetentionBuilder().setSegment(10).setKeepMillis(3 * DAY_MILLIS);
        chain(live, 1, 10, Set.of(1L, 3L, 5L, 8L));
        chain(2, OWN, 10, 10, Set.of(10L));
        AtomicLong today = new AtomicLong(listingDay);
        Destination directory = new DirectoryDestination(folder);
        Destination slow = (Destination) Proxy.newProxyInstance(Destination.class.getClassLoader(),
                new Class<?>[]{Destination.class}, (_, method, arguments) -> {
                    today.set(12);
                    return method.invoke(directory, arguments);
                });

        retain(new ChainFiles(slow, new Progress(System.out::println)), 2, today::get);

        assertThat(files.chain(1, 0).numbers(Kind.SEGMENT)).startsWith(firstKept);
    }

    private void chain(long number, long cluster, long firstDay, long lastDay,
            Set<Long> snapshotDays) throws IOException {
        chain(BackupHeader.newBuilder().setChain(number).setCluster(cluster).addRuns(cluster),
                firstDay, lastDay,
                snapshotDays);
    }

    private void chain(BackupHeader.Builder header, long firstDay, long lastDay,
            Set<Long> snapshotDays) throws IOException {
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
        retain(files, files.chains().getLast().number(), () -> today);
    }

    private void retain(ChainFiles listed, long chain, LongSupplier today) throws IOException {
        BackupSettings settings = new BackupSettings(Duration.ofSeconds(10), Duration.ofDays(1),
                Duration.ofDays(3), folder,
                () -> Instant.ofEpochMilli(today.getAsLong() * DAY_MILLIS));
        Retention retention = new Retention(new Job(listed, settings, new BackupStatus()));
        retention.plan(files.chain(chain, 0).last().orElseThrow().header());
        retention.delete();
    }
}
