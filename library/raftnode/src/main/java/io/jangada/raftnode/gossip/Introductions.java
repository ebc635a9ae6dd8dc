// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.network.HostPort;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.loops.TickQueue;
import io.jangada.raftnode.peers.PeerClocks;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.peers.PeerVersions;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.PeerMessage.PageAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportPage;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.repair.PromiseLedger;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.state.Groups;
import io.jangada.raftnode.wire.internal.ProtocolVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges {@link Introduction}s with the peers. This class decides when to send one. Each subject in it has a class of its own:
 *
 * <ul>
 * <li>{@link LossDetection}: has this member or a peer lost data?
 * <li>{@link PeerHealth}: whose disk is full or hangs, and who applies entries promptly?
 * <li>{@link PeerVersions}: which version of the program do all members know?
 * <li>{@link PeerClocks}: is this member's clock ahead of the others?
 * <li>{@link PeerSkips}: do all members skip the same entries?
 * <li>{@link PeerRemovals}: was a peer removed without knowing it?
 * </ul>
 *
 * <p>A peer gets an introduction first on each connection, and then once a second. It gets one at once when a group starts, when a repair
 * makes progress, or when {@code fullDisks}, {@code stalls} or {@code isLazy} changes. While an introduction asks about lost data, the peer
 * gets one at each tick of 100 ms. A host with several groups leaves them to {@link ReportPage}s.
 *
 * <p>A tick looks only at the groups that were {@linkplain #touch touched}, so sleeping groups cost nothing.
 *
 * <p>Belongs to the node loop, unless a method says otherwise.
 */
public final class Introductions {
    private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();
    private static final int REPEAT_TICKS = 10;
    private static final int FORMER_GROUPS_TICKS = 50;

    private final Peers peers;
    private final EventLoop nodeLoop;
    private final TickQueue timers;
    private final Consumer<Throwable> failed;
    private final Groups<ReportedGroup> groups;
    private final LossDetection losses;
    private final PromiseLedger ledger;
    private final PeerVersions versions;
    private final PeerClocks clocks;
    private final PeerSkips skips;
    private final PeerRemovals removals;
    private final GroupFilter full = new GroupFilter(
            group -> group.status().isOwnDiskFull());
    private final GroupFilter lagging = new GroupFilter(group -> !group.status().keepsUp());
    private final GroupFilter eager = new GroupFilter(group -> !group.group().laziness().isLazy());
    /** The groups that may have changed since the last update. */
    private final NavigableSet<Long> touched = new ConcurrentSkipListSet<>();
    private final AtomicBoolean isFlushQueued = new AtomicBoolean();
    private boolean isAnnouncementQueued;
    private int ticks;

    /**
     * Sends nothing before {@link #start}.
     *
     * @param failed stops the host; called if another process runs as this member
     */
    public Introductions(Peers peers, Groups<ReportedGroup> groups, LossDetection losses,
            PromiseLedger ledger, PeerRemovals removals, EventLoop nodeLoop, TickQueue timers,
            PeerClocks clocks,
            PeerVersions versions, Consumer<Throwable> failed) {
        this.peers = peers;
        this.groups = groups;
        this.losses = losses;
        this.ledger = ledger;
        this.removals = removals;
        this.nodeLoop = nodeLoop;
        this.timers = timers;
        this.failed = failed;
        this.versions = versions;
        this.clocks = clocks;
        skips = new PeerSkips(groups, peers);
    }

    /** Starts the ticks. Any thread. */
    public void start() {
        timers.scheduleCheck(this::tick, TICK_NANOS);
    }

    /** Reports a group that is starting to its members, before it can acknowledge anything to them. For the thread that starts it. */
    public void groupStarted(ReportedGroup group) {
        losses.groupStarted();
        updateFilters(group.id(), group);
        changed(group.id());
        if (!losses.sendsPages()) {
            group.members().stream().filter(id -> id != peers.memberId()).forEach(this::introduce);
        }
    }

    /** Looks at {@code group} again, at the next tick or earlier. A group calls this at each of its own ticks. Any thread. */
    public void touch(long group) {
        touched.add(group);
    }

    /** Reports at once a group that has started, changed or gone. Any thread. */
    public void changed(long group) {
        touch(group);
        if (isFlushQueued.compareAndSet(false, true)) {
            nodeLoop.execute(() -> {
                isFlushQueued.set(false);
                flush();
            });
        }
    }

    /* Looks at the touched groups, and sends the pages that are due. */
    private void flush() {
        for (Long id = touched.pollFirst(); id != null; id = touched.pollFirst()) {
            ReportedGroup group = groups.get(id);
            updateFilters(id, group);
            losses.update(id);
        }
        if (losses.sendsPages()) {
            losses.pages().send();
        }
    }

    private void updateFilters(long id, @Nullable ReportedGroup group) {
        full.update(id, group);
        lagging.update(id, group);
        skips.update(id, group);
        eager.update(id, group);
    }

    private void tick() {
        ticks++;
        Set<Long> recipients = peers.all();
        losses.tick(recipients);
        peers.checkAddresses();
        if (ticks % REPEAT_TICKS == 0) {
            peers.tick();
            losses.pages().repeat();
        }
        if (ticks % FORMER_GROUPS_TICKS == 0) {
            removals.checkFormerGroups();
        }
        flush();
        for (long peer : recipients) {
            Report report = losses.report(peer);
            if (losses.trackChange(peer, report) || !report.asks().named().isEmpty()
                    || ticks % REPEAT_TICKS == 0) {
                send(peer, report);
            }
        }
        losses.maybeSave(ticks);
        timers.scheduleCheck(this::tick, TICK_NANOS);
    }

    /**
     * Introduces this member to all members now, because its disk or its laziness has changed in {@code group}. If several groups call this in
     * a row, each peer gets one introduction.
     */
    public void announceChange(long group) {
        touch(group);
        announce();
    }

    /** Like {@link #announceChange}, for a change of the whole host. */
    public void announce() {
        if (!isAnnouncementQueued) {
            isAnnouncementQueued = true;
            nodeLoop.execute(() -> {
                isAnnouncementQueued = false;
                flush();
                peers.members().forEach(this::introduce);
            });
        }
    }

    /** Sends {@code peer} an introduction now. Any thread. */
    public void introduce(long peer) {
        send(peer, losses.report(peer));
    }

    private void send(long peer, Report report) {
        long self = peers.memberId();
        // Before a group starts, the book may have this member's address of the last run.
        List<HostPort> addresses = groups.isEmpty()
                ? List.of()
                : peers.book().ownClaim();
        GroupSet fullDisks = full.isEmpty()
                ? GroupSet.NONE
                : GroupSet.of(full.stream().limit(GroupSet.COUNT_MAX + 1)
                        .map(ReportedGroup::id).collect(Collectors.toSet()));
        peers.send(peer,
                new Introduction(report, addresses, versions.own(), fullDisks, clocks.ownMillis(),
                        skips.ownFor(peer), lagging.isEmpty(), !groups.isEmpty() && eager.isEmpty(),
                        peers.stalls(self), ProtocolVersion.CURRENT));
    }

    /** Handles the introduction of {@code peer}. The network's thread calls this before it delivers the connection's next message. */
    public void receive(long peer, Introduction introduction, Consumer<PeerMessage> reply) {
        Report report = introduction.report();
        Set<Long> changed = ledger.remember(peer, report);
        boolean isFirst = !peers.isAccepted(peer);
        peers.introduced(peer, introduction);
        nodeLoop.executeInPlace(() -> {
            reportsChanged(peer, changed);
            if (!peers.isRefused(peer)) {
                peers.admit(new Member(peer, introduction.addresses()));
                removals.check(peer,
                        report.isPaged() ? losses.pages().logsOutside(peer) : report.durable(),
                        reply);
            }
            losses.receiveReport(peer, report, reply);
            if (isFirst) {
                losses.countEarlyAnswers(peer);
            }
            skips.compare(peer, introduction.skips());
        });
    }

    /** Handles an introduction that {@linkplain Introduction#isTooOld is too old}. The network's thread. */
    public void refuse(long peer, Introduction introduction) {
        peers.introduced(peer, introduction);
        nodeLoop.execute(() -> losses.receiveOlderReport(peer, introduction.report()));
    }

    /** Handles a page of {@code peer}. The network's thread calls this before it delivers the connection's next message. */
    public void receive(long peer, ReportPage page, Consumer<PeerMessage> reply) {
        Set<Long> changed = ledger.remember(peer, page);
        nodeLoop.execute(() -> {
            losses.receivePage(peer, page, reply);
            reportsChanged(peer, changed);
        });
    }

    private void reportsChanged(long peer, Set<Long> changed) {
        if (!changed.isEmpty()) {
            changed.forEach(group -> losses.pages().peerChanged(peer, group));
            flush();
        }
    }

    /** Handles the answer of {@code peer} to an introduction. Any thread. */
    public void receive(long peer, ReportAnswer answer) {
        nodeLoop.execute(() -> compare(peer, answer));
    }

    /** Handles the answer of {@code peer} to a page. Any thread. */
    public void receive(long peer, PageAnswer answer) {
        if (losses.isOwn(answer)) {
            nodeLoop.execute(() -> {
                compare(peer, answer.answer());
                losses.pages().receive(peer, answer);
                flush();
            });
        }
    }

    /** Sends a page to {@code peer}, which lacks some. Any thread. */
    public void pagesWanted(long peer) {
        nodeLoop.execute(() -> {
            losses.pages().wanted(peer);
            flush();
        });
    }

    private void compare(long peer, ReportAnswer answer) {
        try {
            losses.receiveAnswer(peer, answer);
            if (!losses.sendsPages()) {
                sendChangedReports(peer);
            }
        } catch (IOException secondProcess) {
            failed.accept(secondProcess);
        }
    }

    /* One answer can complete a majority or reveal a loss, and so change the report for every peer. */
    private void sendChangedReports(long answerer) {
        Set<Long> recipients = peers.members();
        recipients.add(answerer);
        for (long peer : recipients) {
            Report report = losses.report(peer);
            if (losses.trackChange(peer, report)) {
                send(peer, report);
            }
        }
    }
}
