// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static io.jangada.client.TestHosts.ADD;
import static io.jangada.client.TestHosts.LONG;
import static io.jangada.client.TestHosts.applied;
import static io.jangada.client.TestHosts.assertRefused;
import static io.jangada.client.TestHosts.count;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Calls whose answers get lost, and sessions that end. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ExactlyOnceTest {
    @TempDir
    Path directory;
    @RegisterExtension
    final TestHosts hosts = new TestHosts(() -> directory);

    @Test
    void callWithALostAnswerIsAppliedOnceAndGetsItsFirstResult() throws IOException {
        Counter counter = hosts.begin(1, 1).get(0).counter();
        RaftClient client = hosts.client();
        var call = appliedWithoutAnswer(client, counter);
        var overlapping = client.call(1, ADD);
        counter.reaching(3).join();

        hosts.get(1).relay().reset();

        assertThat(applied(call)).isEqualTo(2);
        assertThat(applied(overlapping)).isEqualTo(3);
        assertThat(count(client, Consistency.LINEARIZABLE)).isEqualTo(3);
    }

    @Test
    void expiredSessionIsReplacedWithoutAnError() throws IOException {
        hosts.keepOneSession();
        hosts.begin(1, 1);
        RaftClient client = hosts.client(hosts.get(1).relay().address(),
                it -> it.attemptTimeout(LONG));
        applied(client.call(1, ADD));
        applied(hosts.client().call(1, ADD));

        assertThat(applied(client.call(1, ADD))).isEqualTo(3);
    }

    @Test
    void callIsUnknownIfItsSessionExpiresAfterALostAnswer() throws IOException {
        hosts.keepOneSession();
        Counter counter = hosts.begin(1, 1).get(0).counter();
        RaftClient client = hosts.client();
        var call = appliedWithoutAnswer(client, counter);
        applied(hosts.client(hosts.get(1).service().address(), it -> it).call(1, ADD));

        hosts.get(1).relay().reset();

        assertThat(call.join()).isInstanceOf(CallResult.Unknown.class).asString()
                .contains("expired");
        assertThat(applied(client.call(1, ADD))).isEqualTo(4);
    }

    @Test
    void sessionOfADestroyedGroupIsNotMistakenForOneOfItsSuccessor() throws IOException {
        var node = hosts.begin(1, 1).get(0).node();
        RaftClient old = hosts.client();
        applied(old.call(1, ADD));
        node.stop().join();
        hosts.get(1).host().destroy(1);
        hosts.begin(1, 1);
        RaftClient other = hosts.client();
        applied(other.call(1, ADD));
        applied(other.call(1, ADD));

        assertThat(applied(old.call(1, ADD))).isEqualTo(3);
    }

    @Test
    void timeoutAndCloseLeaveSentCallsUnknownAndRefuseTheOthers() throws IOException {
        Counter counter = hosts.begin(1, 1).get(0).counter();
        RaftClient client = hosts.client();
        var sent = appliedWithoutAnswer(client, counter);
        var withoutSession = client.call(2, ADD);

        assertThat(client.call(1, ADD, Duration.ofMillis(1)).join())
                .isInstanceOf(CallResult.Unknown.class);
        assertRefused(client.call(3, ADD, Duration.ofMillis(1)), Refusal.UNAVAILABLE,
                "did not respond");
        client.close();

        assertThat(sent.join()).isInstanceOf(CallResult.Unknown.class);
        assertRefused(withoutSession, Refusal.CLOSED, "closed");
        assertRefused(client.call(1, ADD), Refusal.CLOSED, "closed");
    }

    @Test
    void callsBeyondTheLimitOfASessionWait() throws IOException {
        Counter counter = hosts.begin(1, 1).get(0).counter();
        RaftClient client = hosts.client();
        var calls = new ArrayList<>(List.of(appliedWithoutAnswer(client, counter)));
        IntStream.range(0, Session.OPEN_MAX).forEach(_ -> calls.add(client.call(1, ADD)));

        assertRefused(client.call(1, ADD, Duration.ofMillis(1)), Refusal.UNAVAILABLE,
                "behind 1024");
        hosts.get(1).relay().reset();

        assertThat(calls.stream().map(TestHosts::applied).sorted().toList())
                .isEqualTo(LongStream.rangeClosed(2, Session.OPEN_MAX + 2).boxed().toList());
    }

    @Test
    void readsWriteNothingAndCallsShareOneSession() throws IOException {
        var node = hosts.begin(1, 1).get(0).node();
        RaftClient client = hosts.client();
        count(hosts.client(), Consistency.LINEARIZABLE);
        long before = ((ReadResult.Ready) node.readIndex().join()).index();

        count(client, Consistency.LINEARIZABLE);
        assertThat(node.status().last().index()).isEqualTo(before);
        List.of(client.call(1, ADD), client.call(1, ADD)).forEach(TestHosts::applied);

        assertThat(client.call(1, ADD).join())
                .isEqualTo(new CallResult.Applied(Bytes.utf8("3"), before + 4));
    }

    /** Makes one call, and returns a second one. */
    private CompletableFuture<CallResult> appliedWithoutAnswer(RaftClient client, Counter counter) {
        applied(client.call(1, ADD));
        hosts.get(1).relay().loseAnswers();
        var call = client.call(1, ADD);
        counter.reaching(2).join();
        return call;
    }
}
