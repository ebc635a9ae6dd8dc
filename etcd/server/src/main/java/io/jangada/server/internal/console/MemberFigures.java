// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.jangada.network.Network;
import io.jangada.network.PeerStats;
import io.jangada.raft.Status;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.internal.health.Check;
import io.jangada.server.internal.health.Level;
import io.jangada.server.internal.health.Report;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.metrics.ServerMetrics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Collects the state of one member as JSON. The page computes rates and quantiles from two answers, so the member stores nothing for it.
 * Thread-safe.
 *
 * @param member the member
 * @param metrics the member's metrics
 * @param network the connections to the other members
 * @param health the member's judgement of itself, and its certificates
 * @param group looks inside the member's group
 * @param outages since when peers have been disconnected
 */
record MemberFigures(LocalMember member, ServerMetrics metrics, Network network,
        Supplier<JsonObject> health, GroupInternals group, Outages outages) {

    private static final long NANOS_PER_MILLI = 1_000_000;
    /** An election has finished after this many election timeouts, as in the health check. */
    private static final long ELECTION_TIMEOUTS_MAX = 3;

    /* The state and the latencies. */
    private JsonObject row() {
        RaftStatus status = member.status();
        JsonObject row = new JsonObject();
        row.addProperty("id", Ids.text(member.memberId()));
        row.addProperty("name", member.config().name());
        row.addProperty("release", OwnRelease.NAME);
        row.addProperty("quorumLost", isQuorumLost());
        row.addProperty("millis", member.nanos() / NANOS_PER_MILLI);
        row.addProperty("role", status.role().name());
        row.addProperty("leader", Ids.text(status.leader()));
        row.addProperty("term", status.term());
        row.addProperty("first", status.firstIndex());
        row.addProperty("last", status.last().index());
        row.addProperty("commit", status.commit());
        row.addProperty("applied", status.applied());
        row.addProperty("proposals", status.pendingProposals());
        row.addProperty("reads", status.pendingReads());
        row.addProperty("votes", status.votes());
        row.addProperty("stopped", status.stopped());
        row.addProperty("revision", member.store().revision());
        row.addProperty("databaseBytes", member.store().dbSizeInUseBytes());
        row.addProperty("diskBytes", member.store().diskBytes());
        row.addProperty("quotaBytes", member.config().quotaBackendBytes());
        member.store().keys().ifPresent(keys -> row.addProperty("keys", keys));
        Runtime java = Runtime.getRuntime();
        row.addProperty("heapBytes", java.totalMemory() - java.freeMemory());
        row.addProperty("heapBytesMax", java.maxMemory());
        health.get().asMap().forEach(row::add);
        row.add("times", Times.of(metrics));
        return row;
    }

    /** Whether the member has been unable to reach a leader for longer than an election takes. */
    boolean isQuorumLost() {
        long leader = member.status().leader();
        if (leader != 0) { // A learner never campaigns, so it keeps a leader that has fallen silent.
            return outages.hasLasted(leader,
                    ELECTION_TIMEOUTS_MAX * member.config().electionTimeoutMillis())
                    && !network.isConnected(leader);
        }
        return Report.parse(health.get().toString())
                .flatMap(report -> report.level(Check.QUORUM)).equals(Optional.of(Level.PROBLEM));
    }

    /** The member's state, its connections and its inside; on the leader also the progress of the other members' logs. */
    CompletableFuture<JsonObject> whole() {
        JsonObject all = row();
        JsonArray peers = new JsonArray();
        network.stats().forEach(peer -> peers.add(json(peer)));
        all.add("peers", peers);
        return group.inside().thenApply(inside -> {
            all.add("inside", Insides.json(inside, member.nanos()));
            if (!inside.status().progress().isEmpty()) {
                all.add("progress", progress(inside.status()));
            }
            return all;
        });
    }

    private static JsonObject json(PeerStats peer) {
        JsonObject json = new JsonObject();
        json.addProperty("id", Ids.text(peer.id()));
        json.addProperty("connected", peer.isConnected());
        json.addProperty("connects", peer.connection().connects());
        json.addProperty("failure", peer.isConnected() ? "" : peer.connection().lastFailure());
        json.add("sent", json(peer.sent()));
        json.add("received", json(peer.received()));
        json.add("dropped", json(peer.dropped()));
        json.add("queued", json(peer.queued()));
        json.add("trips", Times.of(peer.roundTrips()));
        return json;
    }

    private static JsonObject json(PeerStats.Traffic traffic) {
        JsonObject json = new JsonObject();
        json.addProperty("messages", traffic.messages());
        json.addProperty("bytes", traffic.bytes());
        return json;
    }

    private static JsonObject progress(Status core) {
        JsonObject members = new JsonObject();
        core.progress().forEach((id, progress) -> members.add(Ids.text(id), json(progress)));
        return members;
    }

    private static JsonObject json(Progress progress) {
        JsonObject json = new JsonObject();
        json.addProperty("match", progress.match());
        json.addProperty("next", progress.next());
        json.addProperty("state", progress.state().name());
        json.addProperty("inflight", progress.inflights().count());
        json.addProperty("inflightBytes", progress.inflights().bytes());
        json.addProperty("paused", progress.isPaused());
        json.addProperty("active", progress.isRecentActive());
        return json;
    }
}
