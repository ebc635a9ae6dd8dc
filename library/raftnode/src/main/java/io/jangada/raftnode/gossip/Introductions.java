// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.network.HostPort;
import io.jangada.network.PeerAddress;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.host.Groups;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.recovery.Answer;
import io.jangada.raftnode.recovery.LossCheck;
import io.jangada.raftnode.recovery.MemberFile;
import io.jangada.raftnode.recovery.MemberRecord;
import io.jangada.raftnode.recovery.Report;
import io.jangada.raftnode.recovery.VotingGroup;
import io.jangada.raftnode.recovery.Witness;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What hosts tell each other of themselves: first on each connection, then once a second. While {@link LossCheck} has a question for a peer,
 * that peer hears it ten times a second.
 *
 * <p>Belongs to the node loop, but for what says otherwise.
 */
public final class Introductions {
    private static final Logger LOGGER = System.getLogger(Introductions.class.getName());
    private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();
    private static final int TICKS_A_SECOND = 10;
    /** Between two times that what the peers have is written down. */
    private static final int TICKS_A_RECORD = 100;
    /** What a peer has said of its clock counts so long. */
    private static final long LATELY_NANOS = Duration.ofSeconds(10).toNanos();
    /** What a peer has said of its state machines counts so long. */
    private static final long JUST_NOW_NANOS = Duration.ofSeconds(2).toNanos();

    /** The last introduction of a peer, and when it came. */
    private record Heard(HostNote.Introduction note, long nanos) {}

    private final HostParts host;
    private final int version;
    private final Consumer<Throwable> failed;
    private final Map<Long, GossipGroup> groups = new ConcurrentSkipListMap<>();
    /** The same groups, as recovery sees them. */
    private final Map<Long, VotingGroup> voting = new ConcurrentSkipListMap<>();
    private final Map<Long, Heard> heard = new ConcurrentHashMap<>();
    private final Witness witness;
    private final LossCheck check;
    private final RemovedPeers removed;
    private final Rivals rivals = new Rivals();
    /** Peers that have introduced themselves and are in no group, as far as this member knows: it may lag. With the tick when they first did. */
    private final Map<Long, Integer> strangers = new TreeMap<>();
    /** By peer, the last report that the node loop has sent it. */
    private final Map<Long, Report> reported = new TreeMap<>();
    /** Whether the peers are about to hear news: see {@link #tellNews}. */
    private boolean tellsNews;
    private int ticks;

    /** @param version of this program */
    public Introductions(HostParts host, MemberFile file, int version, Consumer<Throwable> failed) {
        this.host = host;
        this.version = version;
        this.failed = failed;
        witness = new Witness(host, file, voting.values());
        check = new LossCheck(file, voting.values(), witness, host.loops().clock());
        removed = new RemovedPeers(host, groups.values());
    }

    /** Begins to introduce this member. */
    public void start() {
        host.nodeLoop().schedule(this::tick, TICK_NANOS);
    }

    /** Asks the peers about one more group, before the group can acknowledge anything to them. Any thread. */
    public void groupStarting(GossipGroup group) {
        voting.put(group.id(), group.voting());
        groups.put(group.id(), group);
        group.parts().members().stream().filter(id -> id != host.memberId())
                .forEach(this::introduce);
    }

    /** Says no more about {@code group}. Any thread. */
    public void discarded(long group) {
        groups.remove(group);
        voting.remove(group);
    }

    private void tick() {
        ticks++;
        check.look(1);
        strangers.keySet().removeIf(host.peers()::hasLeft);
        Set<Long> all = peers();
        all.addAll(strangers.keySet());
        reported.keySet().retainAll(all);
        for (long peer : all) {
            Report report = check.report(peer);
            if (isNews(peer, report) || ticks % TICKS_A_SECOND == 0
                    || !report.asks().equals(Groups.NONE)) {
                introduce(peer, report);
            }
        }
        if (ticks % TICKS_A_RECORD == 0) {
            witness.save();
        }
        host.nodeLoop().schedule(this::tick, TICK_NANOS);
    }

    /* A peer waits for these parts of a report: to accept this run, to count its acknowledgements, or to help it. */
    private boolean isNews(long peer, Report report) {
        Report before = reported.put(peer, report);
        return before == null || !before.follows().equals(report.follows())
                || !before.asks().equals(report.asks()) || !before.losses().equals(report.losses());
    }

    private Set<Long> peers() {
        Set<Long> peers = new TreeSet<>();
        groups.values().forEach(group -> peers.addAll(group.parts().members()));
        peers.remove(host.memberId());
        return peers;
    }

    /** Tells {@code peer} who this is; any thread. */
    public void introduce(long peer) {
        introduce(peer, check.report(peer));
    }

    private void introduce(long peer, Report report) {
        boolean keepsUp = groups.values().stream()
                .noneMatch(group -> group.parts().standing().lags());
        boolean isLazy = !groups.isEmpty()
                && groups.values().stream().allMatch(group -> group.parts().laziness().isLazy());
        host.network().sendNote(peer, new HostNote.Introduction(report, addresses(), version,
                Groups.of(full()), conduct(peer), keepsUp, isLazy).encode());
    }

    private Conduct conduct(long peer) {
        Heard last = heard.get(peer);
        Map<Long, Set<EntryId>> skipped = new TreeMap<>();
        Set<Long> disputed = new TreeSet<>();
        for (GossipGroup group : groups.values()) {
            Set<EntryId> own = group.skipped().skipped();
            if (!own.isEmpty() && skipped.size() < Conduct.GROUPS_MAX) {
                skipped.put(group.id(), own);
            }
            if (last != null && disputed.size() < Conduct.GROUPS_MAX
                    && group.skipped().hasApplied(skipped(last.note(), group))) {
                disputed.add(group.id());
            }
        }
        return new Conduct(millis(), skipped, disputed);
    }

    private static Set<EntryId> skipped(HostNote.Introduction note, GossipGroup group) {
        return note.conduct().skipped().getOrDefault(group.id(), Set.of());
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(host.loops().clock().wallNanos());
    }

    /** The groups for which the disk here is full; any thread. */
    private Set<Long> full() {
        Set<Long> full = new TreeSet<>();
        for (GossipGroup group : groups.values()) {
            if (group.parts().standing().isOwnDiskFull()) {
                full.add(group.id());
            }
        }
        return full;
    }

    /** Where this member listens, as far as its groups know; any thread. */
    private List<HostPort> addresses() {
        return groups.values().stream()
                .map(group -> group.parts().peers().addresses(host.memberId()))
                .filter(known -> !known.isEmpty()).findFirst().orElse(List.of());
    }

    /**
     * Tells the peers at once of a change that they must not miss for a second: the disk is full for a group or has room again, or this
     * member has become lazy or has stopped being lazy. If several groups call this in a row, the peers hear it once.
     */
    public void tellNews() {
        if (!tellsNews) {
            tellsNews = true;
            host.nodeLoop().execute(() -> {
                tellsNews = false;
                peers().forEach(this::introduce);
            });
        }
    }

    /** A note has come, which is answered by {@code reply}. The network's threads. */
    public void note(long from, Bytes bytes, Consumer<Bytes> reply) {
        HostNote note = HostNote.decode(bytes).orElse(null);
        if (note instanceof HostNote.Introduction introduction) {
            witness.remember(from, introduction.report());
            heard.put(from, new Heard(introduction, host.loops().clock().nanos()));
            host.nodeLoop().execute(() -> introduced(from, introduction, reply));
        } else if (note instanceof HostNote.Reply(Answer answer)) {
            host.nodeLoop().execute(() -> answered(from, answer));
        }
    }

    private void introduced(long peer, HostNote.Introduction note, Consumer<Bytes> reply) {
        if (!host.peers().hasLeft(peer)) {
            getToKnow(peer, note);
            if (mayTellOfRemoval(peer)) {
                removed.look(peer, note.report().durable(), reply);
            }
        }
        check.knows(peer, note.report().known());
        witness.reported(peer, note.report(),
                answer -> reply.accept(new HostNote.Reply(answer).encode()));
        groups.values().forEach(group -> compareSkipped(peer, note, group));
    }

    /* Until the peer has answered, this member may have begun alone on an emptied directory. And a stranger that leads a rival group
     * needs some heartbeats to show that. */
    private boolean mayTellOfRemoval(long peer) {
        return ticks - strangers.getOrDefault(peer, 0) >= TICKS_A_SECOND / 2
                && voting.values().stream()
                        .allMatch(group -> group.votingRight().hasAnswerOf(peer));
    }

    /* Members that skip different entries have different states. */
    private void compareSkipped(long peer, HostNote.Introduction note, GossipGroup group) {
        boolean wasKnown = group.skipped().differs(peer);
        Optional<String> failure = group.skipped().heard(peer,
                note.conduct().disputed().contains(group.id()), skipped(note, group),
                group.parts().members().size());
        String cure = ". Give all members the same GroupConfig.skippedEntries. If the wrong member has"
                + " made a snapshot since, start it with empty directories and GroupStart.JOIN";
        if (failure.isPresent()) {
            group.parts().failed().accept(new IllegalStateException("group " + group.id() + ": "
                    + failure.get() + cure));
        } else if (!wasKnown && group.skipped().differs(peer)) {
            LOGGER.log(Level.ERROR, "members differ in the entries that they skip group="
                    + group.id() + " member=" + Long.toHexString(host.memberId()) + " peer="
                    + Long.toHexString(peer) + cure);
        }
    }

    /**
     * A member that was down, or has lost its disk, may not know the present leader, which was added since. That leader counts on nobody who
     * has not introduced itself. So this member introduces itself to every peer that does so (in kind etcd's remotes).
     */
    private void getToKnow(long peer, HostNote.Introduction note) {
        if (!peers().contains(peer) && strangers.size() < MemberRecord.PEERS_MAX
                && strangers.putIfAbsent(peer, ticks) == null && !note.addresses().isEmpty()) {
            host.network().updatePeer(new PeerAddress(peer, note.addresses()));
        }
    }

    private void answered(long peer, Answer answer) {
        groups.values().stream().filter(group -> answer.strangerIn().contains(group.id()))
                .forEach(group -> Rivals.begunWithout(group.parts(), peer));
        try {
            check.answered(peer, answer);
        } catch (IOException secondProcess) {
            failed.accept(secondProcess);
            return;
        }
        check.look(0);
        Set<Long> all = peers();
        all.add(peer);
        for (long each : all) {
            Report report = check.report(each);
            if (isNews(each, report)) {
                introduce(each, report);
            }
        }
    }

    // What the peers have said; any thread.

    /** Whether {@code group} takes {@code message}. A member on its own follows no leader, and some acknowledgements do not count. */
    public boolean counts(VotingGroup group, Message message) {
        boolean isLeaders = message instanceof Message.Heartbeat
                || message instanceof Message.AppendRequest;
        if ((isLeaders || message instanceof Message.VoteRequest)
                && group.votingRight().isOnItsOwn()) {
            if (isLeaders) {
                Heard last = heard.get(message.from());
                host.nodeLoop().execute(() -> rivals.heardLeader(group, message.from(),
                        last == null ? List.of() : last.note().addresses()));
            }
            return false;
        }
        return group.acknowledgements().counts(message, witness.last(message.from()));
    }

    /** Whether what {@code peer} acknowledges as a voter counts. */
    public boolean isWhole(VotingGroup group, long peer) {
        return group.acknowledgements().isWhole(peer, witness.last(peer));
    }

    /** See {@link LossCheck#doubts}. */
    public boolean doubts(long peer) {
        return check.doubts(peer);
    }

    /** Whether the disk of {@code peer} is full for {@code group}. */
    public boolean isFull(long group, long peer) {
        Heard last = heard.get(peer);
        return last != null && last.note().full().mayContain(group);
    }

    /** Whether {@code peer} has just said that none of its state machines lags. */
    public boolean keepsUp(long peer) {
        Heard last = heard.get(peer);
        return last != null && last.note().keepsUp()
                && host.loops().clock().nanos() - last.nanos() <= JUST_NOW_NANOS;
    }

    /** Whether {@code peer} has said that it is lazy in all its groups. */
    public boolean isLazy(long peer) {
        Heard last = heard.get(peer);
        return last != null && last.note().isLazy();
    }

    /**
     * Whether the time of day here is ahead of that of most other members of {@code group} by more than {@code limit}, as far as they have
     * said lately.
     */
    public boolean isClockAhead(GroupParts group, Duration limit) {
        long nowNanos = host.loops().clock().nanos();
        long nowMillis = millis();
        int told = 0;
        int behind = 0;
        for (long member : group.members()) {
            Heard last = heard.get(member);
            if (last != null && last.note().conduct().millis() != 0
                    && nowNanos - last.nanos() <= LATELY_NANOS) {
                long thereMillis = last.note().conduct().millis()
                        + TimeUnit.NANOSECONDS.toMillis(nowNanos - last.nanos());
                told++;
                behind += nowMillis - thereMillis > limit.toMillis() ? 1 : 0;
            }
        }
        return behind * 2 > told;
    }

    /** The lowest version among the members of {@code group}; one that has not introduced itself counts as 1. */
    public int lowestVersion(GroupParts group) {
        int lowest = version;
        for (long member : group.members()) {
            if (member != host.memberId()) {
                lowest = Math.min(lowest, Math.max(1, version(member)));
            }
        }
        return lowest;
    }

    /** The version of {@code peer}; 0 if it has not introduced itself. */
    public int version(long peer) {
        Heard last = heard.get(peer);
        return last == null ? 0 : last.note().version();
    }
}
