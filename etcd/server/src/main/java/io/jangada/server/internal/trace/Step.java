// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.OptionalLong;

/**
 * One step of a request or an election, on one of the members. Immutable.
 *
 * @param name such as {@code committed}
 * @param member the name of the member that took the step
 * @param peer the name of the other member that the step concerns; empty if there is none
 * @param thread empty if unknown
 * @param nanos the time since the first step; empty if the member's clock cannot be compared
 * @param index the entry of the write; 0 for other steps, and if it is unknown
 */
public record Step(String name, String member, String peer, String thread, OptionalLong nanos,
        long index) {

    /** The steps as a JSON array. */
    public static JsonArray json(List<Step> steps) {
        JsonArray all = new JsonArray();
        for (Step step : steps) {
            JsonObject json = new JsonObject();
            json.addProperty("name", step.name);
            json.addProperty("member", step.member);
            json.addProperty("peer", step.peer);
            json.addProperty("thread", step.thread);
            step.nanos.ifPresent(nanos -> json.addProperty("nanos", nanos));
            if (step.index > 0) {
                json.addProperty("index", step.index);
            }
            all.add(json);
        }
        return all;
    }
}
