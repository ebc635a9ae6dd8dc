// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.endpoints;

import com.google.gson.JsonObject;
import com.sun.management.UnixOperatingSystemMXBean;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.transport.exchange.HttpEndpoint;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Serves {@code /debug/vars} with the two variables that etcd publishes there, apart from those of Go's runtime. Immutable.
 *
 * @param member empty while the member starts
 */
public record VarsEndpoint(Supplier<Optional<LocalMember>> member) implements HttpEndpoint {

    @Override
    public void handle(HttpExchange exchange) {
        JsonObject variables = new JsonObject();
        if (ManagementFactory
                .getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            variables.addProperty("file_descriptor_limit", system.getMaxFileDescriptorCount());
        }
        member.get().ifPresent(one -> variables.add("raft.status", json(one.status())));
        exchange.send(HttpResponseStatus.OK, HttpExchange.JSON, variables + "\n");
    }

    private static JsonObject json(RaftStatus status) {
        JsonObject json = new JsonObject();
        json.addProperty("id", Long.toHexString(status.memberId()));
        json.addProperty("term", status.term());
        json.addProperty("commit", status.commit());
        json.addProperty("lead", Long.toHexString(status.leader()));
        json.addProperty("raftState", switch (status.role()) {
            case FOLLOWER -> "StateFollower";
            case PRE_CANDIDATE -> "StatePreCandidate";
            case CANDIDATE -> "StateCandidate";
            case LEADER -> "StateLeader";
        });
        json.addProperty("applied", status.applied());
        return json;
    }
}
