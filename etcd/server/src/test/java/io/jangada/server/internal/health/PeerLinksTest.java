// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.tcp.TcpIdentity;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.network.tls.SelfSigned;
import io.jangada.network.tls.TlsContexts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code CertificateChangesTest} has the changes of files and URLs. */
@Tag("slow")
class PeerLinksTest {
    private final TcpRuntime runtime = TcpRuntime.standalone();
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");

    @AfterEach
    void stop() {
        runtime.shutdown();
    }

    @Test
    void setupChangesWhenACertificateExpires(@TempDir Path folder) throws IOException {
        InstantSource clock = () -> now;
        TlsContexts tls = TlsContexts.open(
                SelfSigned.in(folder, List.of(), Duration.ofDays(2), clock), Runnable::run, clock);
        var links = new PeerLinks(
                new TcpNetwork(new TcpIdentity(7, 1), List.of(), TcpLimits.DEFAULTS, runtime), tls,
                _ -> true, clock, _ -> {});
        Object first = links.setup();

        now = now.plus(Duration.ofDays(2));
        assertThat(links.setup()).isEqualTo(first);

        now = now.plusSeconds(1);
        assertThat(links.setup()).isNotEqualTo(first);
    }
}
