// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.health.HealthGrpc;
import io.jangada.server.config.ClientLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how many requests pass, with a clock that the test controls. */
class RatesTest {
    private long nanos = Long.MAX_VALUE - 5; // Close to the overflow of the clock.
    private final Rates rates = new Rates(new ClientLimits(1, 1, 1, Duration.ZERO, 0, 4,
            Map.of("Range", 6), ClientLimits.DEFAULT.warningRequestDuration()), () -> nanos);

    private int passing(String user, String method, int attempts) {
        int passed = 0;
        for (int i = 0; i < attempts; i++) {
            passed += rates.passes(new ClientName(ClientName.Kind.USER, user), method) ? 1 : 0;
        }
        return passed;
    }

    @Test
    void oneSecondsRequestsPassAtOnceAndLaterOnesAtTheRate() {
        assertThat(passing("u", "Put", 100)).isEqualTo(4);
        nanos += Duration.ofMillis(500).toNanos();
        assertThat(passing("u", "Put", 100)).isEqualTo(2);
        nanos += Duration.ofSeconds(100).toNanos();
        assertThat(passing("u", "Put", 100)).isEqualTo(4);
    }

    @Test
    void usersHaveSeparateRatesAndShareTheRateOfAMethod() {
        assertThat(passing("u", "Range", 100)).isEqualTo(4);
        assertThat(passing("v", "Range", 100)).isEqualTo(2);
        assertThat(passing("v", "Put", 100)).isEqualTo(2);
    }

    @Test
    void probesAreNotRateLimited() {
        assertThat(List.of(HealthGrpc.getCheckMethod(), HealthGrpc.getWatchMethod(),
                HealthGrpc.getListMethod(), MaintenanceGrpc.getStatusMethod()))
                .noneMatch(rates::limits);
        assertThat(rates.limits(KVGrpc.getRangeMethod())).isTrue();
    }

    @Test
    void numberOfUsersWithASeparateRateIsLimited() {
        assertThat(passing("first", "Put", 5)).isEqualTo(4);
        for (int i = 0; i <= Rates.CLIENTS_MAX; i++) {
            assertThat(rates.passes(new ClientName(ClientName.Kind.USER, "user " + i), "Put"))
                    .isTrue();
        }
        assertThat(rates.passes(new ClientName(ClientName.Kind.USER, "first"), "Put")).isTrue();
    }
}
