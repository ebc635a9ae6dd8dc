// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Reads a transaction: comparisons, the commands for success, and the commands for failure, one a line. An empty line ends each of the
 * three parts.
 */
final class TxnReader {
    private final InputLines input;
    private final Consumer<String> prompt;

    /** Reads from {@code input}. Before each part, {@code prompt} gets the part's title. */
    TxnReader(InputLines input, Consumer<String> prompt) {
        this.input = input;
        this.prompt = prompt;
    }

    /**
     * Reads the whole transaction.
     *
     * @throws CommandFailure if a line is invalid or the input ends too early
     */
    TxnRequest read() throws IOException {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        prompt.accept("compares:");
        section(line -> request.addCompare(Comparisons.parse(line)));
        prompt.accept("success requests (get, put, del):");
        section(line -> request.addSuccess(operation(line)));
        prompt.accept("failure requests (get, put, del):");
        section(line -> request.addFailure(operation(line)));
        return request.build();
    }

    private void section(Consumer<String> reader) throws IOException {
        for (String line = input.next(); line != null; line = input.next()) {
            if (line.isBlank()) {
                return;
            }
            reader.accept(line.strip());
        }
        throw CommandFailure.invalidInput("EOF");
    }

    private static RequestOp operation(String line) {
        List<String> words = Words.of(line);
        if (words.size() < 2) {
            throw CommandFailure.invalidInput("invalid txn compare request: " + line);
        }
        TxnOperation operation = switch (words.getFirst()) {
            case "get" -> new GetArguments();
            case "put" -> new PutArguments();
            case "del" -> new DelArguments();
            default -> throw invalid(line);
        };
        try {
            new CommandLine(operation).setExpandAtFiles(false).setOverwrittenOptionsAllowed(true)
                    .parseArgs(words.subList(1, words.size()).toArray(new String[0]));
        } catch (ParameterException _) {
            throw invalid(line);
        }
        return operation.operation();
    }

    private static CommandFailure invalid(String line) {
        return CommandFailure.invalidInput("invalid txn request: " + line);
    }
}
