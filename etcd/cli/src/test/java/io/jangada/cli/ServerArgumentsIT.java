// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests mistakes in the flags of {@code jangada server}. Exit code 1 means an invalid value, and 2 a malformed flag. */
@Tag("thorough")
@Tag("program")
class ServerArgumentsIT {
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "--cert-file=x                              | 1 | --cert-file",
        "start                                      | 1 | start",
        "--election-timeout=60000                   | 1 | 50000",
        "--election-timeout=100                     | 1 | election-timeout",
        "--log-level=loud                           | 1 | loud",
        "--initial-cluster=other=http://127.0.0.1:1 | 1 | initial-cluster",
        "--no-such-flag                             | 2 | no-such-flag",
        "--listen-peer-urls=nonsense                | 2 | nonsense",
        "--initial-cluster-state=foo                | 2 | initial-cluster-state",
        "--heartbeat-interval=abc                   | 2 | --heartbeat-interval"})
    void wrongFlagIsNamedInOneLineAndNothingIsWritten(String flag, int exitCode, String named,
            @TempDir Path folder) {
        Program.Result result = Program.here("server", "--data-dir",
                folder.resolve("data").toString(), flag);

        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        assertThat(result.output().strip()).hasLineCount(1).contains(named).doesNotContain("\tat ");
        assertThat(folder).isEmptyDirectory();
    }

    /**
     * Services run without a locale, but their files may have any names. The tests may run without a locale, too, so a shell creates the
     * name.
     */
    @Test
    void fileNamesNeedNoLocale(@TempDir Path folder) {
        Program.Result result = Program.run(Map.of("LC_ALL", "POSIX", "LANG", "POSIX"),
                List.of("bash", "-c", "exec \"$0\" server --config-file"
                        + " \"$1/$(printf 'configura\\303\\247\\303\\243o.yml')\"",
                        Program.path(), folder.toString()));

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains("configuração.yml");
    }
}
