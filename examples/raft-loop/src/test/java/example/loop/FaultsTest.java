// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.network.Courier;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Histories stay linearizable when members die, and when messages are late or lost. */
class FaultsTest {
    private static final String KEY = VirtualCluster.KEYS.getFirst();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 20);
    }

    private static VirtualCluster three(long seed, Courier courier) {
        System.out.println("seed " + seed);
        return new VirtualCluster(seed, courier).bootstrap(3, "");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void survivesTheLossOfItsLeaders(long seed) {
        VirtualCluster cluster = three(seed, Courier.PROMPT);
        for (int round = 0; round < 3; round++) {
            long leader = cluster.leader();
            cluster.load(10);
            cluster.kill(leader);
            cluster.load(40);
            cluster.assertServesLinearizably();
            cluster.restart(leader);
        }
        cluster.assertServesLinearizably();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void survivesAPowerCutOfAllMembers(long seed) {
        VirtualCluster cluster = three(seed, Courier.PROMPT);
        for (int round = 0; round < 3; round++) {
            long leader = cluster.leader();
            cluster.load(15);
            LongStream.rangeClosed(1, 3).forEach(cluster::kill);
            LongStream.rangeClosed(1, 3).filter(id -> id != leader).forEach(cluster::restart);
            cluster.assertServesLinearizably();
            cluster.restart(leader);
        }
        cluster.assertServesLinearizably();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aPartitionedMemberServesNothingStale(long seed) {
        VirtualCluster cluster = three(seed, Courier.PROMPT);
        for (long id = 1; id <= 3; id++) {
            cluster.hub.isolate(id == 1 ? cluster.leader() : id);
            long before = cluster.history.answeredCount();
            cluster.load(60);
            assertTrue(cluster.history.answeredCount() > before, "the majority serves");
            cluster.hub.heal();
            cluster.load(10);
            cluster.assertServesLinearizably();
        }
    }

    @Test
    void aReadWaitsUntilItsMemberHasAppliedTheIndex() {
        var losesAppends = new AtomicBoolean();
        VirtualCluster cluster = three(1, (parcel, deliver, lose) -> {
            if (!losesAppends.get() || parcel.to() != 3
                    || !carries(parcel, Message.AppendRequest.class)) {
                deliver.run();
            }
        });
        cluster.settle();
        cluster.member(1).node.campaign();
        cluster.putMany(1, 1);
        losesAppends.set(true);
        cluster.putMany(1, 1);

        CompletableFuture<Response> read = cluster.get(3, KEY);
        cluster.settle();
        assertFalse(read.isDone());

        losesAppends.set(false);
        assertEquals("2", cluster.await(read).body().toUtf8());
    }

    @Test
    void aResponseFromBeforeARestartAnswersNoNewRead() {
        List<Runnable> lateResponses = new ArrayList<>();
        VirtualCluster cluster = three(1, (parcel, deliver, lose) -> {
            if (carries(parcel, Message.ReadIndexResponse.class)) {
                lateResponses.add(deliver);
            } else {
                deliver.run();
            }
        });
        long leader = cluster.leader();
        long follower = leader % 3 + 1;
        var _ = cluster.get(follower, KEY);
        cluster.settle();
        cluster.kill(follower);
        cluster.restart(follower);
        cluster.leader();
        cluster.hub.cut(leader, follower);
        cluster.putMany(leader, 1);

        CompletableFuture<Response> read = cluster.get(follower, KEY);
        cluster.settle();
        cluster.hub.heal();
        assertEquals(1, lateResponses.size());
        lateResponses.getFirst().run();
        cluster.settle();

        assertFalse(read.isDone());
    }

    @Test
    void aRestartedMemberDoesNotVoteTwiceInATerm() {
        List<Message> sent = new ArrayList<>();
        VirtualCluster cluster = three(1,
                (parcel, deliver, lose) -> parcel.message().ifPresent(sent::add));
        cluster.settle();
        for (long candidate = 2; candidate <= 3; candidate++) {
            cluster.member(1).node
                    .step(new Message.VoteRequest(candidate, 1, 2, new EntryId(1, 3), false));
            cluster.settle();
            cluster.kill(1);
            cluster.restart(1);
            cluster.settle();
        }

        assertEquals(List.of(2L), sent.stream()
                .filter(message -> message instanceof Message.VoteResponse vote && vote.granted())
                .map(Message::to).toList());
    }

    @Test
    void theLeaderRepeatsALostSnapshot() {
        var isLost = new AtomicBoolean();
        VirtualCluster cluster = three(1, (parcel, deliver, lose) -> (carries(parcel,
                Message.InstallSnapshot.class) && !isLost.getAndSet(true) ? lose : deliver).run());
        long leader = cluster.leader();
        long follower = leader % 3 + 1;
        cluster.kill(follower);
        cluster.putMany(leader, 3 * RaftLoop.ENTRIES_PER_SNAPSHOT);

        cluster.restart(follower);

        cluster.assertServesLinearizably();
        assertTrue(isLost.get());
    }

    @Test
    void aWipedMemberRefusesToRestart() {
        VirtualCluster cluster = three(1, Courier.PROMPT);
        cluster.leader();
        cluster.wipe(2);

        var refusal = assertThrows(IllegalArgumentException.class, () -> cluster.restart(2));

        assertTrue(refusal.getMessage().contains("add a member with a new ID"),
                refusal.getMessage());
    }

    @Test
    void aMemberWithALogRefusesToJoin() {
        VirtualCluster cluster = three(1, Courier.PROMPT);
        cluster.leader();
        cluster.kill(2);
        cluster.disk(2).restartProcess();

        var refusal = assertThrows(IllegalArgumentException.class, () -> cluster.start(2, "join"));

        assertTrue(refusal.getMessage().contains("has a log already"), refusal.getMessage());
    }

    private static boolean carries(Courier.Parcel parcel, Class<? extends Message> type) {
        return parcel.message().filter(type::isInstance).isPresent();
    }
}
