// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import io.jangada.toolclient.output.TerminalText;

/**
 * Formats a log event as a line for people, like etcd: time, level, caller and message, separated by tabs, then the event's fields as JSON.
 * Thread-safe: no state.
 */
public final class ConsoleLayout extends LayoutBase<ILoggingEvent> {

    /** A layout; Logback starts it. */
    public ConsoleLayout() {}

    @Override
    public String doLayout(ILoggingEvent event) {
        LogLine line = LogLine.of(event);
        StringBuilder text = new StringBuilder(160).append(line.time()).append('\t')
                .append(line.level()).append('\t').append(line.caller()).append('\t')
                .append(TerminalText.line(line.message()));
        if (!line.fields().isEmpty()) {
            JsonText.fields(text.append("\t{"), line.fields(), " ");
            text.append('}');
        }
        return text.append('\n').toString();
    }
}
