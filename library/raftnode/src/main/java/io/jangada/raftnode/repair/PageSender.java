// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.PeerMessage.PageAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportPage;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sends one peer the reports that it lacks. One page is under way at a time, so the changes of a busy host share pages, and a dead peer
 * costs nothing. Belongs to the node loop.
 */
final class PageSender {
    /** The ticks of 100 ms before a page is repeated. The wait doubles, so that repetitions do not fill a slow link. */
    private static final int WAIT_TICKS_MIN = 2;
    private static final int WAIT_TICKS_MAX = 16;

    /** A page without an answer. {@code groups} are the starts of groups for which its reports speak. */
    private record Open(List<ReportedGroup> groups, Map<Long, GroupReport> reports, Set<Long> gone,
            boolean hasMore) {}

    private final long peer;
    private final Peers peers;
    private final OwnReports own;
    private final Witnesses witnesses;
    private final Map<Long, ReportedGroup> shared = new HashMap<>();
    /** The groups for the next pages, the longest wait first. */
    private final SequencedSet<Long> due = new LinkedHashSet<>();
    /** The groups that must report again once the peer has accepted this run. Only then do its promises and bindings count. */
    private final Set<Long> refused = new TreeSet<>();
    private @Nullable Open open;
    /** Whether the peer gets a page even if no group is due. */
    private boolean isWanted;
    private long number;
    private long first = 1;
    private Run follows = Run.NONE;
    private int waitTicks;
    private int waitedTicks;

    PageSender(long peer, Peers peers, OwnReports own, Witnesses witnesses) {
        this.peer = peer;
        this.peers = peers;
        this.own = own;
        this.witnesses = witnesses;
    }

    /** Puts {@code group} on one of the next pages. */
    void report(ReportedGroup group) {
        shared.put(group.id(), group);
        due.add(group.id());
    }

    /** Tells the peer that it gets no more reports about {@code group}. */
    void withdraw(long group) {
        shared.remove(group);
        due.add(group);
    }

    /** Sends a page soon, whose answer shows what the peer lacks. */
    void wanted() {
        isWanted = true;
    }

    void tick() {
        waitedTicks = Math.min(waitedTicks + 1, WAIT_TICKS_MAX);
        isWanted |= !refused.isEmpty();
    }

    /** Sends the next page or repeats the open one, if that is due. */
    void maybeSend() {
        boolean isDue = open == null ? isWanted || !due.isEmpty() : waitedTicks >= waitTicks;
        if (!isDue || !peers.isConnected(peer)) {
            return;
        }
        waitedTicks = 0;
        waitTicks = open == null ? WAIT_TICKS_MIN : Math.min(2 * waitTicks, WAIT_TICKS_MAX);
        if (open == null) {
            open = nextPage();
        }
        Report report = own.pagedReport(peer).with(open.reports());
        follows = report.follows();
        peers.send(peer, new ReportPage(number, first, open.hasMore(), report, open.gone()));
    }

    private Open nextPage() {
        number++;
        isWanted = false;
        List<ReportedGroup> groups = new ArrayList<>();
        Map<Long, GroupReport> reports = new HashMap<>();
        Set<Long> gone = new HashSet<>();
        for (int i = 0; i < ReportPage.GROUPS_MAX && !due.isEmpty(); i++) {
            long id = due.removeFirst();
            ReportedGroup group = shared.get(id);
            if (group == null) {
                gone.add(id);
                continue;
            }
            GroupReport report = own.report(peer, group);
            if (report.votes()) {
                group.votingRight().warned(peer, false);
            }
            groups.add(group);
            reports.put(id, report);
        }
        return new Open(groups, reports, gone, !due.isEmpty());
    }

    /** Closes the open page if {@code answer} belongs to it. The {@link LossCheck} must have seen the answer. */
    void receive(PageAnswer answer) {
        Open page = open;
        if (page == null || answer.number() != number) {
            return;
        }
        open = null;
        for (ReportedGroup group : page.groups()) {
            GroupReport sent = Objects.requireNonNull(page.reports().get(group.id()));
            group.votingRight().warned(peer, !sent.votes());
            if (!witnesses.counts(peer, answer.answer())) {
                refused.add(group.id());
            } else if (sent.asks()) {
                answered(group, answer.answer());
            }
        }
        if (witnesses.counts(peer, answer.answer())) {
            due.addAll(refused);
            refused.clear();
        } else {
            isWanted |= !own.pagedReport(peer).follows().equals(follows);
        }
        if (answer.lacksPages()) {
            first = number + 1;
            due.addAll(new TreeSet<>(shared.keySet()));
            isWanted = true;
        }
    }

    private void answered(ReportedGroup group, ReportAnswer answer) {
        if (!answer.promises().containsKey(group.id())
                || !own.report(peer, group).asks()) {
            due.add(group.id());
        }
    }
}
