// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Our own, with real disks and sockets. */
@Tag("slow")
class ReplicationSystemTest {
    private static final int PROPOSALS = 100;

    @ParameterizedTest
    @EnumSource
    void everyMemberAppliesEveryProposal(Caller caller, @TempDir Path directory)
            throws Exception {
        // The other systems may lose their leader on a busy machine.
        try (ReplicatedGroup group = ReplicationSystem.JANGADA.open(directory.resolve("group"), 16,
                caller)) {
            CountDownLatch over = new CountDownLatch(PROPOSALS);
            AtomicInteger applied = new AtomicInteger();
            for (int i = 0; i < PROPOSALS; i++) {
                group.propose(done -> {
                    applied.addAndGet(done ? 1 : 0);
                    over.countDown();
                });
            }
            assertThat(over.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(applied).hasValue(PROPOSALS);
            SystemRun.awaitAgreement(group, PROPOSALS);
            assertThat(group.applied()).containsExactly(PROPOSALS, PROPOSALS, PROPOSALS);
        }
    }
}
