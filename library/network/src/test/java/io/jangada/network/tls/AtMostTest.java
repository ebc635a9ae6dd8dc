// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class AtMostTest {
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final List<Integer> done = new ArrayList<>();

    @Test
    void tasksBeyondTheLimitWaitForARunningThread() {
        Executor two = new AtMost(2, threads::add);
        for (int i = 0; i < 5; i++) {
            int task = i;
            two.execute(() -> done.add(task));
        }
        assertThat(threads).hasSize(2);
        threads.remove().run();
        threads.remove().run();
        assertThat(done).containsExactly(0, 1, 2, 3, 4);
        two.execute(() -> done.add(5));
        assertThat(threads).hasSize(1);
    }

    @Test
    void rejectedTaskIsNotQueued() {
        Executor one = new AtMost(1, _ -> {
            throw new RejectedExecutionException();
        });
        assertThatThrownBy(() -> one.execute(() -> done.add(1)))
                .isInstanceOf(RejectedExecutionException.class);
        assertThatThrownBy(() -> one.execute(() -> done.add(2)))
                .isInstanceOf(RejectedExecutionException.class);
        assertThat(done).isEmpty();
    }
}
