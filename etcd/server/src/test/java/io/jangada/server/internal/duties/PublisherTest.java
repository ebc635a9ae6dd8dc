// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.duties;

import static io.jangada.server.internal.apply.AppliedLog.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.apply.EntryMemory;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.turns.OneVoter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublisherTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 250, 499})
    void lateEntryOfAnEarlierRunIsCorrectedWithinHalfASecond(int idleMillis) throws Exception {
        OneVoter one = new OneVoter(Applier.VERSION, new ApplyObserver() {});
        AtomicInteger published = new AtomicInteger();
        new Publisher(one.member, 1_000, published::incrementAndGet).start();
        one.settle();
        one.virtual.loops().runFor(Duration.ofMillis(idleMillis));
        long applied = one.member.status().applied();
        one.apply(publish(1, 2_000));
        one.virtual.loops().runFor(Duration.ofMillis(500));
        assertThat(EntryMemory.ofSmallest(one.read(Members::all), Applier.VERSION))
                .isEqualTo(1_000);
        one.settle();
        assertThat(one.member.status().applied()).isEqualTo(applied + 2);
        assertThat(published).hasValue(1);
    }
}
