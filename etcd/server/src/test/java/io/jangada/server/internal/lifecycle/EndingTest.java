// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the order of events when a member stops. */
class EndingTest {
    private final Ending ending = new Ending(Runnable::run,
            new StopExceptions(reason -> new Exception(reason.message()),
                    _ -> Optional.empty()),
            () -> CompletableFuture.completedFuture(null));

    /** A timer that still runs during the stop may find the store closed. */
    @Test
    void failureDuringAStopIsIgnored() {
        ending.served();
        ending.closing();
        ending.failed(new IllegalStateException("store is closed"));
        assertThat(ending.stopped()).isNotDone();
        ending.closed();
        assertThat(ending.stopped()).isCompleted();
        assertThat(ending.ready()).isCompleted();
    }

    @Test
    void readyFailsIfTheMemberStopsBeforeItServes() {
        ending.closing();
        ending.closed();
        assertThat(ending.stopped()).isCompleted();
        assertThat(ending.ready()).isCompletedExceptionally();
    }
}
