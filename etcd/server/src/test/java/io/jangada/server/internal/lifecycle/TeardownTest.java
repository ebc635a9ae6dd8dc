// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.OneMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TeardownTest {
    /** A slow request arrives just as the ports close. */
    @ParameterizedTest
    @ValueSource(strings = {"clients", "server", "watch", "readers"})
    void dataClosesAfterThePortsAndTheLastTasks(String thread, @TempDir Path folder)
            throws Exception {
        ServerThreads threads = new ServerThreads(OneMember.config(folder).build(), failure -> {});
        Executor user = switch (thread) {
            case "clients" -> threads.clientLoops();
            case "server" -> threads.serverLoop();
            case "watch" -> threads.watchLoop();
            default -> threads.readers();
        };
        Teardown teardown = new Teardown(threads);
        List<String> events = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> storeClosed = new CompletableFuture<>();
        AutoCloseable unusedPorts = teardown.own(() -> user.execute(() -> events.add(
                storeClosed.completeOnTimeout(false, 400, TimeUnit.MILLISECONDS).join()
                        ? "too late"
                        : "read")));
        AutoCloseable unusedStore = teardown.ownData(() -> {
            events.add("close");
            storeClosed.complete(true);
        });
        teardown.run(Duration.ofMinutes(2));
        assertThat(events).containsExactly("read", "close");
    }
}
