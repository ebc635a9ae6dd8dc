// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the shell blocks of docs/server/backups.md in their order, and the first four of undo.md, on free ports. */
@Tag("thorough")
@Tag("backups")
class BackupsPageIT {
    @Test
    void newUserGetsFromNothingToATestedRestore(@TempDir Path folder) throws Exception {
        List<Integer> ports = FreePorts.reserve(2);
        String page = Files.readString(Path.of("../../docs/server/backups.md"))
                .replace(":12379", ":" + ports.getFirst()).replace(":12380", ":" + ports.getLast());
        Iterator<String> blocks = blocks(page);
        Iterator<String> undo = blocks(Files.readString(Path.of("../../docs/server/undo.md")));
        Path audit = folder.resolve("logs/m1/audit.log");
        try (ServerHere cluster = new ServerHere(folder.resolve("cluster"), "--audit-log=" + audit);
                LoggedProcess backup = terminal(folder, "backup", cluster);
                LoggedProcess trial = terminal(folder, "trial", cluster);
                LoggedProcess shell = terminal(folder, "shell", cluster)) {
            type(backup, blocks.next()).says("saved a snapshot");
            String before = type(shell, blocks.next() + "declare -p before").exits(0).lines()
                    .toList().getLast() + "\n";
            assertThat(type(shell, blocks.next()).exits(0)).contains("revisions 1 to 3",
                    "is intact");
            type(trial, before + blocks.next()).says("reached revision 2").awaitReady();
            assertThat(type(shell, blocks.next()).exits(0)).contains("hello");

            assertThat(type(shell, before + undo.next() + undo.next()).exits(0))
                    .contains("revision 3 deleted 1 key", "put back 1 key");
            assertThat(cluster.output("get", "/trial/greeting")).contains("hello");

            String lease = cluster.output("lease", "grant", "600").split(" ", -1)[1];
            cluster.output("put", "/trial/greeting", "again", "--lease=" + lease);
            cluster.output("put", "/trial/greeting", "kept", "--ignore-lease");
            cluster.output("put", "/trial/other", "unrelated");
            cluster.output("lease", "revoke", lease);
            Polling.until(audit::toString, Polling.PATIENCE,
                    () -> assertDoesNotThrow(() -> Files.readString(audit))
                            .contains("LeaseRevoke"));
            assertThat(type(shell, undo.next()).exits(0))
                    .containsSubsequence("KV/Put", "KV/DeleteRange", "\"revision\":3", "KV/Txn",
                            lease, "\"ignore_lease\":true")
                    .doesNotContain("/trial/other");
            assertThat(type(shell, "lease=" + lease + "\n" + undo.next()).exits(0))
                    .contains("Lease/LeaseRevoke").doesNotContain("LeaseGrant");

            type(shell, blocks.next()).exits(0);
            assertThat(Program.here("snapshot", "verify", folder.resolve("latest.db").toString())
                    .exitCode()).isZero();
            assertThat(blocks).isExhausted();
        }
    }

    /** The log of m1 ends within a line, and m2 has compressed its log. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /города/п1 | /города/п | /города/\\xd0\\xc0
            /u/john    | /u/       | /u/\\xff
            /u/\\xff   | /u/b      | /u0
            /u/z       | /u/a      | \\u0000
            /u\\u0000z | /u\\u0000 | /u\\u0000\\xff
            """)
    void searchFindsARangeWhateverItsBytes(String key, String from, String to,
            @TempDir Path folder) throws Exception {
        String line = "{\"ops\":[{\"op\":\"delete\",\"key\":\"%s\",\"range_end\":\"%s\"}]}\n"
                .formatted(json(from), json(to));
        Files.writeString(Files.createDirectories(folder.resolve("logs/m1")).resolve("audit.log"),
                "{\"ops\":[");
        try (var rotated = new GZIPOutputStream(Files.newOutputStream(Files
                .createDirectories(folder.resolve("logs/m2")).resolve("audit-1.log.gz")))) {
            rotated.write(line.getBytes(StandardCharsets.UTF_8));
        }
        Iterator<String> undo = blocks(Files.readString(Path.of("../../docs/server/undo.md")));
        undo.next();
        undo.next();
        // A file keeps the key's bytes, whatever the locale.
        Files.writeString(folder.resolve("search"),
                undo.next().replace("/trial/greeting", json(key)));

        try (var shell = new LoggedProcess(folder.resolve("shell.log")).directory(folder)) {
            assertThat(type(shell, ". ./search").exits(0)).contains("\"op\":\"delete\"");
        }
    }

    private static String json(String text) {
        return text.replace("\\x", "\\\\x");
    }

    private static Iterator<String> blocks(String page) {
        return Pattern.compile("(?s)```sh\n(.*?)```").matcher(page).results()
                .map(block -> block.group(1)).iterator();
    }

    private static LoggedProcess terminal(Path folder, String name, ServerHere cluster) {
        LoggedProcess terminal = new LoggedProcess(folder.resolve(name + ".log")).directory(folder);
        terminal.environment()
                .putAll(Map.of("PATH",
                        Path.of(Program.path()).getParent() + ":" + System.getenv("PATH"),
                        "ETCDCTL_ENDPOINTS", cluster.endpoint(), "ETCDCTL_COMMAND_TIMEOUT", "60s"));
        return terminal;
    }

    private static LoggedProcess type(LoggedProcess terminal, String commands) throws IOException {
        return terminal.start(List.of("bash", "-ec"), List.of(commands));
    }
}
