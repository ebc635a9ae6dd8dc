// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.services.health;

import io.jangada.network.tls.TlsContexts;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftHost;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.services.load.RecentClients;
import io.jangada.server.internal.shared.text.Loggers;
import io.jangada.server.member.LocalMember;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Judges a member once a second, and whenever a caller asks. A background thread reads the store and the files, one reading at a time. If
 * that hangs or fails, the judgement goes on with the last reading. Thread-safe: the server loop does the work, and publishes the report.
 */
public final class Checkup {
    private static final Logger LOGGER = Loggers.named("internal.health.Checkup");
    private static final int TICKS_PER_REPORT = 10;
    /** How long a report waits for the reading. */
    static final Duration PATIENCE = Duration.ofMillis(500);

    private final EventLoop loop;
    private final Executor background;
    private final Supplier<Stored> reading;
    private final Function<Stored, Facts> observing;
    private final PeerTrials trials;
    private Stored stored = Stored.UNKNOWN;
    private boolean isReading;
    /** The report that callers wait for. */
    private @Nullable CompletableFuture<Report> coming;
    /** Written by the server loop, read by any thread. */
    private volatile Report latest;

    /**
     * @param reading may block
     * @param observing runs on {@code loop}
     */
    Checkup(EventLoop loop, Executor background, Supplier<Stored> reading,
            Function<Stored, Facts> observing, PeerTrials trials, Report first) {
        this.loop = loop;
        this.background = background;
        this.reading = reading;
        this.observing = observing;
        this.trials = trials;
        latest = first;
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
        Checkup checkup = new Checkup(member.loop(), background, () -> Stored.read(member, tls),
                observation::facts, trials, Report.empty(member.memberId()));
        member.loop().execute(() -> checkup.tick(0, observation::tick));
        member.loop().execute(trials::repeat);
        return checkup;
    }

    void tick(int ticks, Runnable each) {
        loop.schedule(() -> tick((ticks + 1) % TICKS_PER_REPORT, each), History.TICK.toNanos());
        each.run();
        if (ticks == 0) {
            var unusedEnd = next();
        }
    }

    /** The report of the last second. */
    public Report latest() {
        return latest;
    }

    /** A new report, within {@link #PATIENCE}. The server loop completes it. */
    public CompletableFuture<Report> fresh() {
        return CompletableFuture.completedFuture(this).thenComposeAsync(Checkup::next, loop);
    }

    /** A new report, after the member has tried new connections to its peers. The server loop completes it. */
    CompletableFuture<Report> afterTrials() {
        return CompletableFuture.completedFuture(trials)
                .thenComposeAsync(PeerTrials::nextRound, loop)
                .thenCompose(ended -> fresh());
    }

    private CompletableFuture<Report> next() {
        if (coming != null) {
            return coming;
        }
        CompletableFuture<Report> next = new CompletableFuture<>();
        coming = next;
        if (isReading || !beginReading(next)) {
            judge(next);
        } else {
            loop.schedule(() -> judge(next), PATIENCE.toNanos());
        }
        return next;
    }

    private boolean beginReading(CompletableFuture<Report> next) {
        try {
            var unusedEnd = CompletableFuture.supplyAsync(reading, background)
                    .whenCompleteAsync((read, failure) -> {
                        isReading = false;
                        if (failure == null) {
                            stored = read;
                        } else { // The member stops, or its state is damaged and it starts again.
                            LOGGER.debug("store and files not read for the judgement of health",
                                    failure);
                        }
                        judge(next);
                    }, loop);
            isReading = true;
        } catch (RejectedExecutionException stopping) {
            return false;
        }
        return true;
    }

    private void judge(CompletableFuture<Report> next) {
        if (!next.isDone()) {
            coming = null;
            latest = observing.apply(stored).judge();
            next.complete(latest);
        }
    }
}
