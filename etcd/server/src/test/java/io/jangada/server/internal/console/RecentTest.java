// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecentTest {
    @Test
    void answerIsReusedForAShortTime() {
        AtomicLong clock = new AtomicLong(-5);
        AtomicInteger asked = new AtomicInteger();
        Recent recent = new Recent(() -> CompletableFuture
                .completedFuture("answer " + asked.incrementAndGet()), clock::get);
        assertThat(recent.get()).isCompletedWithValue("answer 1");
        clock.addAndGet(Recent.FRESH_NANOS - 1);
        assertThat(recent.get()).isCompletedWithValue("answer 1");
        clock.addAndGet(1);
        assertThat(recent.get()).isCompletedWithValue("answer 2");
    }

    @Test
    void pendingAnswerIsShared() {
        AtomicLong clock = new AtomicLong();
        AtomicInteger asked = new AtomicInteger();
        Recent recent = new Recent(() -> {
            asked.incrementAndGet();
            return new CompletableFuture<>();
        }, clock::get);
        CompletableFuture<String> first = recent.get();
        clock.addAndGet(2 * Recent.FRESH_NANOS);
        assertThat(recent.get()).isSameAs(first);
        clock.addAndGet(100 * Recent.FRESH_NANOS);
        assertThat(recent.get()).isNotSameAs(first);
        assertThat(asked).hasValue(2);
    }
}
