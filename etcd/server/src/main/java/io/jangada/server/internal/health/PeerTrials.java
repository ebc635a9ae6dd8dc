// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.network.PeerStats;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries new connections to the peers that are connected. TLS checks certificates only in the handshake, so an open connection hides wrong
 * files until the next restart. A real handshake applies every rule of both ends. Each member tries its own direction.
 *
 * <p>Handshakes would be the largest cost of an idle member. So it tries when its setup or a peer's has changed, and when a caller needs a
 * recent result. A member cannot see a change of the DNS or of a firewall, so it also tries after each {@link #INTERVAL}.
 *
 * <p>Belongs to the server loop.
 */
final class PeerTrials {
    static final Duration INTERVAL = Duration.ofMinutes(5);
    /** The greatest age of a result that a person waits for, and of a failure. */
    static final Duration RECENT = Duration.ofSeconds(10);
    /** The least time between two rounds, however often callers ask. */
    static final Duration PAUSE = Duration.ofSeconds(1);
    /** How long a round waits for a trial. */
    static final Duration PATIENCE = Duration.ofSeconds(2);
    /** Stands for the failure of a trial that has taken longer, until it has a result. */
    static final String UNFINISHED = "has not finished within " + PATIENCE.toSeconds() + " s";

    private static final Logger LOGGER = LoggerFactory.getLogger(PeerTrials.class);

    /** The open connection to {@code peer}. Its successor has another {@code number}, and so inherits no failure. */
    record Link(long peer, long number) {
        static Link of(PeerStats peer) {
            return new Link(peer.id(), peer.connection().connects());
        }
    }

    /** The member's connections. */
    interface Links {
        /** Without TLS, a member tries nothing. */
        Links NONE = new Links() {
            @Override
            public List<Link> open() {
                return List.of();
            }

            @Override
            public Object setup() {
                return this;
            }

            @Override
            public CompletableFuture<Optional<String>> tryConnection(long peer) {
                return CompletableFuture.completedFuture(Optional.empty());
            }

            @Override
            public void askToTry(long peer) {}
        };

        List<Link> open();

        /** Equals the former result, unless this member's TLS files, their validity or the peers' URLs have changed. */
        Object setup();

        /** Connects to {@code peer}, and returns the reason if that fails. */
        CompletableFuture<Optional<String>> tryConnection(long peer);

        /** Asks {@code peer} to try its own direction. */
        void askToTry(long peer);
    }

    private final EventLoop loop;
    private final Clock clock;
    private final Links links;
    private final Map<Link, String> failures = new HashMap<>();
    /** The trials without a result. The future of one is done once it is overdue. */
    private final Map<Link, CompletableFuture<Void>> underWay = new HashMap<>();
    /** The links whose trial began before the last round, and so perhaps with an older setup. */
    private final Set<Link> outdated = new HashSet<>();
    private Object setup;
    private boolean isPausing;
    /** The round that callers wait for, until it begins. */
    private @Nullable CompletableFuture<Void> coming;
    /** The last round that has begun. At first, the member's own connections stand for one. */
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private long lastNanos;
    /** When the last round that has ended began. */
    private long endedNanos;

    PeerTrials(EventLoop loop, Clock clock, Links links) {
        this.loop = loop;
        this.clock = clock;
        this.links = links;
        setup = links.setup();
        lastNanos = clock.nanos();
        endedNanos = lastNanos;
    }

    /** Begins a round if one is due. Called once a second. */
    void check() {
        Object now = links.setup();
        if (now.equals(setup)) {
            var _ = roundWithin(failures.isEmpty() ? INTERVAL : RECENT);
        } else {
            setup = now;
            links.open().forEach(link -> links.askToTry(link.peer()));
            var _ = nextRound();
        }
    }

    /** The end of a round that has begun less than {@code age} ago, or else of the next one. */
    CompletableFuture<Void> roundWithin(Duration age) {
        return coming == null && clock.nanos() - lastNanos < age.toNanos() ? last : nextRound();
    }

    /** Whether {@link #failure} knows each open link as of less than {@code age} ago. */
    boolean isKnownWithin(Duration age) {
        return clock.nanos() - endedNanos < age.toNanos() || links.open().isEmpty();
    }

    /** Why the last trial beside {@code link} has failed; empty if it has not. */
    String failure(Link link) {
        CompletableFuture<Void> trial = underWay.get(link);
        return failures.getOrDefault(link, trial != null && trial.isDone() ? UNFINISHED : "");
    }

    /** The end of a round that begins now, or after the pause. */
    CompletableFuture<Void> nextRound() {
        if (links.open().isEmpty()) {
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
        last = round;
        long begunNanos = clock.nanos();
        lastNanos = begunNanos;
        isPausing = true;
        loop.schedule(() -> {
            isPausing = false;
            maybeBegin();
        }, PAUSE.toNanos());
        List<Link> open = links.open();
        failures.keySet().retainAll(open);
        outdated.addAll(underWay.keySet());
        var _ = CompletableFuture
                .allOf(open.stream()
                        .map(link -> underWay.containsKey(link)
                                ? underWay.get(link)
                                : tryTwice(link))
                        .toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    endedNanos = begunNanos;
                    round.complete(null);
                });
    }

    /* One failure may be chance, such as a pause of either process. */
    private CompletableFuture<Void> tryTwice(Link link) {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        underWay.put(link, settled);
        loop.schedule(() -> settled.complete(null), PATIENCE.toNanos());
        var _ = links.tryConnection(link.peer())
                .thenComposeAsync(failure -> failure.isPresent()
                        ? links.tryConnection(link.peer())
                        : CompletableFuture.completedFuture(failure), loop)
                .thenAcceptAsync(failure -> {
                    ended(link, failure.orElse(""));
                    settled.complete(null);
                }, loop);
        return settled;
    }

    private void ended(Link link, String failure) {
        underWay.remove(link);
        if (outdated.remove(link) && links.open().contains(link)) {
            var _ = tryTwice(link);
        }
        if (failure.isEmpty() || !links.open().contains(link)) {
            failures.remove(link);
        } else if (failures.put(link, failure) == null) {
            LOGGER.warn(
                    "a new connection to a peer would fail. Fix the cause before you restart this member or that peer"
                            + " peer={} reason=\"{}\"",
                    Long.toHexString(link.peer()), failure.replace('"', '\''));
        }
    }
}
