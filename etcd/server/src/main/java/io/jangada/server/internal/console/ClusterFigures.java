// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.leader.LeaderCalls.Peers;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Collects the state of all members as JSON. For each request of the page, it asks the other members through the connections between
 * members. Thread-safe.
 *
 * @param own the state of this member
 * @param peers asks the other members
 * @param events the events in the cluster
 */
record ClusterFigures(MemberFigures own, Peers peers, ClusterEvents events) {

    static final Duration PATIENCE = Duration.ofMillis(800);

    /** Answers {@link ServerQuestion.Figures}, unless the figures are too long for a message. */
    static void answer(MemberFigures own, Consumer<Bytes> reply) {
        var _ = own.whole().thenAccept(figures -> {
            Bytes answer = Bytes.utf8(figures.toString());
            if (answer.size() <= RaftHost.QUESTION_BYTES_MAX) {
                reply.accept(answer);
            }
        });
    }

    /** The members, the alarms, and the events. */
    CompletableFuture<JsonObject> whole() {
        JsonObject all = new JsonObject();
        JsonArray alarms = new JsonArray();
        List<Member> members;
        try (ReadView view = own.member().store().view()) {
            members = Members.all(view);
            Members.alarms(view).forEach(alarm -> {
                JsonObject one = new JsonObject();
                one.addProperty("member", Ids.text(alarm.getMemberID()));
                one.addProperty("alarm", alarm.getAlarm().name());
                alarms.add(one);
            });
        }
        all.add("alarms", alarms);
        all.add("events", events.json());
        List<CompletableFuture<JsonObject>> asked = new ArrayList<>();
        members.forEach(member -> asked.add(figures(member.getID())));
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    JsonArray rows = new JsonArray();
                    for (int i = 0; i < asked.size(); i++) {
                        rows.add(json(members.get(i), asked.get(i).join()));
                    }
                    all.add("members", rows);
                    return all;
                });
    }

    /* Empty if the member does not answer. */
    private CompletableFuture<JsonObject> figures(long member) {
        if (member == own.member().memberId()) {
            return own.whole();
        }
        return peers.ask(member, new ServerQuestion.Figures().encode(), PATIENCE)
                .thenApply(result -> switch (result) {
                    case AskResult.Answered(Bytes answer) -> parsed(answer);
                    case AskResult.Refused _ -> new JsonObject();
                    case AskResult.Unknown _ -> new JsonObject();
                });
    }

    private static JsonObject parsed(Bytes answer) {
        try {
            return JsonParser.parseString(answer.toUtf8()).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException _) {
            return new JsonObject();
        }
    }

    private JsonObject json(Member member, JsonObject figures) {
        JsonObject row = new JsonObject();
        row.addProperty("id", Ids.text(member.getID()));
        row.addProperty("name", member.getMemberAttributes().getName());
        row.addProperty("learner", member.getRaftAttributes().getIsLearner());
        row.addProperty("self", member.getID() == own.member().memberId());
        JsonArray urls = new JsonArray();
        member.getMemberAttributes().getClientUrlsList().forEach(urls::add);
        row.add("clientUrls", urls);
        row.add("figures", figures.isEmpty() ? JsonNull.INSTANCE : figures);
        if (figures.isEmpty()) {
            own.outages().json(member.getID()).ifPresent(outage -> row.add("down", outage));
        }
        return row;
    }
}
