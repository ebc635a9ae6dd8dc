// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks the clock of this machine. Consensus does not depend on the time of day, but certificates, tokens and logs do. Blocks. */
final class ClockChecks {
    /** No version of this program is older. */
    private static final Instant EARLIEST = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration STEP_BACK_MAX = Duration.ofMinutes(1);
    private static final Path SOURCE = Path
            .of("/sys/devices/system/clocksource/clocksource0/current_clocksource");
    /** Linux falls back to these if it distrusts the processor's counter. They are slow to read, or coarse. */
    private static final Set<String> POOR_SOURCES = Set.of("hpet", "acpi_pm", "jiffies",
            "refined-jiffies");

    private ClockChecks() {}

    /** The kernel's source of time; empty if the system does not tell. */
    static String source() {
        try {
            return Files.readString(SOURCE).strip();
        } catch (IOException _) {
            return "";
        }
    }

    static List<Finding> run(Path walDir, Instant now, String source) {
        List<Finding> found = new ArrayList<>();
        String fact = "the system time is " + now.truncatedTo(ChronoUnit.SECONDS);
        String advice = "Set the clock, and keep it synchronized with NTP.";
        Instant written = written(walDir);
        if (now.isBefore(EARLIEST)) {
            found.add(Finding.problem("clock", fact + ", which is before this program was released",
                    advice));
        } else if (written.isAfter(now.plus(STEP_BACK_MAX))) {
            found.add(Finding.warning("clock",
                    fact + ", but the WAL directory was modified later, at "
                            + written.truncatedTo(ChronoUnit.SECONDS),
                    advice));
        }
        if (POOR_SOURCES.contains(source)) {
            found.add(Finding.warning("clock",
                    "the kernel's clock source is " + source + ", which is slow or imprecise",
                    "The member reads the clock for every request. Select tsc or the hypervisor's clock in "
                            + SOURCE));
        }
        return Findings.or(found, Finding.ok("clock", fact));
    }

    private static Instant written(Path walDir) {
        try {
            return Files.getLastModifiedTime(walDir).toInstant();
        } catch (IOException _) {
            return Instant.MIN;
        }
    }
}
