// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.text;

import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;

/**
 * Writes the same text as {@code Gson.toJson}, but without reflection. A {@code Gson} loads over a hundred classes, so code that every
 * member runs uses this instead.
 */
@FunctionalInterface
public interface JsonOutput {
    /** Writes one JSON value. */
    void writeTo(JsonWriter json) throws IOException;

    /** The text of {@code value}. */
    static String text(JsonOutput value) {
        StringWriter text = new StringWriter();
        try (JsonWriter json = new JsonWriter(text)) {
            json.setHtmlSafe(true);
            json.setSerializeNulls(false);
            value.writeTo(json);
        } catch (IOException incomplete) {
            throw new UncheckedIOException(incomplete);
        }
        return text.toString();
    }
}
