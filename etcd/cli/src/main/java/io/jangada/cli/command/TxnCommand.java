// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.answer.TxnAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a transaction that it reads from standard input. */
@Command(name = "txn", description = "Run a transaction from standard input: comparisons, success commands and failure commands, each part followed by an empty line.", mixinStandardHelpOptions = true)
public final class TxnCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(names = {"-i",
        "--interactive"}, description = "Prompt for the comparisons, the success commands and the failure commands.")
    private boolean interactive;

    @Parameters(arity = "0..*", hidden = true)
    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!arguments.isEmpty()) {
            throw CommandFailure.badArguments("txn command does not accept argument");
        }
        return client.run((etcd, printer) -> {
            var reader = new TxnReader(new InputLines(System.in),
                    interactive ? printer::say : _ -> {});
            printer.print(new TxnAnswer(etcd.kv().txn(reader.read())));
        });
    }
}
