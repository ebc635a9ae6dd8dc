// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.network.Network;
import io.jangada.network.PeerStats;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.raftnode.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries new connections to the peers that are connected. TLS checks certificates only in the handshake, so an open connection hides wrong
 * files until the next restart. A real handshake applies every rule of both ends. Each member tries its own direction.
 *
 * <p>Belongs to the server loop.
 */
final class PeerTrials {
    static final Duration INTERVAL = Duration.ofSeconds(10);
    /** The least time between two rounds, however often callers ask. */
    static final Duration PAUSE = Duration.ofSeconds(1);
    /** How long a round waits for its trials. A later result still counts. */
    static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final Logger LOGGER = LoggerFactory.getLogger(PeerTrials.class);

    /** The open connection to {@code peer}. Its successor has another {@code number}, and so inherits no failure. */
    record Link(long peer, long number) {
        static Link of(PeerStats peer) {
            return new Link(peer.id(), peer.connection().connects());
        }
    }

    private final EventLoop loop;
    private final Supplier<List<Link>> links;
    private final LongFunction<CompletableFuture<Optional<String>>> trial;
    private final Map<Link, String> failures = new HashMap<>();
    private final Set<Link> underWay = new HashSet<>();
    private boolean isPausing;
    /** The round that callers wait for, until it begins. */
    private @Nullable CompletableFuture<Void> coming;

    /** @param trial connects to a peer, and returns the reason if that fails */
    PeerTrials(EventLoop loop, Supplier<List<Link>> links,
            LongFunction<CompletableFuture<Optional<String>>> trial) {
        this.loop = loop;
        this.links = links;
        this.trial = trial;
    }

    /** The trials of {@code network}. Without TLS, there are none. */
    static PeerTrials of(Network network, boolean hasTls, EventLoop loop) {
        if (hasTls && network instanceof TcpNetwork tcp) {
            return new PeerTrials(loop,
                    () -> tcp.stats().stream().filter(PeerStats::isConnected).map(Link::of)
                            .toList(),
                    tcp::tryConnection);
        }
        return new PeerTrials(loop, List::of,
                _ -> CompletableFuture.completedFuture(Optional.empty()));
    }

    /** Runs a round after each {@link #INTERVAL}, until the loop ends. */
    void repeat() {
        loop.schedule(() -> {
            var _ = nextRound();
            repeat();
        }, INTERVAL.toNanos());
    }

    /** Why the last trial beside {@code link} has failed; empty if it has not. */
    String failure(Link link) {
        return failures.getOrDefault(link, "");
    }

    /** The end of a round that begins now, or after the pause. */
    CompletableFuture<Void> nextRound() {
        if (links.get().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        if (coming == null) {
            coming = new CompletableFuture<>();
        }
        CompletableFuture<Void> round = coming;
        maybeBegin();
        return round;
    }

    private void maybeBegin() {
        CompletableFuture<Void> round = coming;
        if (round == null || isPausing) {
            return;
        }
        coming = null;
        isPausing = true;
        loop.schedule(() -> {
            isPausing = false;
            maybeBegin();
        }, PAUSE.toNanos());
        loop.schedule(() -> round.complete(null), PATIENCE.toNanos());
        List<Link> open = links.get();
        failures.keySet().retainAll(open);
        var _ = CompletableFuture
                .allOf(open.stream().filter(link -> !underWay.contains(link))
                        .map(this::tryTwice).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> round.complete(null));
    }

    /* One failure may be chance, such as a pause of either process. */
    private CompletableFuture<Void> tryTwice(Link link) {
        underWay.add(link);
        return trial.apply(link.peer())
                .thenComposeAsync(failure -> failure.isPresent()
                        ? trial.apply(link.peer())
                        : CompletableFuture.completedFuture(failure), loop)
                .thenAcceptAsync(failure -> ended(link, failure.orElse("")), loop);
    }

    private void ended(Link link, String failure) {
        underWay.remove(link);
        if (failure.isEmpty() || !links.get().contains(link)) {
            failures.remove(link);
        } else if (failures.put(link, failure) == null) {
            LOGGER.warn(
                    "a new connection to a peer would fail. Fix the cause before you restart this member or that peer"
                            + " peer={} reason=\"{}\"",
                    Long.toHexString(link.peer()), failure.replace('"', '\''));
        }
    }
}
