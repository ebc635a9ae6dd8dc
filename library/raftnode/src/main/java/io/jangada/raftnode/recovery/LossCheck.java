// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.host.Fields;
import io.jangada.raftnode.host.Groups;
import io.jangada.raftnode.recovery.VotingRight.State;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds out whether this member has lost data: it sends each peer a {@link Report}, and compares the {@link Answer} with the directory.
 *
 * <pre>
 * the run that the peer knows     this member
 * the present one                 takes the answer: see VotingRight
 * another one that it remembers   says that it follows that run; the peer then records the present one
 * an unknown one that is alive    waits; after 6 s it stops, since it is the second process of one member
 * an unknown one                  has lost data in all groups; it records that, and so remembers the run
 * </pre>
 *
 * <p>Belongs to the node loop, but for what says otherwise.
 */
public final class LossCheck {
    /** How long two runs may seem active before one stops: the first may just have ended. */
    private static final long CONFLICT_NANOS = Duration.ofSeconds(6).toNanos();

    private final MemberFile file;
    private final Collection<VotingGroup> groups;
    private final Witness witness;
    private final Clock clock;
    /** By peer, the run of this member that it knows. */
    private final Map<Long, Run> known = new ConcurrentHashMap<>();
    /** By peer, since when it has heard another run of this member. */
    private final Map<Long, Long> conflicts = new HashMap<>();
    /** By group, what is durable here. Written by the node loop, read by any thread. */
    private volatile Map<Long, EntryId> durable = Map.of();

    /** @param groups a thread-safe view of the host's groups */
    public LossCheck(MemberFile file, Collection<VotingGroup> groups, Witness witness,
            Clock clock) {
        this.file = file;
        this.groups = groups;
        this.witness = witness;
        this.clock = clock;
    }

    /** Lets so many ticks of 100 ms pass, and reads how far the logs are durable. */
    public void look(int ticks) {
        Map<Long, EntryId> now = new TreeMap<>();
        for (VotingGroup group : groups) {
            group.votingRight().look(ticks);
            now.put(group.id(), group.parts().durable());
        }
        durable = Fields.first(now, Groups.COUNT_MAX);
    }

    /** What to tell {@code peer} now. A loss that is not on the disk yet is a group to ask about. Any thread. */
    public Report report(long peer) {
        MemberRecord record = file.saved();
        Set<Long> asks = new TreeSet<>();
        Map<Long, Report.Loss> losses = new TreeMap<>();
        for (VotingGroup group : groups) {
            VotingRight right = group.votingRight();
            State state = right.state();
            Boolean wasVoter = record.losses.get(group.id());
            if (state == State.LOST_DATA && wasVoter != null) {
                losses.put(group.id(), new Report.Loss(right.token(), wasVoter));
            }
            if (!right.hasAnswerOf(peer)
                    || (state != State.VOTING && !losses.containsKey(group.id()))) {
                asks.add(group.id());
            }
        }
        Run follows = known.getOrDefault(peer, Run.NONE);
        return new Report(record.run(), record.remembers(follows) ? follows : Run.NONE,
                record.peers.getOrDefault(peer, Run.NONE), Groups.of(asks), durable, losses);
    }

    /** {@code peer} says, in a report or in an answer, that it knows {@code run} of this member. */
    public void knows(long peer, Run run) {
        known.put(peer, run);
    }

    /** Whether {@code peer} knows a run that the directory does not remember. */
    public boolean doubts(long peer) {
        return !file.saved().remembers(known.getOrDefault(peer, Run.NONE));
    }

    /**
     * Takes the answer of {@code peer}.
     *
     * @throws IOException if another process runs as this member
     */
    public void answered(long peer, Answer answer) throws IOException {
        Run run = answer.known();
        knows(peer, run);
        if (doubts(peer) && answer.isAlive()) {
            long nowNanos = clock.nanos();
            if (nowNanos - conflicts.computeIfAbsent(peer, ignored -> nowNanos) >= CONFLICT_NANOS) {
                throw new IOException(
                        ("another process runs as member %x (run %s): peer %x hears it."
                                + " Two copies of one data directory must not run; stop one of them")
                                .formatted(file.saved().identity.memberId(), run.number(), peer));
            }
            return;
        }
        conflicts.remove(peer);
        if (doubts(peer)) {
            lost(peer, run);
        } else if (run.equals(file.saved().run()) || run.equals(Run.NONE)) { // None: the peer's record is full.
            groups.forEach(group -> group.votingRight().answered(peer, answer));
            if (!answer.voterIn().isEmpty() && !file.isFull()) {
                file.update(record -> answer.voterIn()
                        .forEach(group -> record.losses.replace(group, true)), () -> {});
            }
        }
    }

    /* Once the directory remembers the run, the peer accepts the present one. So each group records its loss before. */
    private void lost(long peer, Run run) {
        file.addAll();
        boolean isRecorded = true;
        for (VotingGroup group : groups) {
            isRecorded &= recordLoss(group, peer, run);
        }
        if (isRecorded && !file.isFull()) {
            file.update(record -> record.addLostRun(run), () -> {});
        }
    }

    /* Returns false if it is too early to tell, or the group is left behind. */
    private boolean recordLoss(VotingGroup group, long peer, Run run) {
        VotingRight right = group.votingRight();
        Set<Long> shared = witness.last(peer).durable().keySet();
        if (!right.knowsMembers() || (right.isAlone() && shared.isEmpty())) {
            return false;
        }
        /* A peer knows nothing of a group that this member has alone. And the last voter goes on if it has recovered once: a
         * peer that has left may know an earlier run, and nobody is there to repair this member again. */
        if (!right.isAlone() || (shared.contains(group.id()) && file.saved().lostRuns.isEmpty())) {
            right.lost(
                    "peer %x knows run %s of this member, which the data directory, in run %s, does not remember"
                            .formatted(peer, run.number(), file.saved().run().number()));
        }
        return right.state() != State.LEFT_BEHIND;
    }
}
