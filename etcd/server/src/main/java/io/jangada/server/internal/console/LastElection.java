// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.reflect.TypeToken;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.trace.internal.ElectionStep;
import io.jangada.raftnode.trace.internal.Inside;
import io.jangada.server.internal.leader.LeaderCalls.Peers;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import io.jangada.server.internal.trace.Step;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the steps of the last election from all members. Thread-safe.
 *
 * @param member this member
 * @param group has this member's steps
 * @param peers asks the other members
 */
record LastElection(LocalMember member, GroupInternals group, Peers peers) {

    private static final Type STEPS = TypeToken.getParameterized(List.class, ElectionStep.class)
            .getType();

    /** The winner, the term and the steps; an empty object if no member that answers remembers an election that it won. */
    CompletableFuture<JsonObject> json() {
        Map<Long, CompletableFuture<List<ElectionStep>>> asked = new TreeMap<>();
        member.status().confState().voters().forEach(voter -> asked.put(voter, steps(voter)));
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    Map<Long, List<ElectionStep>> recorded = new TreeMap<>();
                    asked.forEach((voter, steps) -> recorded.put(voter, steps.join()));
                    return ElectionStory.last(recorded).map(this::json).orElseGet(JsonObject::new);
                });
    }

    private JsonObject json(ElectionStory story) {
        JsonObject json = new JsonObject();
        json.addProperty("winner", member.name(story.winner()));
        json.addProperty("term", story.term());
        json.add("steps", Step.json(story.steps(member::name)));
        return json;
    }

    private CompletableFuture<List<ElectionStep>> steps(long voter) {
        if (voter == member.memberId()) {
            return group.inside().thenApply(Inside::elections);
        }
        return peers
                .ask(voter, new ServerQuestion.ElectionSteps().encode(), ClusterFigures.PATIENCE)
                .thenApply(result -> result instanceof AskResult.Answered(Bytes answer)
                        ? parsed(answer)
                        : List.of());
    }

    /* Gson makes null of a kind that only a later release knows. */
    private static List<ElectionStep> parsed(Bytes answer) {
        try {
            List<ElectionStep> steps = new Gson().fromJson(answer.toUtf8(), STEPS);
            return steps.stream().filter(step -> Objects.nonNull(step.kind())).toList();
        } catch (JsonParseException _) {
            return List.of();
        }
    }
}
