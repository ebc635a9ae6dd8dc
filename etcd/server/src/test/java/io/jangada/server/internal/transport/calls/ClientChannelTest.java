// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.auth.AuthState;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.JwtTokens;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.sizes.Sizes;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for which client a call and a connection count. */
class ClientChannelTest {
    private final Scheduler scheduler = new Scheduler(
            new Capacities(new Sizes(0, 4 << 20, 2), ClientLimits.DEFAULT), () -> 0);
    /** A store that has not recovered has authentication on. */
    private final ClientChannels channels = new ClientChannels(scheduler, new AuthStore(), true);

    @Test
    void callCountsForTheUserOfItsTokenAndOtherwiseForItsAddress(@TempDir Path folder)
            throws Exception {
        JwtTokens tokens = JwtTokens.open(new AuthConfig.Jwt(Optional.empty(),
                Optional.of(Files.writeString(folder.resolve("key"), "secret")),
                "HS256", Duration.ofHours(1)), InstantSource.fixed(Instant.EPOCH));
        channels.resolveWith(tokens);
        EmbeddedChannel proxy = connect();
        AuthState users = new AuthStore().state();
        String alice = tokens.give("alice", users).orElseThrow();

        for (String token : List.of(alice, alice, "invented",
                tokens.give("bob", users).orElseThrow(),
                alice)) {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
            ClientChannel.openCall(proxy, headers, () -> {}).close();
        }

        assertThat(scheduler.clients())
                .map(one -> one.name().kind() + " " + one.name().text() + " " + one.requests())
                .containsExactly("ADDRESS local 1", "USER alice 3", "USER bob 1");
    }

    @Test
    void connectionsBeyondTheMemoryAreClosedAndTheOldOnesStay() {
        List<EmbeddedChannel> all = Stream.generate(this::connect).limit(500).toList();
        all.forEach(EmbeddedChannel::runPendingTasks);

        assertThat(all).filteredOn(EmbeddedChannel::isOpen).hasSizeLessThan(400)
                .contains(all.get(0));
        all.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertThat(scheduler.clients()).allMatch(one -> one.heldBytes() == 0);
    }

    @Test
    void longHeadersCloseTheConnectionThatHoldsMostAndNotTheNextOne() {
        EmbeddedChannel heavy = connect();
        EmbeddedChannel next = connect();
        Ticket call = ClientChannel.openCall(next, new Metadata(), () -> {});
        ClientChannel.of(heavy).orElseThrow()
                .holdHeaders((int) call.capacity(Lane.OPEN_CALLS) - 40_000);
        ClientChannel.of(next).orElseThrow().holdHeaders(50_000);
        List.of(heavy, next).forEach(EmbeddedChannel::runPendingTasks);
        assertThat(heavy.isOpen()).isFalse();
        assertThat(next.isOpen()).isTrue();
    }

    private EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channels.add(channel);
        return channel;
    }
}
