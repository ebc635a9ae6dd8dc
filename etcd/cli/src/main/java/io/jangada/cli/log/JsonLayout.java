// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats a log event as a line of JSON with etcd's fields: level, ts, caller, msg, then the event's own fields. Thread-safe: no state. */
public final class JsonLayout extends LayoutBase<ILoggingEvent> {

    /** A layout; Logback starts it. */
    public JsonLayout() {}

    @Override
    public String doLayout(ILoggingEvent event) {
        LogLine line = LogLine.of(event);
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("level", line.level());
        all.put("ts", line.time());
        all.put("caller", line.caller());
        all.put("msg", line.message());
        line.fields().forEach(all::putIfAbsent);
        StringBuilder text = new StringBuilder(256).append('{');
        JsonText.fields(text, all, "");
        return text.append("}\n").toString();
    }
}
