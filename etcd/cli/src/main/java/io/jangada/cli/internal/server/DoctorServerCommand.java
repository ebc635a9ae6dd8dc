// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import io.jangada.cli.doctor.Findings;
import io.jangada.cli.doctor.StartChecks;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.Printer;
import io.jangada.cli.print.StandardError;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagSyntaxException;
import io.jangada.server.config.FlagValues;
import java.time.InstantSource;
import java.util.List;
import java.util.function.IntSupplier;

/** {@code jangada doctor server}: checks a member before it starts. It reads flags, variables and the file as {@link ServerCommand} does. */
public final class DoctorServerCommand {
    private DoctorServerCommand() {}

    /** Prints the findings, and returns the exit code. */
    public static int execute(List<String> arguments, IntSupplier help) {
        try {
            FlagArguments parsed = FlagArguments.parse(arguments);
            if (parsed.asksForHelp()) {
                return help.getAsInt();
            }
            FlagValues flags = FlagValues.of(parsed, System.getenv());
            LogFlags _ = LogFlags.of(flags);
            Findings findings = StartChecks.run(flags, InstantSource.system());
            new Printer(Format.SIMPLE, false, System.out).print(findings);
            return findings.exitCode();
        } catch (FlagSyntaxException | ConfigException | RuntimeException failed) {
            return StandardError.report(failed, "jangada: ");
        }
    }
}
