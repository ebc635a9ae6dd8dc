// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.ThreadEventLoops;
import io.jangada.raftnode.VirtualEventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ApplyPoolTest {
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    @Test
    void eachGroupKeepsItsOrderOnRealThreadsAndAcrossRestores() {
        List<Integer> numbers = IntStream.range(0, 5_000).boxed().toList();
        List<List<Integer>> seen = new ArrayList<>();
        try (ThreadEventLoops loops = new ThreadEventLoops()) {
            ApplyPool pool = new ApplyPool(loops, 1, 3, () -> 8, failures::add);
            for (int group = 0; group < 8; group++) {
                ApplyLoop loop = pool.newLoop(() -> false, failures::add, false);
                List<Integer> own = new ArrayList<>();
                seen.add(own);
                numbers.forEach(number -> loop.execute(number % 500 == 0
                        ? () -> loop.restoreAside(() -> own.add(-1),
                                () -> own.set(own.size() - 1, number))
                        : () -> own.add(number)));
            }
            CompletableFuture<Void> done = new CompletableFuture<>();
            pool.whenDone(() -> done.complete(null));
            assertThat(done).succeedsWithin(Duration.ofMinutes(1));
            pool.threads().forEach(EventLoop::close);
        }
        assertThat(seen).allMatch(numbers::equals);
        assertThat(failures).isEmpty();
    }

    @Test
    void asManyGroupsRestoreAtATimeAsThereAreThreads() {
        VirtualEventLoops loops = new VirtualEventLoops();
        ApplyPool pool = new ApplyPool(loops, 1, 2, () -> 5, failures::add);
        int[] running = {0};
        List<Integer> atOnce = new ArrayList<>();
        for (int group = 0; group < 5; group++) {
            ApplyLoop loop = pool.newLoop(() -> false, failures::add, false);
            loop.execute(() -> loop.restoreAside(() -> {
                atOnce.add(++running[0]);
                loops.runFor(Duration.ofSeconds(1));
                running[0]--;
            }, () -> {}));
        }

        loops.runFor(Duration.ofSeconds(10));

        assertThat(atOnce).hasSize(5).containsOnly(1, 2);
    }

    @Test
    void aFullHeapInARestoreStopsTheHostBeforeTheNextTask() {
        VirtualEventLoops loops = new VirtualEventLoops();
        ApplyPool pool = new ApplyPool(loops, 1, 2, () -> 1, failures::add);
        ApplyLoop loop = pool.newLoop(() -> !failures.isEmpty(), _ -> {}, false);
        List<String> ran = new ArrayList<>();
        loop.execute(() -> loop.restoreAside(() -> {
            throw new OutOfMemoryError();
        }, () -> ran.add("restored")));
        loop.execute(() -> ran.add("query"));
        pool.whenDone(() -> ran.add("closed"));

        loops.runFor(Duration.ofSeconds(1));

        assertThat(failures).singleElement().isInstanceOf(OutOfMemoryError.class);
        assertThat(ran).containsExactly("closed");
    }
}
