// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Deadline;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.output.TerminalText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The lines for the operator. They suit a log as well as a terminal. Thread-safe: one lock. */
public final class Progress {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Consumer<String> out;
    private Deadline next = Calls.deadline(Duration.ZERO);
    private String last = "";
    private List<Object> lastGist = List.of();

    public Progress(Consumer<String> out) {
        this.out = out;
    }

    public synchronized void say(String line) {
        last = line;
        next = Calls.deadline(Duration.ZERO);
        out.accept(TerminalText.line(line));
    }

    /** Says {@code lines}, unless the last call had the same {@code gist}. */
    public synchronized void ifNews(List<Object> gist, List<String> lines) {
        if (!gist.equals(lastGist)) {
            lastGist = gist;
            lines.forEach(this::say);
        }
    }

    /** Says {@code line} if it is news, and the last such line is some seconds old. */
    public synchronized void sometimes(Supplier<String> line) {
        if (next.isExpired()) {
            Optional.of(line.get()).filter(text -> !text.equals(last)).ifPresent(this::say);
            next = Calls.deadline(INTERVAL);
        }
    }

    /** Adds up the bytes of an activity for one thread, and reports them every few seconds. A short activity prints nothing. */
    public LongConsumer meter(String activity) {
        return new LongConsumer() {
            private Deadline due = Calls.deadline(INTERVAL);
            private long sum;

            @Override
            public void accept(long bytes) {
                sum += bytes;
                if (due.isExpired()) {
                    due = Calls.deadline(INTERVAL);
                    say(activity + ": " + GoText.size(sum));
                }
            }
        };
    }
}
