// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof;

import io.jangada.cli.Main;
import io.jangada.cli.Tool;
import io.jangada.cli.VersionCommand;
import io.jangada.cli.log.Logging;
import java.util.List;
import picocli.CommandLine.Command;

/** The jangada-proof program, whose commands put clusters to the test. Each says what its exit codes mean. */
@Command(name = "jangada-proof", description = "Test Jangada clusters and check the histories that their clients observe.", synopsisSubcommandLabel = "COMMAND")
public final class Proof {
    /** In a checkout, the script that runs all programs is called jangada. */
    private static final String NAME = System.getProperty("jangada.program", "jangada-proof");
    private static final Tool TOOL = new Tool(NAME, Proof.class,
            List.of(SimulateCommand.class, TortureCommand.class, CheckHistoryCommand.class,
                    ConformanceCommand.class, VersionCommand.class));

    /** The parsed command; picocli makes it. */
    public Proof() {}

    /** Runs {@code args} and ends the process with the exit code. */
    public static void main(String[] args) {
        System.exit(run(args));
    }

    /** Runs {@code args} and returns the exit code. */
    static int run(String... args) {
        Logging.configure("error", "console");
        return Main.run(TOOL, args);
    }
}
