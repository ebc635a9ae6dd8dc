// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import com.google.protobuf.Message;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;
import java.util.List;

/**
 * A response that etcdctl supports only as text and as JSON.
 *
 * @param text its lines
 * @param response of the server
 */
public record Told(List<String> text, Message response) implements Answer {
    /** Copies the list. */
    public Told {
        text = List.copyOf(text);
    }

    /** A response with one line. */
    public Told(String line, Message response) {
        this(List.of(line), response);
    }

    @Override
    public void simple(Lines lines) {
        text.forEach(lines::line);
    }

    @Override
    public Object json() {
        return response;
    }
}
