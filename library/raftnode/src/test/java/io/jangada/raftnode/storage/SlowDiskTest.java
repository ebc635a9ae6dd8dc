// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowDiskTest {
    private long forcingNanos;
    private final List<Long> told = new ArrayList<>();
    private final SlowDisk disk = new SlowDisk(() -> forcingNanos, told::add);

    private void check(long nanos) {
        forcingNanos = nanos;
        disk.check();
    }

    @Test
    void aForceThatHangsIsToldWhileItHangsAndOnce() {
        check(0);
        check(SlowDisk.SLOW_NANOS - 1);
        assertThat(told).isEmpty();
        check(SlowDisk.SLOW_NANOS);
        check(10 * SlowDisk.SLOW_NANOS);
        assertThat(told).containsExactly(SlowDisk.SLOW_NANOS);
    }

    @Test
    void theNextSlowForceIsToldAgain() {
        check(SlowDisk.SLOW_NANOS);
        check(0);
        check(2 * SlowDisk.SLOW_NANOS);
        assertThat(told).containsExactly(SlowDisk.SLOW_NANOS, 2 * SlowDisk.SLOW_NANOS);
    }
}
