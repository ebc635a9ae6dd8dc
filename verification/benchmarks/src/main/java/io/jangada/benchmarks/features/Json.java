// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import java.io.IOException;
import java.util.Base64;
import java.util.stream.Stream;

/** Converts between the JSON API's text and the messages that the features check. Stateless. */
final class Json {
    private Json() {}

    static String put(ByteString key, ByteString value) {
        return "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}";
    }

    static String range(RangeRequest request) {
        return "{\"key\":\"" + base64(request.getKey()) + "\",\"range_end\":\""
                + base64(request.getRangeEnd()) + "\"}";
    }

    /** The request for a watch of a single key. */
    static String watch(WatchRequest request) {
        return "{\"create_request\":{\"key\":\"" + base64(request.getCreateRequest().getKey())
                + "\"}}";
    }

    static long revision(String response) {
        return number(parse(response).getAsJsonObject("header"), "revision");
    }

    static RangeResponse rangeResponse(String text) {
        JsonObject json = parse(text);
        return RangeResponse.newBuilder().setCount(number(json, "count"))
                .setMore(flag(json, "more"))
                .addAllKvs(objects(json, "kvs").map(Json::keyValue).toList()).build();
    }

    /** A response with events of puts. */
    static WatchResponse watchResponse(String text) throws IOException {
        JsonObject json = parse(text).getAsJsonObject("result");
        if (json == null) {
            throw new IOException("a watch failed: " + text);
        }
        return WatchResponse.newBuilder().setCreated(flag(json, "created"))
                .setCanceled(flag(json, "canceled"))
                .addAllEvents(
                        objects(json, "events")
                                .map(event -> Event.newBuilder()
                                        .setKv(keyValue(event.getAsJsonObject("kv"))).build())
                                .toList())
                .build();
    }

    private static KeyValue keyValue(JsonObject json) {
        return KeyValue.newBuilder().setKey(bytes(json, "key")).setValue(bytes(json, "value"))
                .setVersion(number(json, "version"))
                .setCreateRevision(number(json, "create_revision"))
                .setModRevision(number(json, "mod_revision")).build();
    }

    private static JsonObject parse(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    private static Stream<JsonObject> objects(JsonObject json, String name) {
        return json.has(name)
                ? json.getAsJsonArray(name).asList().stream().map(JsonElement::getAsJsonObject)
                : Stream.empty();
    }

    private static long number(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsLong() : 0;
    }

    private static boolean flag(JsonObject json, String name) {
        return json.has(name) && json.get(name).getAsBoolean();
    }

    private static ByteString bytes(JsonObject json, String name) {
        return json.has(name)
                ? ByteString.copyFrom(Base64.getDecoder().decode(json.get(name).getAsString()))
                : ByteString.EMPTY;
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
