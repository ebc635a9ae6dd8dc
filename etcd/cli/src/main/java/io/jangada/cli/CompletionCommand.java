// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.cli.internal.arguments.Completion;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a script that makes a shell complete the program's commands and flags. */
@Command(name = "completion", description = "Print a shell completion script.", mixinStandardHelpOptions = true)
final class CompletionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "bash|zsh|fish|powershell", arity = "0..*", description = "The shell.")
    private List<String> arguments = List.of();

    @Override
    public Integer call() {
        if (arguments.size() != 1) {
            throw CommandFailure.error("accepts 1 arg(s), received " + arguments.size());
        }
        String shell = arguments.getFirst();
        Tool tool = Tool.etcds(spec.root().name()).orElse(Tool.JANGADA);
        Completion completion = Completion.of(tool.program(),
                Main.commandLine(tool, tool.commands()).getCommandSpec());
        System.out.print(switch (shell) {
            case "bash" -> completion.bash();
            case "zsh" -> completion.zsh();
            case "fish" -> completion.fish();
            case "powershell" -> completion.powershell();
            default -> throw CommandFailure.error("invalid argument " + GoText.quoted(shell)
                    + " for " + GoText.quoted(spec.qualifiedName()));
        });
        return 0;
    }
}
