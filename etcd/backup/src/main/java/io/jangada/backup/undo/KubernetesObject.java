// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;

/** A value as the Kubernetes API server stores it: protobuf for built-in resources, JSON for custom ones, or encrypted. */
record KubernetesObject(ByteString value) {
    private static final ByteString PROTOBUF = ByteString.copyFromUtf8("k8s\0");
    private static final ByteString JSON = ByteString.copyFromUtf8("{");
    /** The field numbers of runtime.Unknown.raw, each object's metadata, and ObjectMeta.deletionTimestamp. */
    private static final List<Integer> DELETION_TIMESTAMP = List.of(2, 1, 9);

    boolean isReadable() {
        return value.startsWith(PROTOBUF) || value.startsWith(JSON);
    }

    /** Whether the object has a {@code deletionTimestamp}; false if the value is not readable. */
    boolean isTerminating() {
        try {
            if (value.startsWith(PROTOBUF)) {
                return hasField(value.substring(PROTOBUF.size()), DELETION_TIMESTAMP);
            }
            return value.startsWith(JSON) && isTerminating(value.toStringUtf8());
        } catch (InvalidProtocolBufferException | JsonParseException _) {
            return false;
        }
    }

    private static boolean isTerminating(String json) {
        return json.contains("\"deletionTimestamp\"")
                && JsonParser.parseString(json).getAsJsonObject()
                        .get("metadata") instanceof JsonObject metadata
                && metadata.get("deletionTimestamp") instanceof JsonPrimitive;
    }

    private static boolean hasField(ByteString message, List<Integer> path)
            throws InvalidProtocolBufferException {
        List<ByteString> found = UnknownFieldSet.parseFrom(message).getField(path.getFirst())
                .getLengthDelimitedList();
        return !found.isEmpty()
                && (path.size() == 1 || hasField(found.getFirst(), path.subList(1, path.size())));
    }
}
