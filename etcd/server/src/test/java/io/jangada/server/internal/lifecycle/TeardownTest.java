// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.internal.sizes.Sizes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TeardownTest {
    /** A slow request arrives just as the ports close. */
    @ParameterizedTest
    @ValueSource(strings = {"clients", "server", "watch", "readers"})
    void dataClosesAfterThePortsAndTheLastTasks(String thread) {
        ThreadWorkers workers = new ThreadWorkers("m", Sizes.ofProcess());
        ServerThreads threads = new ServerThreads("m", workers, _ -> {});
        Executor user = switch (thread) {
            case "clients" -> workers.clientLoops();
            case "server" -> threads.serverLoop();
            case "watch" -> threads.watchLoop();
            default -> threads.readers();
        };
        Teardown teardown = new Teardown(workers);
        List<String> events = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> storeClosed = new CompletableFuture<>();
        AutoCloseable _ = teardown.own(() -> user.execute(() -> events.add(
                storeClosed.completeOnTimeout(false, 400, TimeUnit.MILLISECONDS).join()
                        ? "too late"
                        : "read")));
        AutoCloseable _ = teardown.ownData(() -> {
            events.add("close");
            storeClosed.complete(true);
        });
        assertThat(teardown.run(Duration.ofMinutes(2))).isCompleted();
        assertThat(events).containsExactly("read", "close");
    }
}
