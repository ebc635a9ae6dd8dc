// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;
import java.util.List;

/**
 * The timelines of several requests, with an empty line after each.
 *
 * @param traces newest first
 */
public record TracesAnswer(List<TraceAnswer> traces) implements Answer {
    /** Copies the list. */
    public TracesAnswer {
        traces = List.copyOf(traces);
    }

    @Override
    public void simple(Lines lines) {
        for (TraceAnswer trace : traces) {
            trace.simple(lines);
            lines.line("");
        }
    }

    @Override
    public Object json() {
        return traces.stream().map(TraceAnswer::json).toList();
    }
}
