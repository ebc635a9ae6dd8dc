// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.Map;

/**
 * Requests as text for the log. The text shows only the sizes of values, since they may be long or secret (etcd:
 * raft_internal_stringer.go). Pure functions.
 */
final class LoggedRequest {
    /** A longer text is cut, since a transaction may have many keys. */
    static final int CHARACTERS_MAX = 4_096;

    private LoggedRequest() {}

    static String text(Message request) {
        StringBuilder out = new StringBuilder();
        append(out, request);
        return out.length() <= CHARACTERS_MAX
                ? out.toString()
                : out.substring(0, CHARACTERS_MAX) + "...";
    }

    private static void append(StringBuilder out, Message message) {
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            List<?> values = field.getKey().isRepeated()
                    ? (List<?>) field.getValue()
                    : List.of(field.getValue());
            for (Object value : values) {
                if (out.length() > CHARACTERS_MAX) {
                    return;
                }
                append(out, field.getKey().getName(), value);
            }
        }
    }

    private static void append(StringBuilder out, String name, Object value) {
        if (!out.isEmpty() && out.charAt(out.length() - 1) != '<') {
            out.append(' ');
        }
        switch (value) {
            case Message nested -> {
                append(out.append(name).append(":<"), nested);
                out.append('>');
            }
            case ByteString bytes when name.equals("value") ->
                out.append("value_size:").append(bytes.size());
            case ByteString bytes -> out.append(name).append(":\"")
                    .append(TextFormat.escapeBytes(
                            bytes.substring(0, Math.min(bytes.size(), CHARACTERS_MAX))))
                    .append('"');
            default -> out.append(name).append(':').append(value);
        }
    }
}
