// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.util.List;

/** Reads an object of Kubernetes. The API server leaves out fields that are empty or zero, so a missing field reads as such. */
record Fields(JsonElement json) {
    Fields at(String... path) {
        JsonElement value = json;
        for (String name : path) {
            value = value instanceof JsonObject object && object.has(name)
                    ? object.get(name)
                    : JsonNull.INSTANCE;
        }
        return new Fields(value);
    }

    boolean has(String... path) {
        return !at(path).json.isJsonNull();
    }

    String text(String... path) {
        return has(path) ? at(path).json.getAsString() : "";
    }

    int number(String... path) {
        return has(path) ? at(path).json.getAsInt() : 0;
    }

    List<Fields> list(String... path) {
        return has(path)
                ? at(path).json.getAsJsonArray().asList().stream().map(Fields::new).toList()
                : List.of();
    }

    /** The item of this list whose field {@code name} has {@code value}. */
    Fields item(String name, String value) {
        return list().stream().filter(item -> item.text(name).equals(value)).findAny()
                .orElse(new Fields(JsonNull.INSTANCE));
    }
}
