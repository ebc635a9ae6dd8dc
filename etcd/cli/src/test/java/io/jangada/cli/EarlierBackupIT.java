// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.RangeResponse;
import io.jangada.harness.LoggedProcess;
import io.jangada.remote.internal.migrate.OneMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Release 0.5.0 and this build take turns on one DEST, as after an upgrade and a rollback. */
@Tag("thorough")
@Tag("backups")
class EarlierBackupIT {
    private final Path folder;
    private final Path dest;
    private final List<RangeResponse> states = new ArrayList<>();

    EarlierBackupIT(@TempDir Path folder) {
        this.folder = folder;
        dest = folder.resolve("dest");
    }

    @ParameterizedTest(name = "0.5.0 begins: {0}")
    @ValueSource(booleans = {true, false})
    void eachProgramContinuesAndRestoresTheChainOfTheOther(boolean earlierBegins) throws Exception {
        Release earlier = Release.named("0.5.0");
        Release first = earlierBegins ? earlier : Release.THIS_BUILD;
        Release second = earlierBegins ? Release.THIS_BUILD : earlier;
        try (OneMember member = OneMember.jangada(folder)) {
            backUp(first, member, "saved a snapshot");
            backUp(second, member, "continuing chain 1");
            backUp(first, member, "continuing chain 1");

            assertThat(dest.resolve("chain-000002")).doesNotExist();
            for (Release release : List.of(first, second)) {
                assertThat(output(release, "verify")).contains("the backup is intact");
                assertRestores(release, member);
            }
        }
    }

    private void backUp(Release release, OneMember member, String words) throws IOException {
        member.put("between the commands", release.name());
        try (LoggedProcess run = start(release, "run", "--endpoints=" + member.endpoint(),
                "--max-lag=1s", "--dial-timeout=20s", "--command-timeout=1m")) {
            run.says(words);
            member.put("turn " + states.size(), release.name());
            states.add(member.keys());
            assertThat(run.stop()).as(run::output).isZero();
        }
    }

    private void assertRestores(Release release, OneMember member) throws IOException {
        Path file = folder.resolve(release.name() + ".db");
        output(release, "restore", "--to-file=" + file);
        member.restore(file, 0);
        assertThat(member.keys().getKvsList()).as("the keys that %s restores", release)
                .isEqualTo(states.getLast().getKvsList());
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
