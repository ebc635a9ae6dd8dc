// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.cli.command.MigrateCommand;
import io.jangada.cli.internal.arguments.Etcdctl;
import io.jangada.cli.internal.server.VersionLines;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.output.GoText;
import java.util.Set;
import picocli.CommandLine.IExitCodeExceptionMapper;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports errors of the program: one line on standard error, never a stack trace, and an exit code. */
final class Failures {
    /** The beginning of etcdctl's errors. */
    static final String ETCDCTL_PREFIX = "Error: ";

    private static final int FAILED = 1;
    /** Commands of jangada-proof, which users may look for in this program. */
    private static final Set<String> OF_PROOF = Set.of("simulate", "torture", "conformance",
            "check-history");

    private Failures() {}

    /** Reports that a command failed while it ran; returns the exit code. */
    static int report(Exception failure, CommandSpec command) {
        return StandardError.report(failure, prefix(command));
    }

    /** Reports invalid arguments; returns the exit code. */
    static int report(ParameterException failure) {
        CommandSpec command = failure.getCommandLine().getCommandSpec();
        boolean isGroup = !command.subcommands().isEmpty()
                && !(command.userObject() instanceof MigrateCommand);
        if (isGroup && !(failure instanceof UnmatchedArgumentException)) {
            failure.getCommandLine().usage(System.out); // Like etcdctl, explains a group without a command.
            return 0;
        }
        StandardError.say(prefix(command) + text(failure, command));
        return command.userObject() instanceof IExitCodeExceptionMapper own
                ? own.getExitCode(failure)
                : FAILED;
    }

    private static String text(ParameterException failure, CommandSpec command) {
        String help = " (see: " + command.qualifiedName() + " --help)";
        if (failure instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            String first = unmatched.getUnmatched().getFirst();
            return OF_PROOF.contains(first) && command.name().equals(Tool.JANGADA.program())
                    ? GoText.quoted(first)
                            + " is a command of jangada-proof, which is not on the PATH. To install"
                            + " it, unpack jangada-proof-" + VersionLines.jangadaVersion()
                            + ".tar.gz, which \"mvn -DskipTests package\" builds in verification/proof/target. Then add its"
                            + " bin directory to the PATH"
                    : unknown(first, command) + help;
        }
        // If a flag lacks its value, the parser repeats the next flag, whose value may be a password.
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("bad arguments")
                .replaceFirst("( but found '-[^=']*)=.*", "$1'")
                + help;
    }

    /* Replaces the parser's messages about unknown words by etcdctl's. */
    private static String unknown(String argument, CommandSpec command) {
        if (argument.startsWith("--") && argument.length() > 2) {
            return "unknown flag: " + argument.split("=", 2)[0];
        }
        if (argument.startsWith("-") && argument.length() > 1) {
            return "unknown shorthand flag: " + argument.split("=", 2)[0];
        }
        return command.subcommands().isEmpty()
                ? "unexpected argument " + GoText.quoted(argument)
                : "unknown command " + GoText.quoted(argument) + " for \""
                        + command.qualifiedName() + "\"";
    }

    /** etcdctl's commands start their errors like etcdctl. */
    private static String prefix(CommandSpec command) {
        boolean isEtcds = Etcdctl.has(command) || Tool.etcds(command.root().name()).isPresent();
        return isEtcds ? ETCDCTL_PREFIX : "jangada: ";
    }
}
