// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raft.storage.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Shows that this core does not have the known defects of cores with the same design; see
 * library/raft/README.md.
 */
final class KnownDefectsTest {
    private static final Bytes READ = Bytes.utf8("read");

    /**
     * In etcd's lease mode, a leader that is cut off right after a round of heartbeats keeps
     * answering reads until check-quorum fails. Meanwhile the others can elect a leader and commit.
     */
    @Test
    @DisplayName("a lease read is not stale while another leader commits")
    void leaseReadsAreNotStale() {
        TestNetwork network = TestNetwork.of(3, options -> options.readOnly(ReadOnlyMode.LEASE)
                .checkQuorum(true).leasePromiseNanos(1_000));
        tellAll(network, 0);
        tellAll(network, 1_000); // Any promise from before the start has expired.
        network.campaign(1);
        network.tick(1, 9); // One tick before the leader's next check of its quorum.
        assertThat(answersAtOnce(network)).isTrue();
        network.isolate(1);
        tellAll(network, 2_000);
        for (long id = 2; id <= 3; id++) {
            network.raft(id).election().setRandomizedTimeoutTicks(30);
            network.tick(id, 10); // They have heard nobody for an election timeout.
        }
        network.campaign(2);
        network.propose(2, "new");
        assertThat(network.raft(2).roleName()).isEqualTo(RoleName.LEADER);
        assertThat(network.node(2).committed()).isGreaterThan(network.node(1).committed());
        assertThat(network.raft(1).roleName()).as("has not noticed").isEqualTo(RoleName.LEADER);
        assertThat(answersAtOnce(network)).isFalse();
    }

    private static void tellAll(TestNetwork network, long nanos) {
        for (long id = 1; id <= 3; id++) {
            network.raft(id).lease().timeIs(nanos);
        }
    }

    private static boolean answersAtOnce(TestNetwork network) {
        network.raft(1).readStates().clear();
        network.raft(1).role().readIndex(1, READ);
        return !network.raft(1).readStates().isEmpty();
    }

    @Test
    @DisplayName("transfers to alternating targets do not keep an isolated leader in office")
    void transfersDoNotPostponeCheckQuorum() {
        TestNode leader = TestNode.of(1, options -> options.checkQuorum(true), 1, 2, 3).leader();
        int ticks = 0;
        while (leader.raft.roleName() == RoleName.LEADER && ticks < 1_000) {
            if (ticks % 5 == 0) {
                leader.raft.transferRequests().begin(2 + ticks / 5 % 2);
            }
            leader.tick(1);
            ticks++;
        }
        assertThat(ticks).as("within two election timeouts").isLessThanOrEqualTo(20);
    }

    private static TestNode leaderOfTwo() {
        TestNode leader = TestNode.of(1, 1, 2).leader();
        leader.raft.step(new Message.AppendResponse(2, 1, 1, 1));
        leader.messages();
        return leader;
    }

    @Test
    @DisplayName("reads that wait are answered when the group shrinks, and refused when the leader goes")
    void noReadIsLost() {
        TestNode shrinking = leaderOfTwo();
        shrinking.raft.role().readIndex(1, READ);
        shrinking.raft.role().readIndex(2, READ);
        shrinking.apply(ConfChangeType.REMOVE_NODE, 2);
        assertThat(shrinking.raft.readStates()).containsExactly(new ReadState(1, READ));
        assertThat(shrinking.messages(Message.ReadIndexResponse.class)).hasSize(1);

        TestNode deposed = leaderOfTwo();
        deposed.raft.role().readIndex(1, READ);
        deposed.raft.step(new Message.VoteRequest(2, 1, 9, TestNode.id(9, 9), false));
        assertThat(deposed.raft.droppedReads())
                .containsExactly(new DroppedRead(READ, DropReason.LEADER_CHANGED));

        TestNode cutOff = TestNode.of(1, options -> options.checkQuorum(true), 1, 2).leader();
        cutOff.raft.role().readIndex(1, READ); // Waits for the first commit of the term.
        cutOff.tick(20);
        assertThat(cutOff.raft.droppedReads())
                .containsExactly(new DroppedRead(READ, DropReason.LEADER_CHANGED));
    }

    @Test
    @DisplayName("reads that wait for the first commit of a term are bounded too")
    void readsBeforeTheFirstCommitAreBounded() {
        TestNode leader = TestNode.of(1, options -> options.pendingReadsMax(2), 1, 2).leader();
        for (int i = 0; i < 2; i++) {
            leader.raft.role().readIndex(1, READ);
        }
        assertThat(leader.raft.role().readIndex(1, READ))
                .isEqualTo(new ReadOutcome.Dropped(DropReason.OVERLOADED, 1));
        assertThat(leader.raft.step(new Message.ReadIndexRequest(2, 1, READ)))
                .isEqualTo(new StepOutcome.Dropped(DropReason.OVERLOADED));
    }

    @Test
    @DisplayName("only the leader makes a member campaign, and no peer makes it forget its leader")
    void onlyTheLeaderHandsOver() {
        TestNode node = TestNode.of(1, 1, 2, 3);
        var handOver = new Message.TimeoutNow(3, 1, 1);
        assertThat(node.raft.step(handOver)).isInstanceOf(StepOutcome.Malformed.class);
        node.raft.step(new Message.Heartbeat(2, 1, 1, 0, 0));
        assertThat(node.raft.step(handOver)).isInstanceOf(StepOutcome.Malformed.class);
        assertThat(node.raft.roleName()).isEqualTo(RoleName.FOLLOWER);
        node.raft.step(new Message.TimeoutNow(2, 1, 1));
        assertThat(node.raft.roleName()).isEqualTo(RoleName.CANDIDATE);
        assertThat(Message.class.getPermittedSubclasses()).extracting(Class::getSimpleName)
                .doesNotContain("ForgetLeader");
    }

    @Test
    @DisplayName("the status shows that a joint configuration leaves by itself")
    void statusShowsAutoLeave() {
        var joint = new ConfState(List.of(1L), List.of(), List.of(1L, 2L), List.of(), true);
        var core = new RawNode(TestNode
                .plain(1, MemoryStorage.withConfState(joint)).build());
        assertThat(core.status().config().autoLeave()).isTrue();
        assertThat(core.status().config().toConfState()).isEqualTo(joint);
    }

    @Test
    @DisplayName("a change that cannot be made is the application's decision, and changes nothing")
    void impossibleChangesChangeNothing() {
        var core = new RawNode(TestNode
                .plain(1, MemoryStorage.withConfState(TestNode.voters(1))).build());
        Status before = core.status();
        assertThat(catchThrowable(
                () -> core.applyConfChange(TestNode.change(ConfChangeType.REMOVE_NODE, 1))))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(core.status().config()).isEqualTo(before.config());
    }

    @Test
    @DisplayName("a disk that does nothing keeps neither ticks nor messages nor commits waiting")
    void ticksAndMessagesDoNotWaitForTheDisk() {
        var storage = MemoryStorage.withConfState(TestNode.voters(1, 2, 3));
        var core = new RawNode(RaftConfig.builder(1, storage, new Random(1))
                .asyncStorageWrites(true).preVote(false).build());
        core.campaign();
        core.ready();
        core.step(new Message.VoteResponse(2, 1, 1, true));
        core.step(new Message.VoteResponse(3, 1, 1, true));
        core.propose(List.of(READ));
        core.step(new Message.AppendResponse(2, 1, 1, 2));
        core.step(new Message.AppendResponse(3, 1, 1, 2));
        assertThat(core.basicStatus().hardState().commit()).isEqualTo(2);
        core.ready();
        core.tick();
        assertThat(core.ready().messages()).hasOnlyElementsOfType(Message.Heartbeat.class)
                .hasSize(2);
        assertThat(core.status().progress().get(1L)).as("how far its own disk is")
                .satisfies(own -> assertThat(own.match()).isZero());
    }

    @Test
    @DisplayName("each refusal has a reason, and the leader as far as known")
    void refusalsHaveReasons() {
        TestNode follower = TestNode.of(1, options -> options.forwardProposals(false), 1, 2, 3);
        assertThat(follower.tryPropose("x"))
                .isEqualTo(new ProposeOutcome.Dropped(DropReason.NO_LEADER, 0));
        assertThat(follower.raft.role().readIndex(1, READ))
                .isEqualTo(new ReadOutcome.Dropped(DropReason.NO_LEADER, 0));
        assertThat(follower.raft.transferRequests().begin(2))
                .isEqualTo(new TransferOutcome.Dropped(DropReason.NO_LEADER, 0));
        follower.raft.step(new Message.Heartbeat(2, 1, 1, 0, 0));
        assertThat(follower.tryPropose("x"))
                .isEqualTo(new ProposeOutcome.Dropped(DropReason.FORWARDING_DISABLED, 2));

        TestNode leader = TestNode.of(1, options -> options.maxUncommittedBytes(3), 1, 2)
                .leader();
        leader.propose("abc");
        assertThat(leader.tryPropose("d"))
                .isEqualTo(new ProposeOutcome.Dropped(DropReason.UNCOMMITTED_LIMIT, 1));
        var broken = Entry.proposed(EntryType.CONF_CHANGE_V2, Bytes.wrap(new byte[]{1}));
        assertThat(leader.raft.step(new Message.Propose(2, 1, List.of(broken))))
                .isEqualTo(new StepOutcome.Dropped(DropReason.MALFORMED));
    }

    /** Returns the core's output in the run for {@code seed}, as text. */
    private static List<String> run(long seed) {
        var said = new ArrayList<String>();
        var storage = MemoryStorage.withConfState(TestNode.voters(1, 2, 3));
        var core = new RawNode(
                RaftConfig.builder(1, storage, new Random(seed)).build());
        var joint = new ConfChange.V2(ConfChangeTransition.JOINT_IMPLICIT,
                List.of(new ConfChangeSingle(ConfChangeType.ADD_NODE, 4)), Bytes.EMPTY);
        for (int i = 0; i < 200; i++) {
            core.tick();
            while (core.hasReady()) {
                Ready ready = core.ready();
                storage.append(ready.entries());
                said.add(i + " " + ready.messages() + ready.entries() + ready.hardState());
                for (Message message : ready.messages()) {
                    answer(core, message);
                }
                for (Entry entry : ready.committedEntries()) {
                    ConfChangeCodec.decode(entry.type(), entry.data())
                            .ifPresent(core::applyConfChange);
                }
                core.advance();
            }
            if (i == 100) {
                core.proposeConfChange(joint);
            }
        }
        return said;
    }

    private static void answer(RawNode core, Message message) {
        if (message instanceof Message.PreVoteRequest m) {
            core.step(new Message.PreVoteResponse(m.to(), 1, m.term(), true));
        } else if (message instanceof Message.VoteRequest m) {
            core.step(new Message.VoteResponse(m.to(), 1, m.term(), true));
        } else if (message instanceof Message.AppendRequest m) {
            core.step(new Message.AppendResponse(m.to(), 1, m.term(),
                    m.previous().index() + m.entries().size()));
        } else if (message instanceof Message.Heartbeat m) {
            core.step(new Message.HeartbeatResponse(m.to(), 1, m.term(), m.readPosition()));
        }
    }

    @Test
    @DisplayName("the same seed gives the same run, another seed another")
    void runsCanBeRepeated() {
        assertThat(run(7)).hasSizeGreaterThan(100).isEqualTo(run(7)).isNotEqualTo(run(8));
    }
}
