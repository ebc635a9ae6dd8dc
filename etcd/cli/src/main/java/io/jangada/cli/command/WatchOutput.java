// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.StatusException;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.cli.answer.WatchAnswer;
import io.jangada.cli.print.Printer;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prints the responses to watchers, and runs the watchers' programs. Used by one thread. */
final class WatchOutput {
    private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

    private final WatchStream stream;
    private final Printer printer;

    /** Prints the responses of {@code stream}. */
    WatchOutput(WatchStream stream, Printer printer) {
        this.stream = stream;
        this.printer = printer;
    }

    /**
     * Waits for the next response of any watcher, and prints it.
     *
     * @throws CommandFailure if a watcher was canceled or its program failed
     * @throws StatusException if the server refuses the stream
     */
    void showNext() throws StatusException, InterruptedException {
        WatchStream.Heard heard = stream.next();
        WatchResponse response = heard.response();
        if (response.getCanceled()) {
            StandardError.say("watch was canceled (" + reason(response) + ")");
            printer.print(new WatchAnswer(response));
            throw CommandFailure.interrupted("watch is canceled by the server");
        }
        if (response.getEventsCount() == 0) {
            printer.say("progress notify: " + response.getHeader().getRevision());
        }
        printer.print(new WatchAnswer(response));
        if (!heard.program().isEmpty()) {
            for (Event event : response.getEventsList()) {
                runProgram(heard.program(), event, response.getHeader().getRevision());
            }
        }
    }

    /** Why the server canceled a watcher. */
    static String reason(WatchResponse canceled) {
        return canceled.getCompactRevision() != 0 ? COMPACTED : canceled.getCancelReason();
    }

    private static void runProgram(List<String> program, Event event, long revision)
            throws InterruptedException {
        Optional<ChildProgram.Failure> failure = ChildProgram.run(program,
                Map.of("ETCD_WATCH_REVISION", Long.toString(revision), "ETCD_WATCH_EVENT_TYPE",
                        GoText.quoted(event.getType().name()), "ETCD_WATCH_KEY",
                        GoText.quoted(event.getKv().getKey()), "ETCD_WATCH_VALUE",
                        GoText.quoted(event.getKv().getValue())));
        if (failure.isPresent()) {
            StandardError.say("command ["
                    + String.join(" ", program.stream().map(GoText::quoted).toList()) + "] error ("
                    + failure.get().text() + ")");
            throw CommandFailure.alreadyTold();
        }
    }
}
