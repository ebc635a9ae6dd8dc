// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.internal.Failure;
import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.IoThreads;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.network.HostPort;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which replies let a client do without the answer of an unreachable host. */
class AbsenceTest {
    private static final HostAddress SEED = new HostAddress(1, new HostPort("127.0.0.1", 1));
    private static final HostAddress DOWN = new HostAddress(2, new HostPort("127.0.0.1", 2));

    private final IoThreads threads = new IoThreads("unused");

    @AfterEach
    void close() {
        threads.close();
    }

    @Test
    void onlyAHostThatStillHasAGroupRetiresAnother() {
        assertThat(isRuledOut(Set.of(2L))).isTrue();
        assertThat(isRuledOut(Set.of(1L, 2L))).isFalse();
    }

    @Test
    void hostOfAnOlderReleaseRetiresNone() {
        assertThat(isRuledOut(Set.of())).isFalse();
    }

    private boolean isRuledOut(Set<Long> retired) {
        Hosts hosts = new Hosts(new Dialer(threads, 7, null, 1, Dialer.SYSTEM_NAMES),
                List.of(SEED.address()));
        hosts.of(SEED).connected(SEED.memberId());
        hosts.of(DOWN).disconnected(new Outcome.Failed(Failure.UNREACHABLE, "down"));
        Absence absence = new Absence(new Route(9, hosts));
        absence.denied(hosts.of(SEED), new Placement(0, 0, List.of(SEED, DOWN), retired));
        return absence.rulesOut(hosts.of(DOWN));
    }
}
