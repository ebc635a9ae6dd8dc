// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.node.Channels;
import io.jangada.raftnode.trace.internal.Inside;
import io.jangada.raftnode.trace.internal.LogOutline;
import io.jangada.raftnode.trace.internal.MessageCount;
import io.jangada.raftnode.trace.internal.ReadySummary;
import java.util.Collections;

/** Writes the inside of a group as JSON. Pure functions. */
final class Insides {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private Insides() {}

    /** The channels, Readys, messages and log. {@code nowNanos} is the time of the member's clock. */
    static JsonObject json(Inside inside, long nowNanos) {
        JsonObject channels = new JsonObject();
        channels.add("propc", json(inside.channels().propc()));
        channels.add("recvc", json(inside.channels().recvc()));
        channels.add("readyc", json(inside.readyc()));
        channels.add("advancec", json(inside.channels().advancec()));
        JsonArray readys = new JsonArray();
        inside.readys().forEach(ready -> readys.add(json(ready, nowNanos)));
        JsonArray messages = new JsonArray();
        inside.messages().forEach(count -> messages.add(json(count)));
        JsonObject json = new JsonObject();
        json.add("channels", channels);
        json.add("readys", readys);
        json.add("messages", messages);
        json.addProperty("openAppends", inside.openAppendCount());
        json.add("log", json(inside.log()));
        return json;
    }

    private static JsonObject json(Channels.Channel channel) {
        JsonObject json = new JsonObject();
        json.addProperty("count", channel.count());
        json.addProperty("waiting", channel.waitingCount());
        return json;
    }

    private static JsonObject json(ReadySummary ready, long nowNanos) {
        JsonObject json = new JsonObject();
        json.addProperty("number", ready.number());
        json.addProperty("ageMillis", (nowNanos - ready.nanos()) / NANOS_PER_MILLI);
        add(json, "entries", ready.entries());
        add(json, "committed", ready.committed());
        if (!ready.hardState().isEmpty()) {
            JsonObject hardState = new JsonObject();
            hardState.addProperty("term", ready.hardState().term());
            hardState.addProperty("commit", ready.hardState().commit());
            json.add("hardState", hardState);
        }
        if (ready.snapshot() > 0) {
            json.addProperty("snapshot", ready.snapshot());
        }
        JsonObject messages = new JsonObject();
        ready.messages().stream().distinct().forEach(type -> messages.addProperty(type.etcdName(),
                Collections.frequency(ready.messages(), type)));
        json.add("messages", messages);
        json.addProperty("reads", ready.readCount());
        return json;
    }

    private static void add(JsonObject json, String name, ReadySummary.Span span) {
        if (!span.equals(ReadySummary.Span.EMPTY)) {
            JsonArray ends = new JsonArray();
            ends.add(span.first());
            ends.add(span.last());
            json.add(name, ends);
        }
    }

    private static JsonObject json(MessageCount count) {
        JsonObject json = new JsonObject();
        json.addProperty("peer", Ids.text(count.peer()));
        json.addProperty("type", count.type().etcdName());
        json.addProperty("sent", count.sentCount());
        json.addProperty("received", count.receivedCount());
        return json;
    }

    private static JsonObject json(LogOutline log) {
        JsonArray terms = new JsonArray();
        for (EntryId start : log.terms()) {
            JsonObject term = new JsonObject();
            term.addProperty("index", start.index());
            term.addProperty("term", start.term());
            terms.add(term);
        }
        JsonObject json = new JsonObject();
        json.addProperty("first", log.first());
        json.addProperty("snapshot", log.snapshot());
        json.addProperty("applied", log.applied());
        json.addProperty("committed", log.committed());
        json.addProperty("stable", log.stable());
        json.addProperty("last", log.last());
        json.add("terms", terms);
        return json;
    }
}
