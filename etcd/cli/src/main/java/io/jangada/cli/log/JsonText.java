// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import io.jangada.toolclient.output.TerminalText;
import java.util.List;
import java.util.Map;

/** Writes objects of JSON on one line. Pure functions. */
final class JsonText {
    private JsonText() {}

    /**
     * Appends the fields.
     *
     * @param gap follows each comma and colon
     */
    static void fields(StringBuilder out, Map<String, Object> fields, String gap) {
        boolean isFirst = true;
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            if (!isFirst) {
                out.append(',').append(gap);
            }
            isFirst = false;
            text(out, field.getKey());
            out.append(':').append(gap);
            value(out, field.getValue(), gap);
        }
    }

    private static void value(StringBuilder out, Object value, String gap) {
        if (value instanceof String text) {
            text(out, text);
        } else if (value instanceof List<?> items) {
            out.append('[');
            for (int i = 0; i < items.size(); i++) {
                value(i == 0 ? out : out.append(',').append(gap), items.get(i), gap);
            }
            out.append(']');
        } else {
            out.append(value);
        }
    }

    private static void text(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            character(out, text.charAt(i));
        }
        out.append('"');
    }

    private static void character(StringBuilder out, char c) {
        switch (c) {
            case '"' -> out.append("\\\"");
            case '\\' -> out.append("\\\\");
            default -> TerminalText.append(out, c);
        }
    }
}
