// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.HostPort;
import io.jangada.network.PeerAddress;
import io.jangada.network.tcp.TcpIdentity;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tcp.TcpOptions;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An embedder's mistake fails in the call that makes it, and does not affect the host's other
 * groups.
 */
@Tag("slow")
class CallersMistakesTest {
    private static final List<Member> ALONE = List.of(new Member(1, List.of()));

    private RaftHost host;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        host = RaftHost.builder(7, 1, directory).open();
    }

    @AfterEach
    void close() {
        host.close();
    }

    private RaftNode<Integer> start(long group) throws IOException {
        return host.start(GroupConfig.builder(group, GroupStart.NEW, ALONE).build(),
                new Journal());
    }

    private static ProposalResult<Integer> propose(RaftNode<Integer> node) throws Exception {
        return node.propose(Bytes.utf8("a")).get();
    }

    @Test
    void wrappedArrayThatChangesAfterItsProposalDoesNoHarm() throws IOException {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        byte[] array = {'a'};

        var proposed = cluster.node(leader).propose(Bytes.wrap(array));
        array[0] = 'b';

        assertThat(cluster.result(proposed)).isInstanceOf(ProposalResult.Applied.class);
        assertThat(cluster.journal(leader).lines()).containsExactly("a");
    }

    @Test
    void aClosedHostStartsNoGroupWhoseFuturesWouldNeverEnd() throws Exception {
        start(1);
        host.close();

        assertThatIllegalStateException().isThrownBy(() -> start(2))
                .withMessageContaining("member 1 is closed");
    }

    @Test
    void aNetworkWhoseLoopsHaveEndedDoesNotKeepItsHostOpen(@TempDir Path another)
            throws Exception {
        TcpRuntime runtime = TcpRuntime.standalone();
        List<HostPort> addresses = List.of(new HostPort("127.0.0.1", 0));
        RaftHost onIt = RaftHost.builder(7, 1, another).network(new TcpNetwork(
                new TcpIdentity(7, 1), addresses, TcpOptions.PLAIN, TcpLimits.DEFAULTS, runtime))
                .open();
        onIt.network().addPeer(new PeerAddress(2, List.of(new HostPort("127.0.0.1", 1))));
        runtime.shutdown();

        onIt.closeAsync().get();
    }

    @Test
    @SuppressWarnings("NullAway") // Callers have no NullAway.
    void noObserverIsRefusedAndTheGroupGoesOn() throws Exception {
        RaftNode<Integer> node = start(1);

        assertThatNullPointerException().isThrownBy(() -> node.addObserver(null));

        assertThat(propose(node)).isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void anObserverThatFailsAtTheStopOfOneGroupLeavesTheOthersAlone() throws Exception {
        RaftNode<Integer> one = start(1);
        RaftNode<Integer> other = start(2);
        CountDownLatch told = new CountDownLatch(2);
        one.addObserver(failing(told));
        one.addObserver(failing(told));
        propose(one); // After this, both observers are added.

        one.stop().get();

        told.await();
        assertThat(propose(other)).isInstanceOf(ProposalResult.Applied.class);
    }

    /**
     * The same error occurs on every member. If it stopped the host, the other groups would stop
     * everywhere.
     */
    @Test
    void anErrorInOneStateMachineStopsItsGroupAlone() throws Exception {
        RaftNode<Integer> other = start(2);
        CompletableFuture<Optional<Throwable>> stopped = new CompletableFuture<>();
        RaftNode<Integer> one = host.start(GroupConfig.builder(1, GroupStart.NEW, ALONE).build(),
                new MemoryStateMachine<>(new Deep()));
        one.addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                stopped.complete(failure);
            }
        });

        assertThat(propose(one)).isInstanceOf(ProposalResult.Unknown.class);

        assertThat(stopped.get()).get()
                .extracting(Throwable::getCause).isInstanceOf(StackOverflowError.class);
        assertThat(propose(other)).isInstanceOf(ProposalResult.Applied.class);
    }

    /** A state whose commands overflow the stack. */
    private static final class Deep implements MemoryState<Integer> {
        @Override
        public Integer apply(Bytes command) {
            throw new StackOverflowError("parsing " + command.size() + " brackets");
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    private static RaftObserver failing(CountDownLatch told) {
        return new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                told.countDown();
                throw new IllegalStateException("an observer's own");
            }
        };
    }

    @Test
    void hostThatDoesNotListenRefusesAGroupWithPeers() throws Exception {
        List<Member> two = List.of(ALONE.get(0), Member.of(2, "127.0.0.1:1"));
        GroupConfig group = GroupConfig.builder(1, GroupStart.NEW, two).build();

        assertThatIllegalArgumentException().isThrownBy(() -> host.start(group, new Journal()))
                .withMessage(
                        "group 1 has other members, but member 1 does not listen for peer connections: set RaftHostBuilder.listen");

        assertThat(propose(start(1))).isInstanceOf(ProposalResult.Applied.class);
    }

    /**
     * Otherwise the error would appear only when the group starts, and use the core's names for the
     * options.
     */
    @Test
    void valuesAboveTheCoresLimitsAreRefusedAtOnce() throws IOException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GroupConfig.builder(1, GroupStart.NEW, ALONE)
                        .electionTimeoutTicks((1 << 20) + 1).build())
                .withMessage("electionTimeoutTicks is 1048577, must be at most 1048576");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GroupLimits.DEFAULT.withAppendBytesMax((64 << 20) + 1))
                .withMessage("appendBytesMax is 67108865, must be at most 67108864");

        RaftNode<Integer> largest = Cluster.of(1, builder -> builder
                .electionTimeoutTicks(1 << 20)
                .limits(Cluster.LIMITS.withAppendBytesMax(64 << 20))).node(1);
        assertThat(largest.status().memberId()).isEqualTo(1);
    }

    @Test
    void twoMembersDoNotShareAnAddress() {
        List<Member> same = List.of(Member.of(1, "127.0.0.1:1"), Member.of(2, "127.0.0.1:1"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> GroupConfig.builder(1, GroupStart.NEW, same).build())
                .withMessage("members 1 and 2 have the same address 127.0.0.1:1: give each member"
                        + " its own");

        assertThat(GroupConfig.builder(1, GroupStart.JOIN, same).build().members())
                .as("the second replaces the first").hasSize(2);
    }

    @Test
    void aMemberThatListensElsewhereThanItSaysIsTold(@TempDir Path another) throws Exception {
        try (LogLines log = new LogLines();
                RaftHost elsewhere = RaftHost.builder(7, 1, another)
                        .listen(List.of(new HostPort("127.0.0.1", 0))).open()) {
            RaftNode<Integer> _ = elsewhere.start(GroupConfig.builder(1, GroupStart.NEW,
                    List.of(Member.of(1, "127.0.0.1:1"))).build(), new Journal());
            assertThat(log.beginningWith("member 1 listens at")).singleElement().asString()
                    .contains("connect to it at [127.0.0.1:1]", "correct RaftHostBuilder.listen");
        }
    }

    @Test
    void aGroupThatOnlyOthersHaveIsNamed() throws Exception {
        Cluster cluster = Cluster.of(2);
        Cluster.Running _ = cluster.startGroup(1, 5, GroupStart.NEW);
        try (LogLines log = new LogLines()) {
            cluster.loops.runFor(Duration.ofSeconds(30));
            assertThat(log.beginningWith("peer 1 runs group 5, which is not started on member 2"))
                    .hasSize(1);
        }
    }

    @Test
    void anothersDirectoryIsRefused(@TempDir Path another) throws Exception {
        RaftHost.builder(7, 1, another).open().close();
        assertThatThrownBy(() -> RaftHost.builder(7, 2, another).open())
                .isInstanceOf(IOException.class)
                .hasMessageEndingWith("point the member to its own directory");
    }

    @Test
    @SuppressWarnings("NullAway") // As above.
    void nullIsRefusedByNameAndTheGroupCanStillStart() throws Exception {
        GroupConfig group = GroupConfig.builder(1, GroupStart.NEW, ALONE).build();
        Map<String, ThrowingCallable> calls = new TreeMap<>();
        calls.put("machine", () -> host.start(group, (StateMachine<Integer>) null));
        calls.put("config", () -> host.start(null, new Journal()));
        calls.put("members", () -> GroupConfig.builder(1, GroupStart.NEW, null));
        calls.put("limits", () -> GroupConfig.builder(1, GroupStart.NEW, ALONE).limits(null));
        calls.put("directory", () -> RaftHost.builder(7, 1, null));
        calls.put("listen", () -> RaftHost.builder(7, 1, Path.of("a")).listen(null));
        calls.put("addresses", () -> new Member(1, null));
        calls.put("state", () -> new MemoryStateMachine<Integer>(null));
        calls.forEach((name, call) -> assertThatNullPointerException().isThrownBy(call)
                .withMessage(name));

        RaftNode<Integer> node = start(1);
        assertThatNullPointerException().isThrownBy(() -> node.propose(null))
                .withMessage("command");
        assertThatNullPointerException().isThrownBy(() -> node.read(null)).withMessage("how");
        assertThat(propose(node)).isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void aMemberIsListedOnce() {
        List<Member> twice = List.of(ALONE.get(0), Member.of(1, "127.0.0.1:1"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> GroupConfig.builder(1, GroupStart.NEW, twice).build())
                .withMessage(
                        "member 1 appears 2 times in GroupConfig.members: list each member once");
    }

    @Test
    @SuppressWarnings("NullAway") // As above.
    void aGroupNeedsToKnowHowItStarts() {
        assertThatNullPointerException()
                .isThrownBy(() -> GroupConfig.builder(1, null, ALONE).build())
                .withMessage("start");
    }
}
