// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.host.Fields;
import io.jangada.raftnode.host.Groups;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.membership.Electorate;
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
 * Remembers the runs and the promises of the peers, and answers their reports: the other side of {@link LossCheck}. It accepts a new run
 * only if that follows the run which it knows. Belongs to the node loop, but for what says otherwise.
 */
public final class Witness {
    /** A run that was heard so lately may still be active. */
    private static final long ALIVE_NANOS = Duration.ofSeconds(3).toNanos();
    private static final Peer UNKNOWN = Peer.of(new MemberRecord.Logs(Run.NONE, Map.of()));

    /** @param promises by group, the highest term and index that the runs before the last report's had */
    private record Peer(Report last, Map<Long, EntryId> promises) {
        /** Of a peer that has not reported since this member started: nothing that it acknowledges counts. */
        static Peer of(MemberRecord.Logs logs) {
            return new Peer(new Report(logs.run(), Run.NONE, Run.NONE, Groups.ANY, logs.durable(),
                    Map.of()), Map.of());
        }
    }

    private final HostParts host;
    private final MemberFile file;
    private final Collection<VotingGroup> groups;
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
    /** By peer, until when its accepted run counts as alive. */
    private final Map<Long, Long> aliveNanos = new HashMap<>();

    /** @param groups a thread-safe view of the host's groups */
    public Witness(HostParts host, MemberFile file, Collection<VotingGroup> groups) {
        this.host = host;
        this.file = file;
        this.groups = groups;
        file.saved().logs.forEach((peer, logs) -> peers.put(peer, Peer.of(logs)));
    }

    /** The last report of {@code peer}; any thread. */
    public Report last(long peer) {
        return peers.getOrDefault(peer, UNKNOWN).last();
    }

    /** Called by the network's thread at once: the messages behind {@code report} are of its run, and those before were not. */
    public void remember(long peer, Report report) {
        peers.compute(peer, (ignored, known) -> {
            Peer before = known == null ? UNKNOWN : known;
            if (before.last().run().equals(report.run())) {
                return new Peer(report, before.promises());
            }
            Map<Long, EntryId> promises = new TreeMap<>(before.promises());
            before.last().durable()
                    .forEach((group, id) -> promises.merge(group, id, Acknowledgements::later));
            groups.forEach(group -> promises.merge(group.id(), group.acknowledgements().take(peer),
                    Acknowledgements::later));
            return new Peer(report, Fields.first(promises, Groups.COUNT_MAX));
        });
    }

    /** Accepts the run of {@code report} if it may, helps it to recover, and answers if it asks. */
    public void reported(long peer, Report report, Consumer<Answer> reply) {
        Run known = file.saved().peers.getOrDefault(peer, Run.NONE);
        boolean isRecorded = known.equals(report.run());
        if (!isRecorded && !known.equals(report.follows()) && !known.equals(Run.NONE)) {
            answer(peer, report, reply);
            return;
        }
        aliveNanos.put(peer, host.loops().clock().nanos() + ALIVE_NANOS);
        groups.forEach(group -> group.help(peer, report));
        if (isRecorded) {
            answer(peer, report, reply);
        } else if (!file.isFull()) { // The answer may let the run vote. So it is recorded before, whatever crashes then.
            Set<Long> left = host.peers().left();
            file.update(record -> record.accept(peer, known, report.run(), left),
                    () -> answer(peer, report, reply));
        }
    }

    private void answer(long peer, Report report, Consumer<Answer> reply) {
        Map<Long, EntryId> promises = new TreeMap<>();
        report.asks().named().forEach(group -> promises.put(group,
                peers.getOrDefault(peer, UNKNOWN).promises().getOrDefault(group, EntryId.ZERO)));
        Set<Long> voterIn = new TreeSet<>();
        Set<Long> strangerIn = new TreeSet<>();
        Map<Long, Electorate> news = new TreeMap<>();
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
                    news.put(group.id(), voters);
                }
            }
        }
        if (!promises.isEmpty() || !voterIn.isEmpty()) {
            Run known = file.saved().peers.getOrDefault(peer, Run.NONE);
            long nowNanos = host.loops().clock().nanos();
            boolean isAlive = !known.equals(report.run())
                    && aliveNanos.getOrDefault(peer, nowNanos) - nowNanos > 0;
            reply.accept(new Answer(known, isAlive, promises, voterIn, strangerIn,
                    Fields.first(news, Answer.ELECTORATES_MAX)));
        }
    }

    /** Records how far the peers' logs are durable. So an older copy of a peer's directory is found after this member has restarted. */
    public void save() {
        Map<Long, MemberRecord.Logs> logs = new TreeMap<>();
        peers.forEach((peer, known) -> {
            if (isNews(peer, known.last())) {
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

    /* A report replaces what was recorded once the peer has started all those groups, and has no more questions. */
    private boolean isNews(long peer, Report report) {
        MemberRecord.Logs before = file.saved().logs.get(peer);
        Collection<Long> shared = groups.stream()
                .filter(group -> group.parts().members().contains(peer)).map(VotingGroup::id)
                .toList();
        return report.asks().equals(Groups.NONE) && !shared.isEmpty() && (before == null
                || shared.stream().filter(before.durable()::containsKey)
                        .allMatch(report.durable()::containsKey));
    }
}
