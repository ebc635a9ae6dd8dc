// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSegment;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.destination.DirectoryDestination;
import io.jangada.backup.restore.Catalog;
import io.jangada.backup.restore.Moments;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.Printer;
import io.jangada.toolclient.reader.Progress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How {@code backup list} shows the retention record. */
@Tag("slow")
class ChainsAnswerTest {
    private final ChainFiles files;
    private final BackupHeader.Builder header = BackupHeader.newBuilder().setChain(1).setNumber(1);

    ChainsAnswerTest(@TempDir Path folder) throws IOException {
        files = new ChainFiles(new DirectoryDestination(folder), new Progress(_ -> {}));
        header.getRetentionBuilder().setSegment(1).setKeepMillis(Duration.ofDays(30).toMillis())
                .addStartsBuilder().setChain(1).setTimeMillis(1_000);
        append();
    }

    @Test
    void showsThePeriodAndTheStart() throws IOException {
        assertThat(listed("simple")).contains(
                "keeps:    30d; history should begin at 1970-01-01T00:00:01.000Z in chain 1");
        assertThat(listed("json")).contains(
                "\"retention\":{\"firstChain\":1,\"firstTime\":\"1970-01-01T00:00:01.000Z\",\"keep\":\"30d\"}");
    }

    @Test
    void hidesARecordThatAnOlderReleaseHasCopied() throws IOException {
        header.setNumber(2);
        append();

        assertThat(listed("simple")).doesNotContain("keeps");
        assertThat(listed("json")).contains("\"retention\":{}");
    }

    @Test
    void showsTheCostOfALastStateThatNeverExpires() throws IOException {
        assertThat(listed("simple")).doesNotContain("forget");
        header.setChain(2);
        append();
        long bytes = files.chain(1, 0).bytes();

        assertThat(listed("simple")).containsOnlyOnce("backup forget").contains(
                "its last state, " + bytes + " B, until \"backup forget --chain 1\"",
                "take " + bytes + " B in all");
        assertThat(listed("json")).contains("\"keptBytes\":" + bytes, "\"keptBytes\":0");
    }

    private void append() throws IOException {
        assertThat(files.append(Segment.of(BackupSegment.newBuilder().setHeader(header).build())))
                .isTrue();
    }

    private String listed(String format) throws IOException {
        Moments moments = new Moments(Clock.systemUTC());
        Catalog catalog = Catalog.of(files, moments, 0);
        var out = new ByteArrayOutputStream();
        new Printer(Format.named(format), false, new PrintStream(out, true, StandardCharsets.UTF_8))
                .print(new ChainsAnswer(catalog, catalog.coverages(), catalog.kept(), moments));
        return out.toString(StandardCharsets.UTF_8);
    }
}
