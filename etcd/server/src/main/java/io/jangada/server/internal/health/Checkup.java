// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.network.HostPort;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tls.TlsContexts;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftHost;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.time.TimerGrid;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes a member once a second, and whenever a caller asks. It judges the facts only for a caller. A background thread reads the store
 * and the files, one reading at a time. If that hangs or fails, the last reading counts. While the member applies nothing and nobody asks,
 * only every fifth observation has a new reading. Thread-safe: the server loop does the work, and publishes the facts.
 */
public final class Checkup {
    private static final Logger LOGGER = LoggerFactory.getLogger(Checkup.class);
    private static final int TICKS_PER_REPORT = 10;
    private static final int IDLE_REPORTS_PER_READING = 5;
    /** How long a report waits for the reading. */
    static final Duration PATIENCE = Duration.ofMillis(500);

    /** While a console is open, the trials get no older than this: the interval, a round, and the time until the next report. */
    private static final Duration SHOWN_TRIAL_AGE_MAX = PeerTrials.RECENT.plus(PeerTrials.PATIENCE)
            .plusSeconds(3);

    /** Takes the {@linkplain #latest latest report} again and again. */
    public enum Reader {
        CONSOLE(PeerTrials.RECENT),
        /** Scrapes never end, and the alert for a warning waits ten minutes. */
        METRICS(Duration.ofMinutes(1));

        private final Duration trialAgeMax;

        Reader(Duration trialAgeMax) {
            this.trialAgeMax = trialAgeMax;
        }
    }

    private final EventLoop loop;
    private final Clock clock;
    private final Executor background;
    private final Supplier<Stored> reading;
    private final LongSupplier applied;
    private final Function<Stored, Facts> observing;
    private final PeerTrials trials;
    /** The strictest reader since the last tick. Set by any thread, cleared by the server loop. */
    private final AtomicReference<@Nullable Reader> reader = new AtomicReference<>();
    private Stored stored = Stored.UNKNOWN;
    /** The applied index when the last reading began. */
    private long readIndex;
    private int reportsUntilReading;
    private boolean isReading;
    /** The facts that callers wait for. */
    private @Nullable CompletableFuture<Facts> coming;
    /** Written by the server loop, read by any thread. */
    private volatile Supplier<Report> latest;
    /** Written by the server loop after {@link #latest}, and read by any thread before it. */
    private volatile boolean hasRecentTrials = true;

    /**
     * @param reading may block
     * @param applied the member's applied index
     * @param observing runs on {@code loop}
     */
    Checkup(EventLoop loop, Clock clock, Executor background, Supplier<Stored> reading,
            LongSupplier applied, Function<Stored, Facts> observing, PeerTrials trials,
            Report first) {
        this.loop = loop;
        this.clock = clock;
        this.background = background;
        this.reading = reading;
        this.applied = applied;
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
            Predicate<HostPort> dialsWithTls, Executor background, Scheduler scheduler,
            RecentClients clients,
            FormerPeers formerPeers) {
        PeerTrials trials = new PeerTrials(member.loop(), member::nanos,
                links(host, tls.get("peers"), dialsWithTls));
        Observation observation = new Observation(member, host, scheduler, clients, trials,
                formerPeers);
        Checkup checkup = new Checkup(member.loop(), member::nanos, background,
                () -> Stored.read(member, tls), () -> member.status().applied(),
                observation::facts, trials, Report.empty(member.memberId()));
        member.loop().execute(() -> checkup.tick(0, observation::tick));
        return checkup;
    }

    private static PeerTrials.Links links(RaftHost host, @Nullable TlsContexts tls,
            Predicate<HostPort> dialsWithTls) {
        if (tls == null || !(host.network() instanceof TcpNetwork tcp)) {
            return PeerTrials.Links.NONE;
        }
        return new PeerLinks(tcp, tls, dialsWithTls, InstantSource.system(), peer -> {
            var _ = host.ask(peer, new ServerQuestion.TryConnections().encode(),
                    PeerTrials.PATIENCE);
        });
    }

    void tick(int ticks, Runnable each) {
        loop.schedule(() -> tick((ticks + 1) % TICKS_PER_REPORT, each),
                TimerGrid.delayNanos(clock.nanos(), History.TICK.toNanos()));
        each.run();
        Reader waiting = reader.getAndSet(null);
        if (waiting != null) {
            reportsUntilReading = 0;
            var _ = trials.roundWithin(waiting.trialAgeMax);
        }
        if (ticks == 0) {
            report();
        }
    }

    private void report() {
        trials.check();
        if (--reportsUntilReading <= 0 || applied.getAsLong() != readIndex) {
            var _ = next();
        } else {
            var _ = observe();
        }
    }

    /** The report of the last second. If its reading or its trials are old, the member renews them for the next reports. */
    public Report latest(Reader asking) {
        reader.updateAndGet(other -> other == Reader.CONSOLE ? other : asking);
        return latest.get();
    }

    /** The {@link #latest} report for the console; empty if it has no finding, but rests on old trials. */
    public Optional<Report> latestToShow() {
        boolean isRecent = hasRecentTrials;
        return Optional.of(latest(Reader.CONSOLE))
                .filter(report -> isRecent || !report.findings().isEmpty());
    }

    /** A new report, after the end of a recent round of trials. The server loop completes it. */
    public CompletableFuture<Report> fresh() {
        return afterRoundWithin(PeerTrials.RECENT);
    }

    /** Tries new connections to the peers, because the setup of one has changed. Any thread. */
    public void peerChanged() {
        loop.execute(() -> {
            var _ = trials.nextRound();
        });
    }

    /** A new report, after the member has tried new connections to its peers. The server loop completes it. */
    CompletableFuture<Report> afterTrials() {
        return afterRoundWithin(Duration.ZERO);
    }

    private CompletableFuture<Report> afterRoundWithin(Duration age) {
        return CompletableFuture.completedFuture(age).thenComposeAsync(trials::roundWithin, loop)
                .thenCompose(_ -> next()).thenApply(Facts::judge);
    }

    private CompletableFuture<Facts> next() {
        if (coming != null) {
            return coming;
        }
        CompletableFuture<Facts> next = new CompletableFuture<>();
        coming = next;
        if (isReading || !beginReading(next)) {
            answer(next);
        } else {
            loop.schedule(() -> answer(next), PATIENCE.toNanos());
        }
        return next;
    }

    private boolean beginReading(CompletableFuture<Facts> next) {
        long index = applied.getAsLong();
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
                        answer(next);
                    }, loop);
            isReading = true;
            readIndex = index;
            reportsUntilReading = IDLE_REPORTS_PER_READING;
        } catch (RejectedExecutionException _) {
            return false;
        }
        return true;
    }

    private void answer(CompletableFuture<Facts> next) {
        if (!next.isDone()) {
            coming = null;
            next.complete(observe());
        }
    }

    private Facts observe() {
        Facts facts = observing.apply(stored);
        latest = facts::judge;
        hasRecentTrials = trials.isKnownWithin(SHOWN_TRIAL_AGE_MAX);
        return facts;
    }
}
