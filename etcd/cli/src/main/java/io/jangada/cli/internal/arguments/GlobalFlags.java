// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.arguments;

import io.jangada.cli.client.ClientOptions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Moves flags before a command's name after it, as etcdctl accepts them there. A flag that is not global takes the next word as its value,
 * unless it has one of its own.
 */
public final class GlobalFlags {
    private static final CommandSpec FLAGS = CommandSpec.forAnnotatedObject(new ClientOptions());
    /** These commands leave a shared abbreviation to an older command, because scripts may use it. */
    private static final List<String> NEWER = List.of("backup", "du", "undo");

    private GlobalFlags() {}

    /**
     * The arguments, with all flags before or between the words of a command moved after these. Global flags that the command does not have
     * are left out.
     */
    public static String[] afterCommand(String[] args, CommandLine program) {
        var words = new ArrayList<String>();
        var flags = new ArrayList<List<String>>();
        CommandLine command = program;
        int next = 0;
        while (next < args.length) {
            CommandLine named = subcommand(command, args[next]);
            if (named != null) {
                command = named;
                words.add(named.getCommandName());
                next++;
            } else if (isFlag(args[next])) {
                OptionSpec flag = flag(name(args[next]), command);
                boolean isAlone = args[next].length() > name(args[next]).length()
                        || (flag != null && flag.arity().min() == 0);
                int end = Math.min(args.length, next + (isAlone ? 1 : 2));
                flags.add(List.of(args).subList(next, end));
                next = end;
            } else {
                break;
            }
        }
        List<String> rest = List.of(args).subList(next, args.length);
        for (List<String> flag : flags) {
            if (isOf(flag.getFirst(), command, rest)) {
                words.addAll(flag);
            }
        }
        words.addAll(rest);
        return words.toArray(new String[0]);
    }

    /**
     * The command of {@code group} with the name {@code word}, or the only one whose name begins with {@code word}; null if there is none.
     * A hidden command needs its full name.
     */
    public static @Nullable CommandLine subcommand(CommandLine group, String word) {
        CommandLine named = group.getSubcommands().get(word);
        if (named != null || word.isEmpty()) {
            return named;
        }
        List<CommandLine> begun = group.getSubcommands().values().stream().distinct()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .filter(command -> command.getCommandName().startsWith(word)).toList();
        if (begun.size() > 1) {
            begun = begun.stream().filter(command -> !NEWER.contains(command.getCommandName()))
                    .toList();
        }
        return begun.size() == 1 ? begun.getFirst() : null;
    }

    /* Flags for help or the version end the search. */
    private static boolean isFlag(String argument) {
        return argument.startsWith("-") && argument.length() > 1
                && !List.of("--", "-h", "--help", "--version").contains(argument);
    }

    /* In etcdctl, all commands accept the global flags, even if they ignore them. Jangada's own commands refuse unknown flags, and so does
     * the program if there is no command. */
    private static boolean isOf(String flag, CommandLine command, List<String> rest) {
        if (command.getCommandSpec().findOption(name(flag)) != null
                || FLAGS.findOption(name(flag)) == null) {
            return true;
        }
        boolean isIncomplete = !command.getSubcommands().isEmpty() && !rest.isEmpty();
        boolean isEtcdctls = Etcdctl.has(command.getCommandSpec())
                || command.getCommandName().equals("version");
        return !isIncomplete && !isEtcdctls;
    }

    /**
     * The flag {@code name}, if it may stand before the commands of {@code group}: either all of them have it, or it is one of etcdctl's
     * global flags.
     */
    private static @Nullable OptionSpec flag(String name, CommandLine group) {
        OptionSpec flag = null;
        for (CommandLine command : group.getSubcommands().values()) {
            flag = command.getCommandSpec().findOption(name);
            if (flag == null || flag.usageHelp() || flag.versionHelp()) {
                return FLAGS.findOption(name);
            }
        }
        return flag;
    }

    /** The argument without its value: {@code --name=value} or {@code -nvalue}. */
    private static String name(String argument) {
        if (argument.startsWith("--")) {
            return argument.split("=", 2)[0];
        }
        return argument.startsWith("-") && argument.length() > 2
                ? argument.substring(0, 2)
                : argument;
    }
}
