// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.raft.Status;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.health.QuorumFacts.Split;
import io.jangada.server.internal.health.QuorumFacts.Vote;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.member.Reach;
import io.jangada.server.internal.scheduler.Scheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.LoggerFactory;

/** Gathers the facts of a running member from its parts. It reads only memory. Belongs to the server loop. */
final class Observation {
    private static final Duration UNREADABLE_MEMORY = Duration.ofMinutes(10);

    private final LocalMember member;
    private final RaftHost host;
    private final GroupInternals condition;
    private final Duration electionTimeout;
    private final History history;
    private final Scheduler scheduler;
    private final LoadHistory load;
    private final PeerTrials trials;
    private final FormerPeers formerPeers;
    /** The committed entries that each follower lacked, when this member last looked as the leader. */
    private Map<Long, Long> lacking = Map.of();

    Observation(LocalMember member, RaftHost host, Scheduler scheduler, RecentClients clients,
            PeerTrials trials, FormerPeers formerPeers) {
        this.member = member;
        this.host = host;
        this.scheduler = scheduler;
        this.trials = trials;
        this.formerPeers = formerPeers;
        load = new LoadHistory(clients,
                new RefusalLog(LoggerFactory.getLogger(RefusalLog.class), member.nanos()));
        condition = GroupInternals.of(member.node());
        electionTimeout = Duration.ofMillis(member.config().electionTimeoutMillis());
        history = new History(member.nanos(), electionTimeout);
        member.node().addObserver(new RaftObserver() {
            @Override
            public void leaderChanged(long leader, long term) {
                if (leader != 0) {
                    member.loop().execute(() -> history.elected(member.nanos()));
                }
            }

            @Override
            public void diskSlow(Duration took) {
                member.loop().execute(() -> history.forcing(member.nanos(), took));
            }
        });
    }

    /** Called at each {@link History#TICK}. */
    void tick() {
        history.tick(member.nanos(), member.status(), Duration.ofNanos(condition.forcingNanos()));
    }

    /** The facts now. It also asks the core about the followers, for the next call. */
    Facts facts(Stored stored) {
        RaftStatus status = member.status();
        long nowNanos = member.nanos();
        if (status.isLeader()) {
            var _ = member.node().coreStatus()
                    .thenAcceptAsync(core -> lacking = lacking(core), member.loop());
        } else {
            lacking = Map.of();
        }
        return new Facts(member.memberId(), member.config().name(), Applier.VERSION,
                electionTimeout,
                InstantSource.system().instant(), quorum(status, stored, nowNanos),
                origins(stored.store()), peers(stored.store()), hasTooOldPeer(),
                lag(status, stored.store()),
                new DiskFacts(condition.lacksRoom(), stored.rooms(),
                        Duration.ofNanos(condition.forcingNanos()),
                        history.slowForce(nowNanos),
                        isWithin(condition.unreadableNanos(), UNREADABLE_MEMORY),
                        stored.setAside()),
                stored.store(), stored.standby(), stored.tls(), history.pause(nowNanos),
                load.observe(nowNanos, scheduler.load()),
                new RepairFacts(member.hasLoss(), member.node().details().problems()));
    }

    /* A new leader knows nothing of a follower's log until the follower has accepted entries, or needs a snapshot. */
    private Map<Long, Long> lacking(Status core) {
        Map<Long, Long> found = new HashMap<>();
        core.progress().forEach((id, progress) -> {
            if (id != member.memberId() && Reach.reaches(host, id)
                    && (progress.match() > 0 || progress.pendingSnapshot() > 0)) {
                found.put(id, core.basic().hardState().commit() - progress.match());
            }
        });
        return found;
    }

    private QuorumFacts quorum(RaftStatus status, Stored stored, long nowNanos) {
        List<Long> voters = status.confState().voters();
        long reached = voters.stream()
                .filter(id -> id == member.memberId() || Reach.reaches(host, id)).count();
        return new QuorumFacts(
                status.leader() == 0 ? Optional.of(history.leaderless()) : Optional.empty(),
                voters.size(), (int) reached, history.elections(nowNanos), vote(status, stored),
                split(status), stored.missing());
    }

    private Vote vote(RaftStatus status, Stored stored) {
        if (condition.isLeftBehind()) {
            return status.confState().voters().size() > 1 ? Vote.STRAY : Vote.LEFT_BEHIND;
        }
        if (condition.hasLostData()) {
            return condition.lacksVolume() ? Vote.LACKS_VOLUME : Vote.LOST_DATA;
        }
        if (!Readiness.isVoter(status)) {
            return stored.isLearner() ? Vote.LEARNER : Vote.JOINS;
        }
        return status.votes() ? Vote.VOTES : Vote.ASKS;
    }

    private Split split(RaftStatus status) {
        if (status.leader() == 0 && condition.isUnelectable()) {
            return Split.UNELECTABLE;
        }
        return condition.hasHeardRival() && status.confState().voters().size() == 1
                ? Split.TWO_GROUPS
                : Split.NONE;
    }

    private OriginFacts origins(StoreFacts store) {
        Map<String, Long> others = new HashMap<>();
        condition.otherHistories().forEach((peer, id) -> others.put(store.name(peer), id));
        return formerPeers.facts(condition.history(), others);
    }

    private List<PeerFacts> peers(StoreFacts store) {
        return host.network().stats().stream().map(peer -> new PeerFacts(store.name(peer.id()),
                peer.isConnected() ? "" : peer.connection().lastFailure(), host.version(peer.id()),
                peer.isConnected() ? trials.failure(PeerTrials.Link.of(peer)) : ""))
                .sorted(Comparator.comparing(PeerFacts::name)).toList();
    }

    private boolean hasTooOldPeer() {
        return member.node().details().problems().stream().map(GroupProblem::kind)
                .anyMatch(GroupProblem.OLDER_PEER::equals);
    }

    private LagFacts lag(RaftStatus status, StoreFacts store) {
        Map<String, Long> followers = new HashMap<>();
        lacking.forEach((id, entries) -> followers.merge(store.name(id), entries, Math::max));
        long unapplied = Math.max(0, status.commit() - status.applied());
        return new LagFacts(unapplied, unapplied == 0 ? Duration.ZERO : history.stalled(),
                condition.isBacklogFull(), followers);
    }

    private boolean isWithin(OptionalLong nanos, Duration span) {
        return nanos.isPresent() && member.nanos() - nanos.getAsLong() < span.toNanos();
    }
}
