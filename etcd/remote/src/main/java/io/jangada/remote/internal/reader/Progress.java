// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.reader;

import io.grpc.Deadline;
import io.jangada.remote.internal.output.TerminalText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The lines for the operator. They suit a log as well as a terminal. */
public final class Progress {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Consumer<String> out;
    private Deadline next = Calls.deadline(Duration.ZERO);
    private String last = "";
    private List<Object> lastGist = List.of();

    public Progress(Consumer<String> out) {
        this.out = out;
    }

    public void say(String line) {
        last = line;
        next = Calls.deadline(Duration.ZERO);
        out.accept(TerminalText.line(line));
    }

    /** Says {@code lines}, unless the last call had the same {@code gist}. */
    public void ifNews(List<Object> gist, List<String> lines) {
        if (!gist.equals(lastGist)) {
            lastGist = gist;
            lines.forEach(this::say);
        }
    }

    /** Says {@code line} if it is news, and the last such line is some seconds old. */
    public void sometimes(Supplier<String> line) {
        if (next.isExpired()) {
            Optional.of(line.get()).filter(text -> !text.equals(last)).ifPresent(this::say);
            next = Calls.deadline(INTERVAL);
        }
    }
}
