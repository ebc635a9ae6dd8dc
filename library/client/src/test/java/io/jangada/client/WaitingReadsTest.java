// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static io.jangada.client.TestHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Reads that take longer than the client waits for one host. */
@Tag("thorough")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaitingReadsTest {
    @TempDir
    Path directory;
    @RegisterExtension
    final TestHosts hosts = new TestHosts(() -> directory);

    private static final Duration ATTEMPT = Duration.ofSeconds(2);
    private final AtomicInteger queryCount = new AtomicInteger();

    @Test
    void slowQueryRunsOnOneMember() throws IOException {
        RaftClient client = serve(() -> after(ATTEMPT.multipliedBy(2)).join());

        assertThat(TestHosts.count(client, Consistency.LINEARIZABLE)).isEqualTo(2);
        assertThat(queryCount).hasValue(1);
    }

    @Test
    void readWaitsForTheNextChange() throws IOException {
        RaftClient client = serve(() -> {});
        Bytes query = Bytes.EMPTY;
        var seen = (ReadAnswer.Answered) client.read(1, Consistency.LINEARIZABLE, query).join();

        var next = client.read(1, Consistency.atLeast(seen.index() + 1), query,
                Duration.ofMinutes(1));
        after(ATTEMPT.multipliedBy(2)).join();
        assertThat(next).isNotDone();
        TestHosts.applied(client.call(1, ADD));

        assertThat(((ReadAnswer.Answered) next.join()).value().toUtf8()).isEqualTo("3");
        for (long id = 1; id <= 3; id++) {
            hosts.get(id).host().node(1).orElseThrow().readIndex().join();
        }
        assertThat(queryCount).hasValue(2);
    }

    private RaftClient serve(Runnable inQuery) throws IOException {
        for (TestHosts.Group group : hosts.begin(1, 3)) {
            hosts.get(group.node().status().memberId()).service().serve(group.node(),
                    group.counter(), query -> {
                        queryCount.incrementAndGet();
                        inQuery.run();
                        return group.counter().query(query);
                    });
        }
        TestHosts.applied(hosts
                .client(hosts.get(1).relay().address(), it -> it.attemptTimeout(TestHosts.LONG))
                .call(1, ADD));
        RaftClient client = hosts.client(hosts.get(1).relay().address(),
                it -> it.attemptTimeout(ATTEMPT));
        TestHosts.applied(client.call(1, ADD));
        return client;
    }

    private static CompletableFuture<Boolean> after(Duration span) {
        return new CompletableFuture<Boolean>().completeOnTimeout(true, span.toNanos(),
                TimeUnit.NANOSECONDS);
    }
}
