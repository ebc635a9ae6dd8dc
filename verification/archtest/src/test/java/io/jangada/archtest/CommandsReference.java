// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import io.jangada.cli.Main;
import io.jangada.cli.client.ClientOptions;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The commands of the program, from their help texts. */
final class CommandsReference {
    /** A flag with a longer description has it only once on the page. */
    private static final int REPEATED_CHARS_MAX = 90;

    /** For each item with a long description, the command that has listed it. */
    private final Map<String, String> firstUses = new HashMap<>();

    private CommandsReference() {}

    static String text() {
        CommandLine program = Main.commandLine().setDefaultValueProvider(_ -> null); // The page must not show this machine's variables.
        return Markdown.section("Flags of all client commands",
                list(CommandSpec.forAnnotatedObject(new ClientOptions()).args()))
                + new CommandsReference().below(program.getCommandSpec());
    }

    private String below(CommandSpec parent) {
        List<CommandSpec> commands = subcommands(parent);
        List<ArgSpec> shared = sharedFlags(commands);
        StringBuilder text = new StringBuilder();
        if (!shared.isEmpty()) {
            text.append("Flags for all subcommands:\n\n").append(listOnce(name(parent), shared));
        }
        commands.forEach(command -> text.append(describe(command, shared)).append(below(command)));
        return text.toString();
    }

    /* The page lists these once for the whole group. With only two commands, repeating them reads better. */
    private static List<ArgSpec> sharedFlags(List<CommandSpec> commands) {
        if (commands.size() <= 2) {
            return List.of();
        }
        return arguments(commands.getFirst()).stream().filter(ArgSpec::isOption)
                .filter(flag -> commands.stream().allMatch(one -> has(arguments(one), flag)))
                .toList();
    }

    private static List<CommandSpec> subcommands(CommandSpec parent) {
        return parent.subcommands().values().stream().distinct().map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden()
                        && !command.name().equals("server"))
                .sorted(Comparator.comparing(CommandSpec::name)).toList();
    }

    private String describe(CommandSpec command, List<ArgSpec> shared) {
        String name = name(command);
        String aliases = Stream.of(command.aliases()).map(alias -> " Alias: `" + alias + "`.")
                .collect(Collectors.joining());
        return (name.contains(" ") ? "### " : "## ") + name + "\n\n"
                + description(command) + aliases
                + "\n\n"
                + (wrapsTopLevelCommand(command)
                        ? "Takes the same arguments as [%1$s](#%1$s).\n\n".formatted(command.name())
                        : listOnce(name,
                                arguments(command).stream().filter(one -> !has(shared, one))
                                        .toList()));
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().replaceFirst("\\S+ ", "");
    }

    /* Lists the arguments, but links to the long descriptions that an earlier command has. */
    private String listOnce(String command, List<ArgSpec> arguments) {
        Map<String, List<ArgSpec>> byCommand = arguments.stream().collect(Collectors
                .groupingBy(one -> firstUse(command, one), LinkedHashMap::new,
                        Collectors.toList()));
        StringBuilder text = new StringBuilder(list(byCommand.getOrDefault(command, List.of())));
        byCommand.remove(command);
        byCommand.forEach((other, flags) -> {
            List<String> usages = flags.stream().map(CommandsReference::usage).toList();
            text.append("Also accepts %s; see [%s](#%s).\n\n".formatted(String.join(", ", usages),
                    other, other.replace(' ', '-')));
        });
        return text.toString();
    }

    private String firstUse(String command, ArgSpec argument) {
        return argument.isOption() && item(argument).length() > REPEATED_CHARS_MAX
                ? firstUses.computeIfAbsent(item(argument), _ -> command)
                : command;
    }

    /* For example, "trace get" has exactly the arguments of "get". */
    private static boolean wrapsTopLevelCommand(CommandSpec command) {
        return subcommands(command.root()).stream()
                .anyMatch(other -> !other.equals(command) && other.name().equals(command.name())
                        && list(arguments(other)).equals(list(arguments(command))));
    }

    /* A description with indented lines is laid out for a terminal. */
    private static String description(CommandSpec command) {
        String text = String.join("\n", command.usageMessage().description());
        return text.contains("\n ") ? "```\n" + text + "\n```" : Markdown.plain(text);
    }

    private static List<ArgSpec> arguments(CommandSpec command) {
        return Stream
                .<ArgSpec>concat(command.positionalParameters().stream(),
                        command.options().stream()
                                .filter(flag -> !flag.usageHelp() && !flag.versionHelp()))
                .filter(one -> !one.hidden()).toList();
    }

    private static boolean has(List<ArgSpec> arguments, ArgSpec wanted) {
        return arguments.stream().map(CommandsReference::item).anyMatch(item(wanted)::equals);
    }

    private static String list(List<ArgSpec> arguments) {
        return arguments.isEmpty()
                ? ""
                : arguments.stream().map(CommandsReference::item)
                        .collect(Collectors.joining("\n", "", "\n\n"));
    }

    private static String item(ArgSpec argument) {
        String meaning = String.join(" ", argument.description()).replace(
                "default: " + System.getProperty("java.io.tmpdir"),
                "default: the temporary directory");
        return "- " + usage(argument) + ": " + Markdown.plain(meaning);
    }

    private static String usage(ArgSpec argument) {
        return Markdown.code(argument instanceof OptionSpec flag
                ? String.join(", ", flag.names())
                        + (flag.arity().max() == 0 ? "" : "=" + flag.paramLabel())
                : argument.paramLabel());
    }
}
