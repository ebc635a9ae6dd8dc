// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.gateway;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.regex.Pattern;

/**
 * Removes line breaks from Base64 in JSON; many programs write them. Go's decoder ignores them (encoding/base64), and so does etcd, but
 * protobuf's JSON parser refuses them. Pure functions.
 */
final class BrokenBase64 {
    private static final Pattern BREAK = Pattern.compile("\\\\(?:[nr]|u000[aAdD])");

    private BrokenBase64() {}

    /** The JSON of a message of {@code type}, without line breaks in fields of type {@code bytes}. Other texts are unchanged. */
    static String joined(String json, Descriptor type) {
        if (json.indexOf('\\') < 0 || !BREAK.matcher(json).find()) {
            return json;
        }
        JsonElement message = JsonParser.parseString(json);
        join(message, type);
        return message.toString();
    }

    private static void join(JsonElement message, Descriptor type) {
        if (!(message instanceof JsonObject fields)) {
            return;
        }
        for (FieldDescriptor field : type.getFields()) {
            join(fields, field.getName(), field);
            join(fields, field.getJsonName(), field);
        }
    }

    private static void join(JsonObject fields, String name, FieldDescriptor field) {
        JsonElement value = fields.get(name);
        if (value != null) {
            fields.add(name, joined(value, field));
        }
    }

    private static JsonElement joined(JsonElement value, FieldDescriptor field) {
        if (value instanceof JsonArray several) {
            JsonArray joined = new JsonArray();
            several.forEach(one -> joined.add(joined(one, field)));
            return joined;
        }
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            join(value, field.getMessageType());
            return value;
        }
        boolean isBase64 = field.getType() == FieldDescriptor.Type.BYTES
                && value.isJsonPrimitive();
        return isBase64
                ? new JsonPrimitive(value.getAsString().replaceAll("[\r\n]", ""))
                : value;
    }
}
