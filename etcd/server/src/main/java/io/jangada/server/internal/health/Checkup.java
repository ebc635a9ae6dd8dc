// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.network.tls.TlsContexts;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftHost;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.time.TimerGrid;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes a member once a second, and whenever a caller asks. It judges the facts only for a caller. A background thread reads the store
 * and the files, one reading at a time. If that hangs or fails, the last reading counts. Thread-safe: the server loop does the work, and
 * publishes the facts.
 */
public final class Checkup {
    private static final Logger LOGGER = LoggerFactory.getLogger(Checkup.class);
    private static final int TICKS_PER_REPORT = 10;
    /** How long a report waits for the reading. */
    static final Duration PATIENCE = Duration.ofMillis(500);

    private final EventLoop loop;
    private final Clock clock;
    private final Executor background;
    private final Supplier<Stored> reading;
    private final Function<Stored, Facts> observing;
    private final PeerTrials trials;
    private Stored stored = Stored.UNKNOWN;
    private boolean isReading;
    /** The facts that callers wait for. */
    private @Nullable CompletableFuture<Facts> coming;
    /** Written by the server loop, read by any thread. */
    private volatile Supplier<Report> latest;

    /**
     * @param reading may block
     * @param observing runs on {@code loop}
     */
    Checkup(EventLoop loop, Clock clock, Executor background, Supplier<Stored> reading,
            Function<Stored, Facts> observing, PeerTrials trials, Report first) {
        this.loop = loop;
        this.clock = clock;
        this.background = background;
        this.reading = reading;
        this.observing = observing;
        this.trials = trials;
        latest = () -> first;
    }

    /**
     * Begins to judge {@code member}. It ends with the member's loop.
     *
     * @param tls the member's TLS files for {@code clients} and {@code peers}, as far as it has them
     * @param background may block
     * @param clients gets its ticks from the judgement
     */
    public static Checkup start(LocalMember member, RaftHost host, Map<String, TlsContexts> tls,
            Executor background, Scheduler scheduler, RecentClients clients,
            FormerPeers formerPeers) {
        PeerTrials trials = PeerTrials.of(host.network(), tls.containsKey("peers"), member.loop());
        Observation observation = new Observation(member, host, scheduler, clients, trials,
                formerPeers);
        Checkup checkup = new Checkup(member.loop(), member::nanos, background,
                () -> Stored.read(member, tls),
                observation::facts, trials, Report.empty(member.memberId()));
        member.loop().execute(() -> checkup.tick(0, observation::tick));
        member.loop().execute(trials::repeat);
        return checkup;
    }

    void tick(int ticks, Runnable each) {
        loop.schedule(() -> tick((ticks + 1) % TICKS_PER_REPORT, each),
                TimerGrid.delayNanos(clock.nanos(), History.TICK.toNanos()));
        each.run();
        if (ticks == 0) {
            var _ = next();
        }
    }

    /** The report of the last second. */
    public Report latest() {
        return latest.get();
    }

    /** A new report, within {@link #PATIENCE}. The server loop completes it. */
    public CompletableFuture<Report> fresh() {
        return CompletableFuture.completedFuture(this)
                .thenComposeAsync(self -> self.next().thenApply(Facts::judge), loop);
    }

    /** A new report, after the member has tried new connections to its peers. The server loop completes it. */
    CompletableFuture<Report> afterTrials() {
        return CompletableFuture.completedFuture(trials)
                .thenComposeAsync(PeerTrials::nextRound, loop)
                .thenCompose(_ -> fresh());
    }

    private CompletableFuture<Facts> next() {
        if (coming != null) {
            return coming;
        }
        CompletableFuture<Facts> next = new CompletableFuture<>();
        coming = next;
        if (isReading || !beginReading(next)) {
            observe(next);
        } else {
            loop.schedule(() -> observe(next), PATIENCE.toNanos());
        }
        return next;
    }

    private boolean beginReading(CompletableFuture<Facts> next) {
        try {
            var _ = CompletableFuture.supplyAsync(reading, background)
                    .whenCompleteAsync((read, failure) -> {
                        isReading = false;
                        if (failure == null) {
                            stored = read;
                        } else { // The member stops, or its state is damaged and it starts again.
                            LOGGER.debug(
                                    "health check failed to read the store and files, using the previous values",
                                    failure);
                        }
                        observe(next);
                    }, loop);
            isReading = true;
        } catch (RejectedExecutionException _) {
            return false;
        }
        return true;
    }

    private void observe(CompletableFuture<Facts> next) {
        if (!next.isDone()) {
            coming = null;
            Facts facts = observing.apply(stored);
            latest = facts::judge;
            next.complete(facts);
        }
    }
}
