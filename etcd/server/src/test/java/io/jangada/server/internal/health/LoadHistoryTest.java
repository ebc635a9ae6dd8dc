// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.KVGrpc;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.sizes.Sizes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** The findings and log lines about load, with a real scheduler in virtual time. */
class LoadHistoryTest {
    private long nanos = -TimeUnit.DAYS.toNanos(1);
    private final Scheduler scheduler = new Scheduler(new Capacities(Sizes.ofProcess(),
            new ClientLimits(1 << 20, 1 << 20, 1 << 20, Duration.ZERO, 0, 1, Map.of(),
                    ClientLimits.DEFAULT.warningRequestDuration())),
            () -> nanos);
    private final RecentClients clients = new RecentClients(scheduler::clients, () -> nanos);
    private final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
    private final LoadHistory history = new LoadHistory(clients,
            new RefusalLog(new SubstituteLogger("load", logged, false), nanos));

    private Ticket call(String user) {
        return scheduler.openCall(new ClientName(ClientName.Kind.USER, user), user, () -> {});
    }

    private Ticket askForAll(String user, Lane lane) {
        Ticket ticket = call(user);
        ticket.ask(lane, ticket.capacity(lane), Runnable::run, _ -> {});
        return ticket;
    }

    private Report after(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        Observed member = new Observed();
        member.load = history.observe(nanos, scheduler.load());
        return member.facts().judge();
    }

    private static List<String> texts(Report report) {
        return report.forAdministrator().findings().stream().map(Finding::text).toList();
    }

    @Test
    void shortWaitsAreNoFinding() {
        Ticket holder = askForAll("ann", Lane.LARGE_RESPONSES);
        for (int i = 0; i < 100; i++) {
            Ticket next = askForAll("ann", Lane.LARGE_RESPONSES);
            assertThat(after(999).findings()).isEmpty();
            holder.close();
            holder = next;
        }
        assertThat(logged).isEmpty();
    }

    @Test
    void waitDuringAPauseOfTheProcessIsNoFinding() {
        Ticket holder = askForAll("ann", Lane.LARGE_RESPONSES);
        askForAll("bob", Lane.LARGE_RESPONSES);

        assertThat(after(5_000).findings()).isEmpty();
        holder.close();
        assertThat(after(1_000).findings()).isEmpty();
    }

    @Test
    void longWaitNamesTheResourceAndItsHolderForAMinute() {
        Ticket holder = askForAll("ann", Lane.LARGE_RESPONSES);
        askForAll("bob", Lane.LARGE_RESPONSES);
        after(1_000);
        after(1_000);
        holder.close();

        assertThat(texts(after(59_000))).containsExactly(
                "m1 made requests wait 2 s for memory for large responses in the last minute;"
                        + " the heaviest client was user \"ann\"");
        assertThat(after(1_000).findings()).isEmpty();
    }

    @Test
    void findingSaysIfAClientWaitsOnlyForItself() {
        Ticket first = call("ann");
        first.ask(Lane.LARGE_RESPONSES, first.capacity(Lane.LARGE_RESPONSES) - 1, Runnable::run,
                _ -> {});
        askForAll("ann", Lane.LARGE_RESPONSES);
        after(1_000);

        assertThat(texts(after(1_000))).singleElement().asString()
                .contains("reached its per-client limit");
    }

    /* After the refusal, the modest client is the one that holds most. */
    @Test
    void refusalNamesTheRefusedClientForAMinute() {
        call("modest").hold(1_000);
        Ticket heavy = call("heavy");
        heavy.hold(heavy.capacity(Lane.OPEN_CALLS));
        after(1_000);

        assertThat(texts(after(59_000))).containsExactly(
                "m1 refused requests in the last minute: it ran out of memory for connections,"
                        + " calls and watchers; most refusals went to user \"heavy\"");
        assertThat(after(1_000).findings()).isEmpty();
    }

    @Test
    void onlyTheAdministratorsReportNamesClients() {
        askForAll("secret", Lane.LONG_READS);
        askForAll("secret", Lane.LONG_READS).countRefusal(Lane.LONG_READS);
        after(1_000);

        Report report = after(1_000);

        assertThat(texts(report)).hasSize(2).allMatch(text -> text.contains("secret"));
        assertThat(report.json().toString()).contains("threads for long reads")
                .doesNotContain("secret");
        assertThat(report.gauges()).containsEntry("load", 1);
    }

    @Test
    void clientAboveItsRateStillReachesTheDiagnosis() {
        Ticket ticket = call("ann");
        assertThat(ticket.isWithinRate(KVGrpc.getPutMethod())).isTrue();
        assertThat(ticket.isWithinRate(KVGrpc.getPutMethod())).isFalse();

        assertThat(ticket.isWithinRate(ReportService.CLIENTS)).isTrue();
        assertThat(ticket.isWithinRate(ReportService.FINDINGS)).isTrue();
        assertThat(texts(after(1))).singleElement().asString().contains("a rate limit was reached");
    }

    @Test
    void logCountsAllRefusalsInOneLinePerTenSeconds() {
        for (int second = 0; second < 60; second++) {
            if (second < 15) {
                call("ann").countRefusal(Lane.LONG_READS);
            }
            after(1_000);
        }

        assertThat(logged).extracting(line -> line.getArguments().get(0)).containsExactly(1L,
                10L, 4L);
        assertThat(logged.element().getArguments()).contains("long_reads", "user \"ann\"");
    }
}
