// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.services.duties;

import static io.jangada.server.apply.AppliedLog.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.apply.Applier;
import io.jangada.server.apply.ApplyObserver;
import io.jangada.server.apply.Members;
import io.jangada.server.apply.internal.EntryMemory;
import io.jangada.server.internal.services.OneVoter;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PublisherTest {
    @Test
    void lateEntryOfAnEarlierRunIsCorrected() throws Exception {
        OneVoter one = new OneVoter(Applier.VERSION, new ApplyObserver() {});
        AtomicInteger published = new AtomicInteger();
        new Publisher(one.member, 1_000, published::incrementAndGet).start();
        one.settle();
        long applied = one.member.status().applied();
        one.apply(publish(1, 2_000));
        one.settle();
        assertThat(EntryMemory.ofSmallest(one.read(Members::all), Applier.VERSION))
                .isEqualTo(1_000);
        assertThat(one.member.status().applied()).isEqualTo(applied + 2);
        assertThat(published).hasValue(1);
    }
}
