// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.network.HostPort;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.PeerMessage.PageAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.RecoveryAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportPage;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.recovery.MemberFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges {@link Introduction}s with the peers. This class decides when to send one. Each subject in it has a class of its own:
 *
 * <ul>
 * <li>{@link PeerRecovery}: has this member or a peer lost data?
 * <li>{@link PeerDisks}: whose disk is full?
 * <li>{@link PeerVersions}: which version of the program do all members know?
 * <li>{@link PeerClocks}: is this member's clock ahead of the others?
 * <li>{@link PeerSkips}: do all members skip the same entries?
 * <li>{@link PeerRemovals}: was a peer removed without knowing it?
 * <li>{@link PeerPace}: which peers apply entries promptly?
 * </ul>
 *
 * <p>A peer gets an introduction first on each connection, then once a second, and after a change that it waits for. While an introduction asks
 * about lost data, the peer gets one at each tick of 100 ms. A host with several groups leaves them to {@link ReportPage}s.
 *
 * <p>A tick looks only at the groups that were {@linkplain #touch touched}, so sleeping groups cost nothing.
 *
 * <p>Belongs to the node loop, unless a method says otherwise. Any thread may call the accessors.
 */
public final class Introductions {
    private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();
    private static final int REPEAT_TICKS = 10;

    private final HostParts host;
    private final Consumer<Throwable> failed;
    private final Map<Long, GossipGroup> groups = new ConcurrentSkipListMap<>();
    private final LastIntroductions last;
    private final Recipients recipients;
    private final PeerRecovery recovery;
    private final PeerDisks disks;
    private final PeerVersions versions;
    private final PeerClocks clocks;
    private final PeerSkips skips;
    private final PeerRemovals removals;
    private final PeerPace pace;
    private final GroupFilter addressed = new GroupFilter(group -> !ownAddresses(group).isEmpty());
    /** The groups that may have changed since the last look. */
    private final NavigableSet<Long> touched = new ConcurrentSkipListSet<>();
    private final AtomicBoolean isFlushQueued = new AtomicBoolean();
    private boolean isAnnouncementQueued;
    private int ticks;

    /**
     * @param version the version of this member's program
     * @param failed stops the host; called if another process runs as this member
     */
    public Introductions(HostParts host, MemberFile file, int version, Consumer<Throwable> failed) {
        this.host = host;
        this.failed = failed;
        last = new LastIntroductions(host.loops().clock());
        recipients = new Recipients(host);
        recovery = new PeerRecovery(host, file, last);
        disks = new PeerDisks(last);
        versions = new PeerVersions(version, last);
        clocks = new PeerClocks(host.loops().clock(), last);
        skips = new PeerSkips(groups, last);
        removals = new PeerRemovals(host, groups);
        pace = new PeerPace(groups.values(), host.loops().clock(), last);
    }

    /** Starts the ticks. Any thread. */
    public void start() {
        host.nodeLoop().schedule(this::tick, TICK_NANOS);
    }

    /** Adds a group that is starting. Its members get a report before the group can acknowledge anything to them. Any thread. */
    public void addGroup(GossipGroup group) {
        recovery.addGroup(group.voting());
        groups.put(group.id(), group);
        updateFilters(group.id(), group);
        group.voting().votingRight().onChange(() -> changed(group.id()));
        changed(group.id());
        group.parts().members().stream()
                .filter(id -> id != host.memberId() && !recovery.getsPages(id))
                .forEach(this::introduce);
    }

    /** Leaves a group that has stopped out of later reports. The peers' promises in it stay. Any thread. */
    public void removeGroup(long group) {
        groups.remove(group);
        recovery.removeGroup(group);
        changed(group);
    }

    /** Drops the loss, the peers' promises and their saved logs of a destroyed group. Any thread. */
    public void forgetGroup(long group) {
        removeGroup(group);
        recovery.forgetGroup(group);
    }

    /** Looks at {@code group} again, at the next tick or earlier. A group calls this at each of its own ticks. Any thread. */
    public void touch(long group) {
        touched.add(group);
    }

    /* Any thread. */
    private void changed(long group) {
        touch(group);
        if (isFlushQueued.compareAndSet(false, true)) {
            host.nodeLoop().execute(() -> {
                isFlushQueued.set(false);
                flush();
            });
        }
    }

    /* Looks at the touched groups, and sends the pages that are due. */
    private void flush() {
        for (Long id = touched.pollFirst(); id != null; id = touched.pollFirst()) {
            GossipGroup group = groups.get(id);
            updateFilters(id, group);
            recipients.look(id, group);
            recovery.look(id);
        }
        recovery.pages().send(recovery::getsPages);
    }

    private void updateFilters(long id, @Nullable GossipGroup group) {
        addressed.look(id, group);
        disks.look(id, group);
        skips.look(id, group);
        pace.look(id, group);
    }

    private void tick() {
        ticks++;
        recipients.dropRemovedStrangers();
        Set<Long> peers = recipients.all();
        recovery.tick(peers);
        if (ticks % REPEAT_TICKS == 0) {
            recovery.pages().repeat();
        }
        flush();
        for (long peer : peers) {
            Report report = recovery.report(peer);
            if (recovery.trackChange(peer, report) || !report.asks().named().isEmpty()
                    || ticks % REPEAT_TICKS == 0) {
                send(peer, report);
            }
        }
        recovery.maybeSave(ticks, recipients);
        host.nodeLoop().schedule(this::tick, TICK_NANOS);
    }

    /**
     * Introduces this member to all members now, because its disk or its laziness has changed in {@code group}. If several groups call this in
     * a row, each peer gets one introduction.
     */
    public void announceChange(long group) {
        touch(group);
        if (!isAnnouncementQueued) {
            isAnnouncementQueued = true;
            host.nodeLoop().execute(() -> {
                isAnnouncementQueued = false;
                flush();
                recipients.members().forEach(this::introduce);
            });
        }
    }

    /** Sends {@code peer} an introduction now. Any thread. */
    public void introduce(long peer) {
        send(peer, recovery.report(peer));
    }

    private void send(long peer, Report report) {
        Introduction introduction = new Introduction(report, ownAddresses(), versions.own(),
                disks.ownFullGroups(), clocks.ownMillis(), skips.ownFor(peer), pace.ownKeepsUp(),
                pace.ownIsLazy(), true);
        host.network().sendNote(peer, introduction.encode());
    }

    private List<HostPort> ownAddresses() {
        return addressed.stream().findFirst().map(Introductions::ownAddresses).orElse(List.of());
    }

    private static List<HostPort> ownAddresses(GossipGroup group) {
        return group.parts().peers().addresses(group.parts().memberId());
    }

    /** Handles the introduction of {@code peer}. The network's thread calls this before it delivers the connection's next message. */
    public void receive(long peer, Introduction introduction, Consumer<PeerMessage> reply) {
        Report report = introduction.report();
        Set<Long> changed = recovery.remember(peer, report);
        last.put(peer, introduction);
        host.nodeLoop().execute(() -> {
            reportsChanged(peer, changed);
            if (!host.peers().hasLeft(peer)) {
                recipients.addIfStranger(peer, introduction.addresses(), ticks);
                removals.check(peer, ticks - recipients.firstTick(peer),
                        report.isPaged() ? recovery.pages().logsOutside(peer) : report.durable(),
                        reply);
            }
            recovery.receiveReport(peer, report, reply);
            skips.compare(peer, introduction.skips());
        });
    }

    /** Handles a page of {@code peer}. The network's thread calls this before it delivers the connection's next message. */
    public void receive(long peer, ReportPage page, Consumer<PeerMessage> reply) {
        Set<Long> changed = recovery.remember(peer, page);
        host.nodeLoop().execute(() -> {
            recovery.receivePage(peer, page, reply);
            reportsChanged(peer, changed);
        });
    }

    private void reportsChanged(long peer, Set<Long> changed) {
        if (!changed.isEmpty()) {
            changed.forEach(group -> recovery.pages().peerChanged(peer, group));
            flush();
        }
    }

    /** Handles the answer of {@code peer} to an introduction. Any thread. */
    public void receive(long peer, RecoveryAnswer answer) {
        host.nodeLoop().execute(() -> compare(peer, answer));
    }

    /** Handles the answer of {@code peer} to a page. Any thread. */
    public void receive(long peer, PageAnswer answer) {
        if (recovery.isOwn(answer)) {
            host.nodeLoop().execute(() -> {
                compare(peer, answer.answer());
                recovery.pages().receive(peer, answer);
                flush();
            });
        }
    }

    /** Sends a page to {@code peer}, which lacks some. Any thread. */
    public void pagesWanted(long peer) {
        host.nodeLoop().execute(() -> {
            recovery.pages().wanted(peer);
            flush();
        });
    }

    private void compare(long peer, RecoveryAnswer answer) {
        try {
            recovery.receiveAnswer(peer, answer);
            if (!recovery.getsPages(peer)) {
                sendChangedReports(peer);
            }
        } catch (IOException secondProcess) {
            failed.accept(secondProcess);
        }
    }

    /* One answer can complete a majority or reveal a loss, and so change the report for every peer. */
    private void sendChangedReports(long answerer) {
        Set<Long> peers = recipients.members();
        peers.add(answerer);
        for (long peer : peers) {
            Report report = recovery.report(peer);
            if (recovery.trackChange(peer, report)) {
                send(peer, report);
            }
        }
    }

    public PeerRecovery recovery() {
        return recovery;
    }

    public PeerDisks disks() {
        return disks;
    }

    public PeerVersions versions() {
        return versions;
    }

    public PeerClocks clocks() {
        return clocks;
    }

    public PeerPace pace() {
        return pace;
    }
}
