// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditConfigTest {
    @Test
    void auditLogIsOffByDefault() throws Exception {
        assertThat(options().auditLog()).isEmpty();
    }

    @Test
    void auditFileIsRotatedEvenIfTheLogGoesToStandardError() throws Exception {
        AuditConfig audit = options("--audit-log=audit.log", "--audit-log-reads",
                "--enable-log-rotation", "--log-rotation-config-json={\"maxbackups\": 3}")
                .auditLog().orElseThrow();

        assertThat(audit.file()).contains(Path.of("audit.log").toAbsolutePath());
        assertThat(audit.includesReads()).isTrue();
        assertThat(audit.rotation()).contains(new LogRotation(100, 0, 3, false, false));
    }

    @Test
    void environmentAndConfigurationFileSetIt(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("config.yaml"), "audit-log: stdout\n");

        assertThat(List.of(options("--config-file=" + file), ServerOptions.of(
                FlagValues.of(FlagArguments.parse(List.of()), Map.of("ETCD_AUDIT_LOG", "stdout")))))
                .allSatisfy(options -> assertThat(options.auditLog().map(AuditConfig::output))
                        .contains("stdout"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"--audit-log-reads | needs --audit-log",
        "--audit-log=stdout,a.log | must be one output",
        "--audit-log=a.log --log-outputs=stderr,./a.log | a file of its own",
        "--audit-log=stdout --enable-log-rotation | requires a single file"})
    void refusesFlagsThatDoNotFit(String flags, String reason) {
        assertThatThrownBy(() -> options(flags.split(" ", -1))).isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"linked/new.log, real/new.log", "real/a/new.log, linked/a/new.log",
        "dangling.log, real/new.log", "hard.log, real/old.log"})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs links")
    void refusesTheMembersLogByAnotherName(String audit, String log, @TempDir Path folder)
            throws Exception {
        Path real = Files.createDirectory(folder.resolve("real"));
        Files.createSymbolicLink(folder.resolve("linked"), real);
        Files.createSymbolicLink(folder.resolve("dangling.log"), Path.of("linked/new.log"));
        Files.createLink(folder.resolve("hard.log"), Files.createFile(real.resolve("old.log")));

        assertThatThrownBy(() -> options("--audit-log=" + folder.resolve(audit),
                "--log-outputs=" + folder.resolve(log))).hasMessageContaining("a file of its own");
    }

    private static ServerOptions options(String... flags) throws Exception {
        return ServerOptions.of(FlagValues.of(FlagArguments.parse(List.of(flags)), Map.of()));
    }
}
