// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.protocol.internal.Electorate;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Inbox;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares this member's list of founders with the lists of its peers. A log without committed entries has its members from the
 * configuration, so it takes a leader's entries only if that leader names the same members at the same index. Otherwise it needs a
 * snapshot, which has the true members. Thread-safe: a concurrent map, and volatile fields.
 */
public final class FirstEntries {
    /** What a peer's answers say about this member's list. Without a verdict, none has named voters of this generation. */
    private enum Verdict {
        ASKED_AGAIN, SAME, OTHER
    }

    private final Group group;
    private final Inbox inbox;
    private final VotingRight right;
    private final LongPredicate isCommitKnown;
    private final LongPredicate isRunning;
    private final Map<Long, Verdict> verdicts = new ConcurrentHashMap<>(2);
    /** By peer, the other founders that it has named. Replaced by the node loop, read by any thread. */
    private volatile Map<Long, Electorate> otherLists = Map.of();
    /** Written and read by the network's threads. */
    private volatile boolean isConfirmed;

    /**
     * @param isCommitKnown whether this member or the given peer has a committed entry; thread-safe
     * @param isRunning whether a peer is connected, and has its log of the group; thread-safe
     */
    public FirstEntries(Group group, Inbox inbox, VotingRight right, LongPredicate isCommitKnown,
            LongPredicate isRunning) {
        this.isRunning = isRunning;
        this.isCommitKnown = isCommitKnown;
        this.group = group;
        this.inbox = inbox;
        this.right = right;
    }

    /** Takes the voters from the answer of {@code peer}, before that answer counts. Node loop. */
    void peerNames(long peer, @Nullable Electorate voters) {
        Electorate own = group.status().electorate();
        boolean wasAskedAgain = asks(peer);
        Map<Long, Electorate> others = new HashMap<>(otherLists);
        others.remove(peer);
        if (voters != null && voters.index() == own.index() && !voters.equals(own)) {
            others.put(peer, voters);
        }
        otherLists = Map.copyOf(others);
        // Voters from before the beginning of the log are an earlier generation's.
        if (wasAskedAgain || (voters != null && voters.index() >= own.index())) {
            verdicts.put(peer, own.equals(voters) ? Verdict.SAME : Verdict.OTHER);
        }
        if (wasAskedAgain) {
            inbox.post(group::announce);
        }
    }

    /**
     * Whether the lists of founders differ, and no commit of this member or of {@code peer} has decided that. Either that peer has another
     * list (docs/spec/FirstVotes.tla), or a running voter has one, and may be elected with it (docs/spec/FirstLists.tla).
     */
    public boolean isListDisputed(long peer) {
        Map<Long, Electorate> others = otherLists;
        return !others.isEmpty() && !isCommitKnown.test(peer)
                && (others.containsKey(peer) || group.status().confState().voters().stream()
                        .anyMatch(voter -> others.containsKey(voter) && isRunning.test(voter)));
    }

    /** Explains why this founder exchanges no votes with a peer. */
    public Optional<String> explainOtherList() {
        return new TreeMap<>(otherLists).entrySet().stream()
                .filter(other -> !isCommitKnown.test(other.getKey())).findFirst()
                .map(other -> ("member %x bootstrapped the group with the voters %s, but this member bootstrapped"
                        + " it with %s, so this member takes no part in the first election. "
                        + adviceWithoutLeader())
                        .formatted(other.getKey(), new TreeSet<>(other.getValue().voters()),
                                group.status().confState().voters()));
    }

    /** Explains why this founder still asks, if {@code leader} has other members. A majority of its own list may never answer. */
    public Optional<String> explainWait(long leader) {
        return Optional.ofNullable(otherLists.get(leader))
                .filter(_ -> right.state() == VotingRight.State.ASKING)
                .map(other -> describeOther(new TreeSet<>(other.voters())));
    }

    /* A plain retry would begin the next generation only on the founders whose list has changed. */
    private String adviceWithoutLeader() {
        boolean hasInitialState = Generations.range(group.status().term()) % 2 != 0;
        return "If the group never accepted a write, you can re-create it. To do so, "
                + (hasInitialState ? "first keep a copy of its initial state. Then " : "")
                + "destroy the group on each initial member. Next, call RaftHost.create on each of them with"
                + " identical member lists"
                + (hasInitialState ? ", the copied initial state" : "")
                + " and the generation argument "
                + (Generations.of(group.status().term()) + 1) + ". Finally, start the group";
    }

    /** Whether this member needs another answer of {@code peer}. */
    boolean asks(long peer) {
        return verdicts.get(peer) == Verdict.ASKED_AGAIN;
    }

    /** The peers that this member {@link #asks}. */
    List<Long> asked() {
        return verdicts.containsValue(Verdict.ASKED_AGAIN)
                ? verdicts.keySet().stream().filter(this::asks).toList()
                : List.of();
    }

    /** Whether a leader's snapshot has confirmed this member's list. */
    public boolean isConfirmed() {
        return isConfirmed;
    }

    /** Whether the answer of {@code peer} has named this member's list. */
    public boolean isConfirmedBy(long peer) {
        return verdicts.get(peer) == Verdict.SAME;
    }

    /** Whether the answer of {@code peer} has named other voters, or none although this member has asked again. */
    public boolean isDeniedBy(long peer) {
        return verdicts.get(peer) == Verdict.OTHER;
    }

    /** Asks {@code leader} again if it has answered before it started the group. */
    public void maybeAskAgain(long leader) {
        if (right.hasAnswerOf(leader)
                && verdicts.putIfAbsent(leader, Verdict.ASKED_AGAIN) == null) {
            inbox.post(group::announce);
        }
    }

    /** Takes a leader's snapshot that has no entries either. If the log already begins there, the core ignores it, so the members must be equal. */
    public void offered(Snapshot snapshot) {
        if (snapshot.index() != group.status().membership().index()
                || snapshot.confState().isEquivalentTo(group.status().confState())) {
            isConfirmed = true;
            return;
        }
        inbox.fail(new IllegalStateException(describeOther(snapshot.confState().voters())));
    }

    private String describeOther(Collection<Long> voters) {
        return ("group %s was bootstrapped with the voters %s, but this member's configuration lists %s. If the"
                + " other members are committing writes,"
                + " destroy the group on this host, and start it with GroupStart.JOIN and an empty state. %s")
                .formatted(group.id(), voters, group.status().confState().voters(),
                        adviceWithoutLeader());
    }
}
