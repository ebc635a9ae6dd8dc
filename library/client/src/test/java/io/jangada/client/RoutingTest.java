// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static io.jangada.client.TestHosts.ADD;
import static io.jangada.client.TestHosts.LONG;
import static io.jangada.client.TestHosts.applied;
import static io.jangada.client.TestHosts.count;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client finds groups, and follows them. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RoutingTest {
    @TempDir
    Path directory;
    @RegisterExtension
    final TestHosts hosts = new TestHosts(() -> directory);

    @Tag("thorough")
    @Test
    void callsGoToTheLeaderAndSurviveItsDeath() throws IOException {
        var groups = hosts.begin(1, 3);
        RaftClient client = hosts.client();
        applied(client.call(1, ADD));
        while (groups.get(0).node().status().leader() != 3) {
            groups.get(0).node().transferLeadership(3).join();
        }
        applied(client.call(1, ADD));
        long before = hosts.get(3).relay().requestBytes();
        applied(client.call(1, ADD));
        assertThat(hosts.get(3).relay().requestBytes()).isGreaterThan(before);

        hosts.get(3).relay().loseAnswers();
        var calls = IntStream.range(0, 200).mapToObj(_ -> client.call(1, ADD)).toList();
        groups.getLast().counter().reaching(4).join();
        hosts.get(3).kill();

        assertThat(calls.stream().map(TestHosts::applied)).doesNotHaveDuplicates();
        assertThat(count(client, Consistency.LINEARIZABLE)).isEqualTo(203);
    }

    /** The port needs no drain: a session makes it safe to retry a call whose outcome is unknown. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cleanStopOfTheLeaderFailsNoCall(boolean closesPortFirst) throws IOException {
        var groups = hosts.begin(1, 3);
        RaftClient client = hosts.client();
        applied(client.call(1, ADD));
        while (groups.get(0).node().status().leader() != 3) {
            groups.get(0).node().transferLeadership(3).join();
        }
        applied(client.call(1, ADD));

        hosts.get(3).relay().loseAnswers();
        var calls = IntStream.range(0, 200).mapToObj(_ -> client.call(1, ADD)).toList();
        groups.getLast().counter().reaching(3).join();
        if (closesPortFirst) {
            hosts.get(3).service().close();
        }
        hosts.get(3).host().close();
        hosts.get(3).service().close();

        assertThat(calls.stream().map(TestHosts::applied)).doesNotHaveDuplicates();
        assertThat(count(client, Consistency.LINEARIZABLE)).isEqualTo(202);
    }

    @Tag("thorough")
    @Test
    void leaderThatHangsIsPassedOverAndDisconnected() throws IOException {
        var node = hosts.begin(1, 2).get(0).node();
        RaftClient client = hosts.client(hosts.get(1).relay().address(),
                it -> it.attemptTimeout(Duration.ofMillis(400)));
        applied(client.call(1, ADD));
        Relay leader = hosts.get(Math.max(1, node.status().leader())).relay();

        leader.loseAnswers();

        assertThat(applied(client.call(1, ADD))).isEqualTo(2);
        leader.awaitClosedByClient();
        assertThat(applied(client.call(1, ADD))).isEqualTo(3);
    }

    @Tag("thorough")
    @Test
    void groupIsFoundAfterItHasMovedAwayFromAllSeeds() throws IOException {
        var node = hosts.begin(1, 1).get(0).node();
        RaftClient idle = hosts.client();
        RaftClient active = hosts.client();
        applied(idle.call(1, ADD));
        applied(active.call(1, ADD));
        Member added = hosts.open(2, it -> it).member();
        var moved = hosts.start(2,
                GroupConfig.builder(1, GroupStart.JOIN, List.of(hosts.get(1).member(), added)))
                .node();
        assertThat(node.membership().addVoter(added, LONG).join())
                .isInstanceOf(ChangeResult.Done.class);
        applied(active.call(1, ADD));
        while (!moved.status().isLeader()) {
            moved.transferLeadership(2).join();
        }
        moved.readIndex().join();
        assertThat(moved.membership().remove(1).join()).isInstanceOf(ChangeResult.Done.class);
        node.stop().join();

        assertThat(applied(idle.call(1, ADD))).isEqualTo(4);
        assertThat(applied(hosts.client().call(1, ADD))).isEqualTo(5);
        hosts.get(1).kill();
        assertThat(applied(active.call(1, ADD))).isEqualTo(6);
    }

    @Tag("thorough")
    @Test
    void eachConsistencyReachesTheMember() throws IOException {
        var groups = hosts.begin(1, 2);
        RaftClient client = hosts.client();
        long index = ((CallResult.Applied) client.call(1, ADD).join()).index();
        assertThat(count(client, Consistency.LINEARIZABLE)).isOne();
        assertThat(count(client, Consistency.within(LONG))).isOne();
        groups.get(0).counter().reaching(1).join();

        hosts.get(2).kill();

        assertThat(count(client, Consistency.atLeast(index))).isOne();
        var needQuorum = Stream
                .of(Consistency.LINEARIZABLE, Consistency.within(Duration.ofNanos(1)),
                        Consistency.atLeast(index + 100))
                .map(how -> client.read(1, how, Bytes.EMPTY, Duration.ofMillis(100))).toList();
        assertThat(needQuorum).map(CompletableFuture::join)
                .hasOnlyElementsOfType(ReadAnswer.Refused.class);
    }

    @Test
    void allGroupsShareOneConnectionEvenIfTheHostHasAnotherName() throws IOException {
        Relay advertised = hosts.open(1, it -> it).relay();
        Relay seed = hosts.closing(new Relay(hosts.get(1).service().address()));
        RaftClient client = hosts.client(seed.address(), it -> it.attemptTimeout(LONG));
        for (long group = 1; group <= 3; group++) {
            hosts.begin(group, 1);
            assertThat(applied(client.call(group, ADD))).isOne();
        }

        assertThat(seed.connectionCount()).isOne();
        assertThat(advertised.connectionCount()).isZero();
    }

    @Test
    void callWaitsForAGroupThatIsNotServedYet() throws IOException {
        var group = hosts.begin(1, 1).get(0);
        RaftClient client = hosts.client();
        applied(client.call(1, ADD));
        hosts.get(1).service().withdraw(1);
        var waiting = client.call(1, ADD);

        ReadAnswer.Refused refused;
        do { // A slow machine may not finish one search in time.
            refused = (ReadAnswer.Refused) client
                    .read(1, Consistency.LINEARIZABLE, ADD, Duration.ofMillis(50)).join();
        } while (refused.reason() == Refusal.UNAVAILABLE);
        assertThat(refused.reason()).isEqualTo(Refusal.NO_SUCH_GROUP);
        hosts.get(1).service().serve(group.node(), group.counter(), group.counter()::query);

        assertThat(applied(waiting)).isEqualTo(2);
    }

    @Tag("thorough")
    @Test
    void programInAnotherProcessCallsAndReads() throws Exception {
        hosts.begin(1, 1);
        Process process = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(), "" + hosts.get(1).service().address().port())
                .redirectErrorStream(true).start();
        hosts.closing(process::destroy);

        assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("applied: 1",
                "read: 1");
        assertThat(process.waitFor()).isZero();
    }

    /** The program of docs/library/client.md. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws IOException {
            var seeds = List.of(new HostPort("localhost", Integer.parseInt(arguments[0])));
            try (RaftClient client = RaftClient.builder(7, seeds).open()) {
                System.out.println(switch (client.call(1, Bytes.utf8("add")).join()) {
                    case CallResult.Applied applied -> "applied: " + applied.result().toUtf8();
                    case CallResult.Refused refused -> "not applied: " + refused.explanation();
                    case CallResult.Unknown unknown -> "perhaps applied: " + unknown.explanation();
                });
                var read = client.read(1, Consistency.LINEARIZABLE, Bytes.utf8("count"));
                if (read.join() instanceof ReadAnswer.Answered answered) {
                    System.out.println("read: " + answered.value().toUtf8());
                }
            }
        }
    }
}
