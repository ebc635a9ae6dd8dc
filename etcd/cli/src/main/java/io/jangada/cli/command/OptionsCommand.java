// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.client.ClientOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Describes the flags that all client commands share. The commands' own help texts leave them out. */
@Command(name = "options", description = "List the global client flags.", mixinStandardHelpOptions = true)
public final class OptionsCommand implements Callable<Integer> {
    private static final int WIDTH = 110;

    @Override
    public Integer call() {
        CommandSpec shown = CommandSpec.create();
        shown.usageMessage().width(WIDTH);
        for (OptionSpec option : CommandSpec.forAnnotatedObject(new ClientOptions()).options()) {
            shown.addOption(OptionSpec.builder(option).hidden(false).build());
        }
        System.out.println("The following options can be passed to any command:\n");
        System.out.print(new CommandLine(shown).getHelp().optionList());
        return 0;
    }
}
