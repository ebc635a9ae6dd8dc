// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.print.Printer;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The interactive watch. One thread reads commands from standard input; another prints the responses. */
final class WatchDialog {
    private final WatchStream stream;
    private final WatchOutput output;
    private final List<String> otherwise;
    private long watchers;
    /** Written by the thread that reads the input, read by the one that prints. */
    private volatile boolean isOver;

    /** A dialog on {@code stream}. A command without a key watches the keys {@code otherwise}. */
    WatchDialog(WatchStream stream, Printer printer, List<String> otherwise) {
        this.stream = stream;
        this.output = new WatchOutput(stream, printer);
        this.otherwise = List.copyOf(otherwise);
    }

    /**
     * Reads standard input to its end.
     *
     * @throws CommandFailure at the end of the input, or if a command has invalid arguments
     */
    void run() throws IOException, StatusException, InterruptedException {
        Thread.ofPlatform().daemon().name("watch").start(this::show);
        var input = new InputLines(System.in);
        try {
            for (String line = input.next(); line != null; line = input.next()) {
                execute(line);
            }
        } finally {
            isOver = true;
        }
        throw CommandFailure.invalidInput("error reading watch request line: EOF");
    }

    private void execute(String line) throws StatusException, InterruptedException {
        List<String> words = Words.of(line);
        String first = words.isEmpty() ? "" : words.getFirst();
        if (words.isEmpty()) {
            StandardError.say("Invalid command: " + line + " (watch and progress supported)");
        } else if (first.equals("progress")) {
            stream.askForProgress();
        } else if (!first.equals("watch")) {
            StandardError.say("Invalid command " + line + " (only support watch)");
        } else if (words.size() < 2 && otherwise.isEmpty()) {
            StandardError.say(
                    "Invalid command " + line + " (command type or key is not provided)");
        } else {
            watch(words.subList(1, words.size()));
        }
    }

    private void watch(List<String> words) throws StatusException, InterruptedException {
        var arguments = new WatchArguments();
        try {
            new CommandLine(arguments).setExpandAtFiles(false).setOverwrittenOptionsAllowed(true)
                    .parseArgs(words.toArray(new String[0]));
        } catch (ParameterException refused) {
            throw CommandFailure.badArguments(String.valueOf(refused.getMessage()));
        }
        int programWords = WatchArguments.programWords(words);
        watchers++;
        stream.create(arguments.request(programWords, watchers, otherwise),
                arguments.program(programWords));
    }

    /** Prints responses until the server refuses the stream. */
    void show() {
        boolean more = true;
        while (more) {
            try {
                output.showNext();
            } catch (CommandFailure _) {
                // The failure is already printed. The other watchers continue, unless standard output is closed.
                more = !System.out.checkError();
            } catch (StatusException refused) {
                report(refused.getStatus());
                return;
            } catch (StatusRuntimeException refused) {
                report(refused.getStatus());
                return;
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    private void report(Status refusal) {
        if (!isOver) { // Else this program has closed the connection itself.
            StandardError.say("Error: " + Refusals.text(refusal));
        }
    }
}
