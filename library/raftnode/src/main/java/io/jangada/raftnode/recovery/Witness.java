// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.membership.Electorate;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.PeerMessage.RecoveryAnswer;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Remembers the runs and the promises of the peers, and answers their reports; {@link LossCheck} is the side that asks. It accepts a
 * peer's new run only if that run follows the recorded one, or none is recorded. Belongs to the node loop, unless a method says otherwise.
 */
public final class Witness {
    /** How long a run counts as alive after its last report. */
    private static final long ALIVE_NANOS = Duration.ofSeconds(3).toNanos();
    private static final Peer UNKNOWN = Peer.of(new MemberRecord.Logs(Run.NONE, Map.of()));

    /** A peer's last report and, by group, the highest term and index that its earlier runs had. */
    private record Peer(Report last, Map<Long, EntryId> promises) {
        /** A peer that has not reported since this member started. It counts as asking about all groups, so it is not intact yet. */
        static Peer of(MemberRecord.Logs logs) {
            return new Peer(new Report(logs.run(), Run.NONE, Run.NONE, GroupSet.ANY, logs.durable(),
                    Map.of()), Map.of());
        }
    }

    private final HostParts host;
    private final MemberFile file;
    private final Collection<VotingGroup> groups;
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
    /** By peer, until when its accepted run counts as alive. */
    private final Map<Long, Long> aliveUntilNanos = new HashMap<>();

    /** @param groups a thread-safe view of the host's groups */
    public Witness(HostParts host, MemberFile file, Collection<VotingGroup> groups) {
        this.host = host;
        this.file = file;
        this.groups = groups;
        file.saved().logs.forEach((peer, logs) -> peers.put(peer, Peer.of(logs)));
    }

    /** The last report of {@code peer}; any thread. */
    public Report lastReport(long peer) {
        return peers.getOrDefault(peer, UNKNOWN).last();
    }

    /**
     * Keeps {@code report}. If it names a new run, collects the promises of the previous run. The network's thread must call this before
     * it delivers the connection's next message, which belongs to the new run.
     */
    public void remember(long peer, Report report) {
        peers.compute(peer, (ignored, known) -> {
            Peer before = known == null ? UNKNOWN : known;
            if (before.last().run().equals(report.run())) {
                return new Peer(report, before.promises());
            }
            Map<Long, EntryId> promises = new TreeMap<>(before.promises());
            before.last().durable()
                    .forEach((group, id) -> promises.merge(group, id, Acknowledgements::later));
            groups.forEach(
                    group -> promises.merge(group.id(), group.acknowledgements().takePromise(peer),
                            Acknowledgements::later));
            return new Peer(report, Maps.first(promises, GroupSet.COUNT_MAX));
        });
    }

    /**
     * Records the run of {@code report} and repairs its losses, if the run is acceptable. Answers if the peer asks about a group, or must
     * learn that it is a voter.
     */
    public void receiveReport(long peer, Report report, Consumer<RecoveryAnswer> reply) {
        Run known = file.saved().peers.getOrDefault(peer, Run.NONE);
        boolean isRecorded = known.equals(report.run());
        if (!isRecorded && !known.equals(report.follows()) && !known.equals(Run.NONE)) {
            answer(peer, report, reply);
            return;
        }
        aliveUntilNanos.put(peer, host.loops().clock().nanos() + ALIVE_NANOS);
        groups.forEach(group -> group.maybeRepair(peer, report));
        if (isRecorded) {
            answer(peer, report, reply);
        } else if (!file.isFull()) {
            // The answer may let the peer vote, so its run must be durable here first.
            Set<Long> left = host.peers().left();
            file.update(record -> record.accept(peer, known, report.run(), left),
                    () -> answer(peer, report, reply));
        }
    }

    private void answer(long peer, Report report, Consumer<RecoveryAnswer> reply) {
        Map<Long, EntryId> promises = new TreeMap<>();
        report.asks().named().forEach(group -> promises.put(group,
                peers.getOrDefault(peer, UNKNOWN).promises().getOrDefault(group, EntryId.ZERO)));
        Set<Long> voterIn = new TreeSet<>();
        Set<Long> strangerIn = new TreeSet<>();
        Map<Long, Electorate> electorates = new TreeMap<>();
        for (VotingGroup group : groups) {
            Report.Loss loss = report.losses().get(group.id());
            if (loss != null && !loss.wasVoter() && group.rejoin().leadsVoter(peer)) {
                voterIn.add(group.id());
            }
            Electorate voters = group.parts().standing().electorate();
            if (promises.containsKey(group.id()) && !voters.voters().isEmpty()) {
                if (!group.parts().members().contains(peer)) {
                    strangerIn.add(group.id());
                }
                if (voters.index() > report.durable().getOrDefault(group.id(), EntryId.ZERO)
                        .index()) {
                    electorates.put(group.id(), voters);
                }
            }
        }
        if (!promises.isEmpty() || !voterIn.isEmpty()) {
            Run known = file.saved().peers.getOrDefault(peer, Run.NONE);
            long nowNanos = host.loops().clock().nanos();
            boolean isAlive = !known.equals(report.run())
                    && aliveUntilNanos.getOrDefault(peer, nowNanos) - nowNanos > 0;
            reply.accept(new RecoveryAnswer(known, isAlive, promises, voterIn, strangerIn,
                    Maps.first(electorates, RecoveryAnswer.ELECTORATES_MAX)));
        }
    }

    /**
     * Saves the peers' terms and commit indexes. With them, this member can detect an older copy of a peer's directory even after its own
     * restart.
     */
    public void save() {
        Map<Long, MemberRecord.Logs> logs = new TreeMap<>();
        peers.forEach((peer, known) -> {
            if (isWorthSaving(peer, known.last())) {
                logs.put(peer, new MemberRecord.Logs(known.last().run(), known.last().durable()));
            }
        });
        Set<Long> left = host.peers().left();
        if (!file.isFull()) {
            file.update(record -> {
                record.logs.keySet().removeAll(left);
                record.logs.putAll(logs);
            }, () -> {});
        }
    }

    /*
     * A report replaces the saved one only if the peer has finished asking, and has started all shared groups that the saved one names.
     */
    private boolean isWorthSaving(long peer, Report report) {
        MemberRecord.Logs before = file.saved().logs.get(peer);
        Collection<Long> shared = groups.stream()
                .filter(group -> group.parts().members().contains(peer)).map(VotingGroup::id)
                .toList();
        return report.asks().equals(GroupSet.NONE) && !shared.isEmpty() && (before == null
                || shared.stream().filter(before.durable()::containsKey)
                        .allMatch(report.durable()::containsKey));
    }
}
