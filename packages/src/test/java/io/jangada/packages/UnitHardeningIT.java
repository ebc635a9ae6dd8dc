// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the sandbox settings of the systemd units. The guest in verification/platforms runs the units. */
@Tag("thorough")
@Tag("packages")
class UnitHardeningIT {
    private static final Path MEMBER = Path.of("src/main/debian/jangada.service");
    private static final Path BACKUP = MEMBER.resolveSibling("jangada-backup.service");
    private static final Path ANALYZE = Path.of("/usr/bin/systemd-analyze");

    @Test
    void systemdRatesTheExposureAtMostTwoOfTen() throws Exception {
        assumeTrue(Files.isExecutable(ANALYZE), "needs systemd-analyze (Debian: systemd)");
        for (Path unit : List.of(MEMBER, BACKUP)) {
            assertThat(Programs.run(ANALYZE.toString(), "security", "--offline=true",
                    "--threshold=20", unit.toAbsolutePath().toString()))
                    .contains("Overall exposure level for " + unit.getFileName());
        }
    }

    /* The comment in jangada.service gives the reasons. */
    @Test
    void theSandboxKeepsCustomPathsAndTheJvmWorking() throws IOException {
        for (Path unit : List.of(MEMBER, BACKUP)) {
            assertThat(settingNames(unit)).contains("User").doesNotContain("DynamicUser",
                    "ProtectHome", "PrivateTmp", "RemoveIPC", "PrivateUsers",
                    "MemoryDenyWriteExecute", "ProcSubset");
        }
        assertThat(settingNames(MEMBER)).doesNotContain("ProtectSystem", "UMask");
        assertThat(Files.readAllLines(BACKUP)).doesNotContain("ProtectSystem=strict");
    }

    private static List<String> settingNames(Path unit) throws IOException {
        return Files.readAllLines(unit).stream().map(line -> line.split("=", 2)[0]).toList();
    }
}
