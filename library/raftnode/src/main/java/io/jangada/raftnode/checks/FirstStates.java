// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Reports founders that have got different first states from their applications. Different bytes may stand for equal states, so this stops
 * nobody. A founder asks the others after each start, once it knows a leader. A snapshot does not end the report, because it
 * may have spread the wrong state. A repair does: see {@link #forget}. Belongs to the node loop, unless a method says otherwise.
 */
public final class FirstStates implements GroupPart {
    /** Stands for the first state in a {@link PeerMessage.ChecksumWanted}. */
    public static final long INDEX = 0;
    private static final Logger LOGGER = System.getLogger(FirstStates.class.getName());
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Group group;
    private final Questions questions;
    private final Map<Long, CompletableFuture<AskResult>> open = new TreeMap<>();
    /** The peers that have the same first state, or name none. One that starts later asks by itself. */
    private final Set<Long> cleared = new HashSet<>();
    /** Written by the node loop, read by any thread. */
    private final Set<Long> differing = new ConcurrentSkipListSet<>();
    /** The range of terms and the checksum; empty after {@link #forget}. Written by the node loop, read by any thread. */
    private volatile Bytes own;
    private long dueNanos;

    public FirstStates(Group group, Questions questions, long checksum) {
        this.group = group;
        this.questions = questions;
        own = new FieldWriter().int64(Generations.range(group.status().term()))
                .int64(checksum).toBytes();
        dueNanos = group.nanos();
    }

    @Override
    public void tick(long nowTick) {
        for (long peer : List.copyOf(open.keySet())) {
            if (requireNonNull(open.get(peer)).isDone()
                    && requireNonNull(open.remove(peer))
                            .join() instanceof AskResult.Answered(Bytes answer)) {
                compare(peer, answer);
            }
        }
        if (!own.isEmpty() && group.status().leader() != 0 && open.isEmpty()
                && group.nanos() - dueNanos >= 0) {
            dueNanos = group.nanos() + INTERVAL.toNanos();
            ask();
        }
    }

    private void ask() {
        differing.retainAll(group.members());
        for (long peer : group.members()) {
            if (peer != group.memberId() && !cleared.contains(peer)) {
                open.put(peer, ask(peer));
            }
        }
    }

    private CompletableFuture<AskResult> ask(long peer) {
        return questions.ask(peer,
                number -> new PeerMessage.ChecksumWanted(number, group.id(), INDEX, 1), INTERVAL);
    }

    /** Asks whether {@code peer} has got the same bytes as this member. Without a response within 5 s, the result is false. */
    public CompletableFuture<Boolean> isSharedBy(long peer) {
        return ask(peer).thenApply(result -> result instanceof AskResult.Answered(Bytes answer)
                && !answer.isEmpty() && answer.equals(own));
    }

    /** Call this once a repair has set the first state aside. The member then names none, so its peers end their reports too. */
    public void forget() {
        own = Bytes.EMPTY;
        open.clear();
        differing.clear();
    }

    private void compare(long peer, Bytes answer) {
        if (answer.size() != own.size() || answer.longAt(0) != own.longAt(0)
                || answer.equals(own)) {
            cleared.add(peer);
            differing.remove(peer);
        } else if (differing.add(peer)) {
            LOGGER.log(group.level(Level.ERROR, "initial states differ"),
                    explain() + " group=" + group.id());
        }
    }

    @Override
    public boolean isIdle() {
        return open.isEmpty() && differing.isEmpty();
    }

    /** The response to a peer. Any thread. */
    public Bytes answer() {
        return own;
    }

    /** Any thread. */
    public Optional<MemberProblem> problem() {
        return differing.isEmpty()
                ? Optional.empty()
                : Optional.of(new MemberProblem.MembersDiffer(explain()));
    }

    private String explain() {
        return "member " + Long.toHexString(group.memberId())
                + " was created with a different initial state than members "
                + Comparisons.hex(differing)
                + ". Transfer leadership to a member with the correct data. Then rebuild the members with the"
                + " wrong data, one at a time: remove the member, discard the group on its host, start the group"
                + " with GroupStart.JOIN and an empty state, and add the member again";
    }
}
