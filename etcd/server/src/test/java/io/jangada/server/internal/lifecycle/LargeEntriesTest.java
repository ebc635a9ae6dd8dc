// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with room for ten deleted keys meets entries that delete a hundred. */
class LargeEntriesTest {
    private static final long LEASE = 7;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void memberThatMayStartOverStopsBeforeTheEntry(int version) {
        try (AppliedLog log = filled(version, true)) {
            for (var request : List.of(AppliedLog.deletion(), AppliedLog.revoke(LEASE))) {
                assertThatThrownBy(() -> log.apply(request))
                        .isInstanceOf(LargeEntries.TooLargeException.class)
                        .hasMessageContaining("6100 bytes");
            }
            assertThat(AppliedLog.count(log.store())).isEqualTo(100);
        }
    }

    @Test
    void memberThatMustKeepItsLogAppliesTheEntry() {
        try (AppliedLog log = filled(Applier.VERSION, false)) {
            log.accept(AppliedLog.deletion());
            assertThat(AppliedLog.count(log.store())).isZero();
        }
    }

    @Test
    void memberThatReachesItsPeersOnlyAfterTheWarningStillStartsOver() {
        LargeEntries large = new LargeEntries(1, List.of(false, true).iterator()::next);
        large.check(2);
        assertThatThrownBy(() -> large.check(3)).isInstanceOf(LargeEntries.TooLargeException.class);
    }

    private static AppliedLog filled(int version, boolean mayStartOver) {
        LargeEntries large = new LargeEntries(6_100, () -> mayStartOver);
        AppliedLog log = new AppliedLog(version, new ApplyObserver() {
            @Override
            public void entryHolds(long bytes) {
                large.check(bytes);
            }
        });
        log.accept(AppliedLog.grant(LEASE, 60));
        log.fill(100, 1, LEASE);
        return log;
    }
}
