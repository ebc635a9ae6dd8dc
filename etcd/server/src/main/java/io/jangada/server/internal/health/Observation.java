// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Scheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Gathers the facts of a running member from its parts. It reads only memory. Belongs to the server loop. */
final class Observation {
    private final LocalMember member;
    private final RaftHost host;
    private final GroupInternals group;
    private final Duration electionTimeout;
    private final History history;
    private final Scheduler scheduler;
    private final LoadHistory load;
    private final PeerTrials trials;
    private final FormerPeers formerPeers;

    Observation(LocalMember member, RaftHost host, Scheduler scheduler, RecentClients clients,
            PeerTrials trials, FormerPeers formerPeers) {
        this.member = member;
        this.host = host;
        this.scheduler = scheduler;
        this.trials = trials;
        this.formerPeers = formerPeers;
        load = new LoadHistory(clients,
                new RefusalLog(LoggerFactory.getLogger(RefusalLog.class), member.nanos()));
        group = GroupInternals.of(member.node());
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
        history.tick(member.nanos(), member.status(), Duration.ofNanos(group.forcingNanos()));
    }

    /** The facts now. */
    Facts facts(Stored stored) {
        long nowNanos = member.nanos();
        return new Facts(member.memberId(), member.config().name(), Applier.VERSION,
                electionTimeout,
                InstantSource.system().instant(),
                new GroupFacts(group.facts(),
                        member.status().leader() == 0
                                ? Optional.of(history.leaderless())
                                : Optional.empty(),
                        history.stalled(), stored.isLearner(), stored.missing()),
                history.elections(nowNanos), formerPeers.facts(group.history()),
                peers(stored.store()),
                new DiskFacts(stored.rooms(), Duration.ofNanos(group.forcingNanos()),
                        history.slowForce(nowNanos), stored.setAside()),
                stored.store(), stored.standby(), stored.tls(), history.pause(nowNanos),
                load.observe(nowNanos, scheduler.load()));
    }

    private List<PeerFacts> peers(StoreFacts store) {
        return host.network().stats().stream().map(peer -> new PeerFacts(store.name(peer.id()),
                peer.isConnected() ? "" : peer.connection().lastFailure(), host.version(peer.id()),
                peer.isConnected() ? trials.failure(PeerTrials.Link.of(peer)) : ""))
                .sorted(Comparator.comparing(PeerFacts::name)).toList();
    }
}
