// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.ReadOnlyMode;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the conditions for linearizable reads (Raft thesis 6.4, 6.4.1). A leader may answer a read
 * when a quorum has echoed a heartbeat that the leader sent after the read arrived. It may also
 * answer at once while its lease lasts. The lease begins when the leader sends the last heartbeat
 * that a quorum has echoed. It ends for good when the leader tells a member to campaign. For longer
 * than a lease, a member that has echoed a heartbeat gives no vote and does not campaign, unless
 * the leader tells it to.
 */
final class Leases {
    private static final long SLACK_NANOS = 1_000_000;
    /**
     * The length of a lease as a fraction of the election timeout. The rest makes up for clocks
     * with different rates.
     */
    private static final double LEASE = 0.8;

    private record Vote(long member, long candidate, long term) {}

    /** A period in which a member led with one configuration, and when the check last saw it. */
    private static final class Reign {
        private final InTerm leader;
        private final ConfState conf;
        private long lastNanos;

        Reign(InTerm leader, ConfState conf) {
            this.leader = leader;
            this.conf = conf;
        }

        boolean is(InTerm one, ConfState inForce) {
            return leader.equals(one) && conf.equals(inForce);
        }

        @Override
        public String toString() {
            return leader + " with " + conf;
        }
    }

    private final Clock clock;
    private final double promiseNanos;
    private final boolean leases;
    private final Map<Long, Double> rates = new HashMap<>();
    /** For each member, the time of its last answer to a heartbeat, or of its start. */
    private final Map<Long, Long> promised = new HashMap<>();
    /** For each member, the term of that answer. */
    private final Map<Long, Long> followed = new HashMap<>();
    /**
     * For each vote, the time of the member's last answer to a heartbeat when the first request for
     * the vote arrived.
     */
    private final Map<Vote, Long> asked = new HashMap<>();
    private final Set<Vote> excused = new HashSet<>();
    /** For each leader, the time at which it first told a member to campaign. */
    private final Map<InTerm, Long> handedOver = new HashMap<>();
    /** For each leader, the time at which it first sent a heartbeat with a given position. */
    private final Map<InTerm, TreeMap<Long, Long>> beats = new HashMap<>();
    private final Map<InTerm, Map<Long, Long>> echoes = new HashMap<>();
    private final Map<Bytes, Long> reads = new HashMap<>();
    /** For each member, its periods as a leader, the latest last. */
    private final Map<Long, List<Reign>> reigns = new HashMap<>();
    /** For each member that led at the last check, its current period. */
    private final Map<Long, Reign> leading = new HashMap<>();

    Leases(Duration electionTimeout, ReadOnlyMode mode, Clock clock) {
        this.clock = clock;
        leases = mode == ReadOnlyMode.LEASE;
        promiseNanos = electionTimeout.toNanos();
    }

    /** Records that a process of {@code member} starts. Its clock runs at {@code rate}. */
    void began(long member, double rate) {
        rates.put(member, rate);
        promised.put(member, clock.nanos());
        leading.remove(member); // The period ended with the previous process.
    }

    /** Frees {@code member} from its last promise, which another process has given. */
    void release(long member) {
        promised.remove(member);
    }

    /** Records the vote requests, heartbeat responses and read requests that arrive. */
    void arrived(Message message) {
        switch (message) {
            case Message.VoteRequest one -> {
                Vote vote = new Vote(one.to(), one.from(), one.term());
                asked.putIfAbsent(vote, promised.getOrDefault(one.to(), 0L));
                if (one.transfer()) {
                    excused.add(vote);
                }
            }
            case Message.HeartbeatResponse one -> echoes
                    .computeIfAbsent(new InTerm(one.to(), one.term()), _ -> new HashMap<>())
                    .merge(one.from(), one.readPosition(), Math::max);
            case Message.ReadIndexRequest one -> reads.putIfAbsent(one.context(), clock.nanos());
            default -> {
            }
        }
    }

    /**
     * Checks {@code message} as it leaves its sender.
     *
     * @param inForce the configurations that the sender uses or has just replaced
     */
    void sent(Message message, Set<ConfState> inForce) {
        switch (message) {
            case Message.VoteRequest one when !one.transfer() && !hasFollowed(one) ->
                isFree(one.from(), promised.getOrDefault(one.from(), 0L), "campaigns in term "
                        + one.term());
            case Message.VoteResponse one when one.granted() -> {
                Vote vote = new Vote(one.from(), one.to(), one.term());
                Long before = asked.get(vote);
                if (before != null && !excused.contains(vote)) {
                    isFree(one.from(), before, "votes for " + one.to() + " in term " + one.term());
                }
            }
            case Message.HeartbeatResponse one -> {
                promised.put(one.from(), clock.nanos());
                followed.put(one.from(), one.term());
            }
            case Message.Heartbeat one -> beats
                    .computeIfAbsent(new InTerm(one.from(), one.term()),
                            _ -> new TreeMap<>())
                    .putIfAbsent(one.readPosition(), clock.nanos());
            case Message.TimeoutNow one -> handedOver.putIfAbsent(
                    new InTerm(one.from(), one.term()), clock.nanos());
            case Message.ReadIndexResponse one -> answered(one, inForce);
            default -> {
            }
        }
    }

    /**
     * Whether the candidate has followed a leader of its term already. A vote request waits until
     * the candidate's own vote is durable, and meanwhile another member may win.
     */
    private boolean hasFollowed(Message.VoteRequest request) {
        return followed.getOrDefault(request.from(), 0L) >= request.term();
    }

    private void isFree(long member, long sinceNanos, String what) {
        double heldNanos = (clock.nanos() - sinceNanos) * rates.getOrDefault(member, 1.0);
        if (leases && heldNanos + SLACK_NANOS < promiseNanos) {
            throw new BrokenPromise("a follower with a leader gives no vote",
                    "member " + member + " " + what + ", " + heldNanos / 1e9
                            + " s after it confirmed that it follows, for " + promiseNanos / 1e9
                            + " s");
        }
    }

    private void answered(Message.ReadIndexResponse answer, Set<ConfState> inForce) {
        Long cameNanos = reads.get(answer.context());
        InTerm leader = new InTerm(answer.from(), answer.term());
        if (cameNanos == null || inForce.isEmpty()) {
            return;
        }
        long sentNanos = Long.MIN_VALUE;
        for (ConfState conf : inForce) {
            sentNanos = Math.max(sentNanos, confirmedNanos(leader, conf));
        }
        if (sentNanos >= cameNanos) {
            return;
        }
        double heldNanos = (clock.nanos() - (double) sentNanos)
                * rates.getOrDefault(answer.from(), 1.0);
        if (!leases || handedOver.containsKey(leader)
                || heldNanos > promiseNanos * LEASE + SLACK_NANOS) {
            throw new BrokenPromise("reads are confirmed", "leader " + answer.from() + " of term "
                    + answer.term() + " answers a read that no quorum has confirmed, "
                    + (handedOver.containsKey(leader) ? "after it has handed over, " : "")
                    + "by the echoes of heartbeats sent " + heldNanos / 1e9 + " s ago");
        }
    }

    /** Records that {@code leader} leads and uses the configuration {@code conf}. */
    void leads(InTerm leader, ConfState conf) {
        Reign now = leading.get(leader.member());
        if (now == null || !now.is(leader, conf)) {
            leadsNoMore(leader.member());
            now = new Reign(leader, conf);
            leading.put(leader.member(), now);
            reigns.computeIfAbsent(leader.member(), _ -> new ArrayList<>()).add(now);
        }
        now.lastNanos = clock.nanos();
    }

    /** Called when the status of {@code member} has not changed. If it led, it still leads. */
    void stillLeads(long member) {
        Reign now = leading.get(member);
        if (now != null) {
            now.lastNanos = clock.nanos();
        }
    }

    /**
     * Records that {@code member} no longer leads, or leads with another term or configuration. It
     * may have led as before until now.
     */
    void leadsNoMore(long member) {
        Reign before = leading.remove(member);
        if (before != null) {
            before.lastNanos = clock.nanos();
        }
    }

    /**
     * Checks a read that {@code member} answers without asking another member. It received the read
     * at {@code cameNanos}.
     */
    void served(long member, long cameNanos) {
        List<Reign> since = reigns.getOrDefault(member, List.of()).stream()
                .filter(reign -> reign.lastNanos >= cameNanos).toList();
        String came = "member " + member + " serves a read that came "
                + (clock.nanos() - cameNanos) / 1e9 + " s ago";
        if (since.isEmpty()) {
            throw new BrokenPromise("followers ask the leader before they read",
                    came + ", and has no answer to what it asked since");
        }
        if (since.stream().noneMatch(reign -> mayServe(reign, cameNanos))) {
            throw new BrokenPromise("reads are confirmed",
                    came + ", and no quorum has confirmed that it leads, in any of "
                            + since);
        }
    }

    private boolean mayServe(Reign reign, long cameNanos) {
        long sentNanos = confirmedNanos(reign.leader, reign.conf);
        double heldNanos = (cameNanos - (double) sentNanos)
                * rates.getOrDefault(reign.leader.member(), 1.0);
        return sentNanos >= cameNanos
                || (leases && handedOver.getOrDefault(reign.leader, Long.MAX_VALUE) >= cameNanos
                        && heldNanos <= promiseNanos * LEASE + SLACK_NANOS);
    }

    /**
     * Returns the time at which the leader sent the last heartbeat that a quorum has echoed: the
     * minimum value if there is none, the maximum value if the leader is a quorum by itself.
     */
    private long confirmedNanos(InTerm leader, ConfState conf) {
        Map<Long, Long> echoed = echoes.getOrDefault(leader, Map.of());
        TreeMap<Long, Long> sent = beats.getOrDefault(leader, new TreeMap<>());
        if (Commits.isQuorum(conf, Set.of(leader.member()))) {
            return Long.MAX_VALUE;
        }
        long last = Long.MIN_VALUE;
        for (long position : new TreeSet<>(echoed.values())) {
            Set<Long> have = new HashSet<>(Set.of(leader.member()));
            echoed.forEach((peer, to) -> {
                if (to >= position) {
                    have.add(peer);
                }
            });
            Long sentNanos = sent.get(position);
            if (position > 0 && sentNanos != null && Commits.isQuorum(conf, have)) {
                last = Math.max(last, sentNanos);
            }
        }
        return last;
    }
}
