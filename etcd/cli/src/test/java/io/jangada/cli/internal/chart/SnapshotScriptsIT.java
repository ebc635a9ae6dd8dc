// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.Program;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the chart's scripts for scheduled snapshots with the built program. All clusters have the same cluster ID. */
@Tag("thorough")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
class SnapshotScriptsIT {
    private final MemberUrls urls = MemberUrls.free("db-0");
    private final Path folder;
    private final Path claim;

    SnapshotScriptsIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        claim = Files.createDirectory(folder.resolve("claim"));
    }

    @Test
    void eachClusterPrunesOnlyItsOwnSnapshots() throws Exception {
        String lost;
        try (var _ = start("lost")) {
            shell(0, "jangada put key value");
            run(0, "backup", "1");
            lost = files().getFirst();
            Files.move(claim.resolve(lost), claim.resolve(lost.replaceFirst("_\\d{4}", "_2000")));
            run(0, "backup", "1");
            assertThat(files()).singleElement().asString().doesNotStartWith("db_2000");
            lost = files().getFirst();
        }
        restore(0, "", "restored");
        String of070 = Files.createFile(claim.resolve("db_20000101T000000Z.db")).toFile().getName();

        for (String successor : List.of("restored", "reinstalled")) {
            try (var _ = start(successor)) {
                assertThat(run(0, "backup", "1")).contains("Keeping " + lost, "Keeping " + of070);
            }
        }

        assertThat(files()).hasSize(4);
        assertThat(restore(1, "", "refused")).contains("from 4 clusters", "restore.file", lost);
        assertThat(folder.resolve("refused")).doesNotExist();
    }

    @Test
    void eachRestoreOfAFileBeginsAtAHigherRevision() throws Exception {
        try (var _ = start("lost")) {
            shell(0, "jangada put key value");
            run(0, "backup", "1");
        }
        String file = files().getFirst();
        restore(0, file, "first");
        restore(0, file, "second");
        restore(0, file, "kept", "--keep-revisions");

        assertThat(List.of(revision("kept"), 1_000_000_000L, revision("first"), revision("second")))
                .startsWith(2L).isSorted().doesNotHaveDuplicates();
    }

    private long revision(String data) throws Exception {
        try (var _ = start(data)) {
            return Long.parseLong(Pattern.compile("\"revision\":(\\d+)")
                    .matcher(shell(0, "jangada get key -w=json")).results().findFirst()
                    .orElseThrow()
                    .group(1));
        }
    }

    private LoggedProcess start(String data) throws Exception {
        var member = new LoggedProcess(folder.resolve(data + ".log"));
        member.start(List.of(Program.path(), "server"), urls.flags(folder.resolve(data), List.of()))
                .awaitReady();
        return member;
    }

    private String restore(int exitCode, String file, String data, String... flags)
            throws IOException {
        List<String> all = new ArrayList<>(List.of(file));
        all.addAll(urls.restoreFlags(folder.resolve(data), List.of(urls)));
        all.addAll(List.of(flags));
        return run(exitCode, "restore", all.toArray(String[]::new));
    }

    private String run(int exitCode, String script, String... arguments) throws IOException {
        return shell(exitCode,
                Files.readString(Path.of("../../packages/helm/jangada/scripts", script + ".bash")),
                arguments);
    }

    private String shell(int exitCode, String text, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("bash", "-c", "cd \"$CLAIM\"\n" + text, "job", "db"));
        command.addAll(List.of(arguments));
        Program.Result result = Program.run(
                Map.of("PATH", Path.of(Program.path()).getParent() + ":" + System.getenv("PATH"),
                        "CLAIM", claim.toString(), "JANGADA_JAVA_OPTS", LoggedProcess.JAVA_OPTIONS,
                        "ETCDCTL_ENDPOINTS", urls.endpoint(), "ETCDCTL_DIAL_TIMEOUT", "60s",
                        "ETCDCTL_COMMAND_TIMEOUT", "60s"),
                command);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private List<String> files() throws IOException {
        try (var files = Files.list(claim)) {
            return files.map(file -> file.toFile().getName()).toList();
        }
    }
}
