// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.sizes.Sizes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The list of the heaviest clients, with a real scheduler in virtual time. */
class RecentClientsTest {
    private long nanos = -TimeUnit.DAYS.toNanos(1);
    private final Scheduler scheduler = new Scheduler(new Capacities(Sizes.ofProcess(),
            new ClientLimits(1 << 20, 1 << 20, 1 << 20, Duration.ZERO, 0, 0, Map.of(),
                    ClientLimits.DEFAULT.warningRequestDuration())),
            () -> nanos);
    private final RecentClients clients = new RecentClients(scheduler::clients, () -> nanos);

    private Ticket call(String user) {
        return scheduler.openCall(new ClientName(ClientName.Kind.USER, user), user, () -> {});
    }

    private void request(String user, long receivedBytes, long sentBytes) {
        Ticket ticket = call(user);
        ticket.received(receivedBytes);
        ticket.sent(sentBytes);
        ticket.close();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanos += TimeUnit.SECONDS.toNanos(1);
            clients.tick();
        }
    }

    private List<String> names(ClientOrder order) {
        return clients.top(order).clients().stream().map(TopClients.Row::name).toList();
    }

    @Test
    void onlyRecentLoadCounts() {
        request("gone", 0, 1L << 40);
        request("calm now", 0, 1L << 40);
        pass(19);
        assertThat(names(ClientOrder.LOAD)).contains("gone");

        request("calm now", 1, 2);
        request("busy now", 3, 4_000);
        pass(1);

        assertThat(clients.top(ClientOrder.LOAD)).isEqualTo(new TopClients(10_000, 2, List.of(
                new TopClients.Row("user", "busy now", 0, 1, 3, 4_000, 0, 0, 0, 0),
                new TopClients.Row("user", "calm now", 0, 1, 1, 2, 0, 0, 0, 0))));
    }

    @Test
    void frozenClientStaysAheadOfAModestOne() {
        call("frozen").hold(1 << 20);
        for (int i = 0; i < 60; i++) {
            request("modest", 1_000, 1_000);
            pass(1);
        }

        assertThat(names(ClientOrder.LOAD)).containsExactly("frozen", "modest");
    }

    @Test
    void eachOrderHasItsOwnFigure() {
        request("load", 900_000, 900_000);
        request("requests", 0, 0);
        request("requests", 0, 0);
        request("in", 1_000_000, 0);
        request("out", 0, 1_000_000);
        Ticket holder = call("memory");
        holder.hold(1_000);
        holder.ask(Lane.LONG_READS, holder.capacity(Lane.LONG_READS), Runnable::run, _ -> {});
        call("waited").ask(Lane.LONG_READS, 1, Runnable::run, _ -> {});
        call("refused").countRefusal(Lane.LONG_READS);
        pass(1);

        assertThat(ClientOrder.labels())
                .allSatisfy(label -> assertThat(names(ClientOrder.labelled(label).orElseThrow()))
                        .startsWith(label));
    }

    @Test
    void clientThatTheSchedulerHasDroppedCountsFromZero() {
        request("back", 1_000, 0);
        pass(20);
        for (int i = 0; i < 2_000; i++) {
            request("other " + i, 0, 0);
        }
        request("back", 7, 0);

        assertThat(clients.top(ClientOrder.IN).clients().get(0))
                .isEqualTo(new TopClients.Row("user", "back", 0, 1, 7, 0, 0, 0, 0, 0));
    }

    @Test
    void longestListIsASmallResponse() {
        for (int i = 0; i < 100; i++) {
            request("<".repeat(10_000) + i, 1L << 40, 1L << 40);
        }

        TopClients top = clients.top(ClientOrder.LOAD);

        assertThat(top.clientCount()).isEqualTo(100);
        assertThat(top.clients()).hasSize(20)
                .allMatch(row -> row.name().equals("<".repeat(100) + "..."));
        assertThat(top.json().getBytes(StandardCharsets.UTF_8))
                .hasSizeLessThan(Lane.SMALL_BYTES_MAX);
        assertThat(TopClients.parse(top.json())).isEqualTo(top);
    }

    @Test
    void nameStaysOneVisibleLine() {
        request("João\u001b[2J\n\"\\" + Character.toString(0x202e) + Character.toString(0x200b), 0,
                0);

        assertThat(names(ClientOrder.LOAD))
                .containsExactly("João\\u001b[2J\\n\\\"\\\\\\u202e\\u200b");
    }
}
