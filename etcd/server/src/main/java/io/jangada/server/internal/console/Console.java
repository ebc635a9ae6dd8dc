// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import com.google.gson.JsonObject;
import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.config.ConsoleMode;
import io.jangada.server.config.HttpConfig;
import io.jangada.server.config.Versions;
import io.jangada.server.internal.audit.Remote;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.leader.LeaderCalls.Peers;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.metrics.ServerMetrics;
import io.jangada.server.internal.time.TimerGrid;
import io.jangada.server.internal.trace.TraceStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of the console's page. It keeps the events of the last hour, and asks the member's parts for everything else when
 * a page asks. Thread-safe; nothing here blocks.
 */
public final class Console {
    private static final Status NOT_FOUND = Status.NOT_FOUND.withDescription("Not Found");
    private static final String CLIENTS = "clients/";
    private static final long SAMPLE_NANOS = Duration.ofSeconds(1).toNanos();

    private final HttpConfig config;
    private final ServerMetrics metrics;
    private final ClusterEvents events = new ClusterEvents(InstantSource.system());
    private final Outages outages = new Outages(InstantSource.system());
    /** The starting thread writes each of the two once; the Netty loops read them. */
    private volatile @Nullable MemberFigures figures;
    private volatile @Nullable Serving serving;

    /** The starting thread writes it once; the Netty loops read it. */
    private volatile @Nullable TraceStore traces;

    /** The starting thread writes it once; any thread reads it. */
    private volatile Supplier<JsonObject> health = JsonObject::new;
    /** The starting thread writes it once; any thread reads it. */
    private volatile Function<String, Optional<String>> clients = _ -> Optional.empty();

    /** Receives an answer. One of its methods is called, once, by any thread. */
    public interface Answer {
        /** The answer as JSON. */
        void json(String text);

        /** The request failed with the status {@code why}. */
        void failed(Status why);
    }

    private record Serving(AccessControl access, Recent member, Recent cluster, Recent election,
            LongSupplier nanos) {}

    /** Creates the console of a member that is starting. {@code metrics} are the metrics of that member. */
    public Console(HttpConfig config, ServerMetrics metrics) {
        this.config = config;
        this.metrics = metrics;
    }

    /** Whether the console is enabled. */
    public boolean isOn() {
        return config.console() != ConsoleMode.OFF;
    }

    /**
     * Connects the console to the started member. Must be called once.
     *
     * @return passes this member's figures to the reply for a peer that has asked
     */
    public Consumer<Consumer<Bytes>> attach(LocalMember member, Network network) {
        MemberFigures own = new MemberFigures(member, metrics, network, () -> health.get(),
                GroupInternals.of(member.node()), outages);
        figures = own;
        member.node().addObserver(events);
        if (isOn()) {
            member.loop().execute(() -> sampleConnections(member, network));
        }
        return reply -> ClusterFigures.answer(own, reply);
    }

    private void sampleConnections(LocalMember member, Network network) {
        member.loop().schedule(() -> sampleConnections(member, network),
                TimerGrid.delayNanos(member.nanos(), SAMPLE_NANOS));
        outages.sample(network.stats());
    }

    /** Answers pages from now on. {@code access} knows their users. Must be called once, after {@link #attach}. */
    public void serve(AccessControl access, Peers peers) {
        MemberFigures own = figures;
        if (own != null) {
            ClusterFigures cluster = new ClusterFigures(own, peers, events);
            LastElection election = new LastElection(own.member(), own.group(), peers);
            LongSupplier nanos = own.member()::nanos;
            serving = new Serving(access, recent(own::whole, nanos), recent(cluster::whole, nanos),
                    recent(election::json, nanos), nanos);
        }
    }

    /** Adds the fields of {@code judgement} to this member's figures. It must not block. Must be called once. */
    public void showHealth(Supplier<JsonObject> judgement) {
        health = judgement;
    }

    /**
     * Shows administrators the heaviest clients. Must be called once.
     *
     * @param byOrder returns the list as JSON, or nothing for an unknown order; it must not block
     */
    public void showClients(Function<String, Optional<String>> byOrder) {
        clients = byOrder;
    }

    private static Recent recent(Supplier<CompletableFuture<JsonObject>> source,
            LongSupplier nanos) {
        return new Recent(() -> source.get().thenApply(JsonObject::toString), nanos);
    }

    /** Makes the console show the timelines in {@code kept}. Must be called once. */
    public void show(TraceStore kept) {
        traces = kept;
    }

    /**
     * Answers {@code question}, which is the last part of the path.
     *
     * @param headers identify the caller, like the headers of a call
     */
    public void answer(String question, Metadata headers, Remote client, Answer answer) {
        if (question.equals("about")) {
            answer.json(about());
            return;
        }
        Serving open = serving;
        if (open == null) {
            answer.failed(Status.UNAVAILABLE
                    .withDescription("the member is starting; try again shortly"));
            return;
        }
        open.access.identify(headers, caller -> {
            if (question.startsWith(CLIENTS) && !open.access.isRoot(caller)) {
                refuse(client, caller, EtcdError.PERMISSION_DENIED, answer);
                return;
            }
            switch (question) {
                case "member" -> send(open.member.get(), answer);
                case "cluster" -> send(open.cluster.get(), answer);
                case "user" -> answer.json(user(caller));
                case "election" -> send(open.election.get(), answer);
                default -> {
                    if (question.startsWith(CLIENTS)) {
                        clients.apply(question.substring(CLIENTS.length()))
                                .ifPresentOrElse(answer::json, () -> answer.failed(NOT_FOUND));
                    } else {
                        requests(open, caller).flatMap(shown -> shown.answer(question))
                                .ifPresentOrElse(coming -> send(coming, answer),
                                        () -> answer.failed(NOT_FOUND));
                    }
                }
            }
        }, refusal -> refuse(client, Caller.ANONYMOUS, refusal, answer));
    }

    private void refuse(Remote client, Caller caller, EtcdError error, Answer answer) {
        Optional.ofNullable(figures).flatMap(own -> own.member().auditLog())
                .ifPresent(log -> log.consoleRefused(client, caller.user(), error));
        answer.failed(error.status());
    }

    /* A page cannot read the name in the browser's certificate. Without users, the name is empty. */
    private static String user(Caller caller) {
        JsonObject user = new JsonObject();
        user.addProperty("name", caller.user());
        return user.toString();
    }

    private Optional<Requests> requests(Serving open, Caller caller) {
        return Optional.ofNullable(traces).map(kept -> new Requests(kept,
                user -> open.access.isRoot(caller) || user.equals(caller.user()), open.nanos));
    }

    private static void send(CompletableFuture<String> coming, Answer answer) {
        var _ = coming.whenComplete((text, failure) -> {
            if (failure == null) {
                answer.json(text);
            } else {
                answer.failed(Status.UNAVAILABLE
                        .withDescription("the member failed to collect the data for this"
                                + " page; if this persists, check its log"));
            }
        });
    }

    /*
     * Needs no user, because the page needs this answer before it can ask for a password. The metrics show a lost quorum to anyone, too, and
     * any request without a user reveals whether authentication is enabled.
     */
    private String about() {
        JsonObject about = new JsonObject();
        about.addProperty("console", config.console().text());
        about.addProperty("json", config.gateway());
        about.addProperty("requests", traces != null);
        about.addProperty("etcd", Versions.ETCD);
        MemberFigures own = figures;
        about.addProperty("quorumLost", own != null && own.isQuorumLost());
        Serving open = serving;
        if (open != null) {
            about.addProperty("auth", open.access.state().enabled());
        }
        return about.toString();
    }
}
