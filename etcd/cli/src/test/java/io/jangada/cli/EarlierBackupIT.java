// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.common.io.Resources;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import io.jangada.toolclient.fixture.OneMember;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A release and this build take turns on one DEST, as after an upgrade and a rollback. */
@Tag("thorough")
@Tag("backups")
class EarlierBackupIT {
    private final Path folder;
    private final Path dest;

    EarlierBackupIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        dest = Files.createDirectory(folder.resolve("dest"));
    }

    @ParameterizedTest(name = "{0} begins: {1}")
    @CsvSource({"0.5.0, true", "0.5.0, false", "0.6.0, true", "0.7.0, true"})
    void eachProgramContinuesAndRestoresTheChainOfTheOther(String name, boolean earlierBegins)
            throws Exception {
        Release earlier = Release.named(name);
        Release first = earlierBegins ? earlier : Release.THIS_BUILD;
        Release second = earlierBegins ? Release.THIS_BUILD : earlier;
        try (OneMember member = OneMember.jangada(folder)) {
            backUp(first, member, "saved a snapshot");
            backUp(second, member, "continuing chain ");
            backUp(first, member, "continuing chain ");

            assertThat(dest.toFile().list()).hasSize(1);
            for (Release release : List.of(first, second)) {
                assertThat(output(release, "verify")).contains("the backup is intact");
                assertRestores(release, member);
            }
        }
    }

    private void backUp(Release release, OneMember member, String words) throws IOException {
        member.put("between the commands", release.name());
        String metrics = "127.0.0.1:" + FreePorts.reserve(1).getFirst();
        try (LoggedProcess run = start(release, "run", "--endpoints=" + member.endpoint(),
                "--metrics-address=" + metrics, "--max-lag=1s", "--dial-timeout=20s",
                "--command-timeout=1m")) {
            run.says(words);
            long revision = member.put("during " + metrics, release.name());
            Polling.until(run::output, Polling.PATIENCE,
                    () -> restorableRevision(metrics) == revision);
            assertThat(run.stop()).as(run::output).isZero();
        }
    }

    private static long restorableRevision(String metrics) {
        String name = "jangada_backup_restorable_revision ";
        return assertDoesNotThrow(() -> Resources.readLines(
                URI.create("http://" + metrics + "/metrics").toURL(), StandardCharsets.UTF_8))
                .stream().filter(line -> line.startsWith(name))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length()))).sum();
    }

    private void assertRestores(Release release, OneMember member) throws IOException {
        List<KeyValue> keys = member.keys().getKvsList();
        Path file = folder.resolve(release.name() + ".db");
        output(release, "restore", "--to-file=" + file);
        member.restore(file, 0);
        assertThat(member.keys().getKvsList()).as("the keys that %s restores", release)
                .isEqualTo(keys);
    }

    private String output(Release release, String command, String... flags) throws IOException {
        try (LoggedProcess process = start(release, command, flags)) {
            return process.exits(0);
        }
    }

    private LoggedProcess start(Release release, String command, String... flags)
            throws IOException {
        return new LoggedProcess(Files.createTempFile(folder, command, ".log")).start(
                List.of(release.launcher().toString(), "backup", command, dest.toString()),
                List.of(flags));
    }
}
