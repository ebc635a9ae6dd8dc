// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.Warnings;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LinkLogTest {
    private final Warnings warnings = new Warnings(PeerLink.class.getName());
    private Instant now = Instant.EPOCH;
    private final LinkLog log = new LinkLog(2, () -> now);

    @AfterEach
    void close() {
        warnings.close();
    }

    @Test
    void peerHasAMinuteToStart() {
        now = now.plusSeconds(59);
        log.disconnected("Connection refused");
        assertThat(warnings.lines()).isEmpty();

        now = now.plusSeconds(1);
        log.disconnected("Connection refused");
        log.disconnected("Connection refused");

        assertThat(warnings.lines()).containsExactly(
                "not connected to a peer, trying again peer=2 reason=\"Connection refused\"");
    }

    @Test
    void wordsOfTheOtherEndStayInOneField() {
        log.rejected();

        log.disconnected("no\" error=\"another");

        assertThat(warnings.lines()).singleElement().asString()
                .endsWith(" reason=\"no' error='another\"");
    }

    @Test
    void eachLossOfAPeerCausesAWarningAtOnce() {
        for (int i = 0; i < 2; i++) {
            log.connected("there");
            log.disconnected("closed");
        }

        assertThat(warnings.lines()).hasSize(2);
    }
}
