// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.cli.internal.arguments.EnvironmentDefaults;
import io.jangada.cli.internal.arguments.Etcdctl;
import io.jangada.cli.internal.arguments.GlobalFlags;
import io.jangada.cli.internal.arguments.GoFlags;
import io.jangada.cli.internal.arguments.PlainCall;
import io.jangada.cli.internal.arguments.RawArguments;
import io.jangada.cli.internal.server.DoctorServerCommand;
import io.jangada.cli.internal.server.ServerCommand;
import io.jangada.cli.internal.train.TrainCommand;
import io.jangada.cli.log.Logging;
import io.jangada.cli.print.StandardError;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The jangada program. Exit code 0: success; 1: refused or failed; 2: unknown flags of a server. For 1 and 2, a line on standard error has
 * the reason. etcdctl's commands have etcdctl's exit codes.
 */
@Command(name = "jangada", description = "A replicated key-value store that speaks the etcd v3 API.", synopsisSubcommandLabel = "COMMAND", footer = {
    "",
    "You can also set flags with environment variables. For example, JANGADA_DATA_DIR or ETCD_DATA_DIR sets",
    "--data-dir. For a global client flag such as --endpoints, use JANGADA_ENDPOINTS or ETCDCTL_ENDPOINTS."})
public final class Main {
    /** The parsed command; picocli creates it. */
    public Main() {}

    /** Runs {@code args}, and ends the process with the exit code. */
    public static void main(String[] args) {
        ProcessName.adopt();
        System.exit(run(RawArguments.of(args)));
    }

    /** Runs {@code args}, and returns the exit code. */
    static int run(String[] args) {
        Logging.configure("error", "console"); // The server configures it again from its flags.
        if (args.length > 0 && args[0].equals("server")) {
            return ServerCommand.execute(List.of(args).subList(1, args.length));
        }
        if (args.length > 1 && args[0].equals("doctor") && args[1].equals("server")) {
            return DoctorServerCommand.execute(List.of(args).subList(2, args.length),
                    () -> run(new String[]{"doctor", "--help"}));
        }
        if (args.length > 0 && args[0].equals("train")) {
            // Tool loads all commands. The training would record them, and each member would load them at each start.
            return configured(new CommandLine(Main.class).addSubcommand(TrainCommand.class))
                    .execute(GoFlags.doubleDashed(args));
        }
        boolean isEtcdctl = args.length > 0 && args[0].equals("etcdctl");
        Optional<Callable<Integer>> plain = PlainCall.of(
                List.of(args).subList(isEtcdctl ? 1 : 0, args.length),
                System.getenv());
        if (plain.isPresent()) {
            return run(plain.get());
        }
        Optional<Tool> etcds = args.length > 0 ? Tool.etcds(args[0]) : Optional.empty();
        return etcds.isPresent()
                ? run(etcds.get(), Arrays.copyOfRange(args, 1, args.length))
                : run(Tool.JANGADA, args);
    }

    private static int run(Callable<Integer> etcdctls) {
        try {
            return etcdctls.call();
        } catch (Exception failure) {
            return StandardError.report(failure, Failures.ETCDCTL_PREFIX);
        }
    }

    /** Runs {@code args} as those of {@code tool}, and returns the exit code. Called after logs are set up. */
    public static int run(Tool tool, String[] args) {
        CommandLine line = commandLine(tool, tool.commands(args));
        if (args.length == 0) {
            line.usage(System.out);
            return 0;
        }
        String[] flags = GlobalFlags.afterCommand(args, line);
        CommandLine command = line.getSubcommands().get(flags[0]);
        if (command == null || !Etcdctl.has(command.getCommandSpec())) {
            flags = GoFlags.doubleDashed(flags);
        }
        if (List.of("help", "--help", "-h").contains(flags[0])) {
            return help(commandLine(tool, tool.commands()),
                    List.of(flags).subList(1, flags.length));
        }
        if (flags[0].equals("--version")) { // As in etcd's program.
            return line.execute("version");
        }
        return line.execute(flags);
    }

    /* Shows the same text as "COMMAND --help". */
    private static int help(CommandLine program, List<String> words) {
        CommandLine command = program;
        for (String word : words) {
            CommandLine named = GlobalFlags.subcommand(command, word);
            if (named == null) {
                return command.execute(word); // Reports an unknown command.
            }
            command = named;
        }
        if (command.getCommand() instanceof ServerCommand) {
            return run(new String[]{"server", "--help"}); // Its flags are etcd's, in etcd's order.
        }
        command.usage(System.out);
        return 0;
    }

    /** A command line with all commands. */
    public static CommandLine commandLine() {
        return commandLine(Tool.JANGADA, Tool.JANGADA.commands());
    }

    /** A command line with some of the commands of {@code tool}. */
    static CommandLine commandLine(Tool tool, List<Class<?>> commands) {
        var line = new CommandLine(tool.root()).setCommandName(tool.program());
        commands.forEach(line::addSubcommand);
        line.getSubcommands().values().forEach(Main::addHintToGlobalFlags);
        return configured(line);
    }

    private static CommandLine configured(CommandLine line) {
        line.setDefaultValueProvider(new EnvironmentDefaults(System.getenv()));
        line.setExecutionExceptionHandler(
                (failure, failed, _) -> Failures.report(failure, failed.getCommandSpec()));
        line.setParameterExceptionHandler((failure, _) -> Failures.report(failure));
        line.setOverwrittenOptionsAllowed(true);
        line.setUsageHelpWidth(110);
        line.setExpandAtFiles(false); // A value may begin with an at sign.
        return line;
    }

    private static void addHintToGlobalFlags(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.options().stream().anyMatch(Etcdctl::isGlobal)) {
            spec.usageMessage().footer("",
                    "To list the global flags, run: " + spec.root().name()
                            + " options");
        }
        command.getSubcommands().values().forEach(Main::addHintToGlobalFlags);
    }
}
