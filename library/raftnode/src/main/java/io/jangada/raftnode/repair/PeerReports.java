// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportPage;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reports and promises of one peer, by group. Reports come in introductions, which name all groups, or in pages, which name the changes.
 * Thread-safe: one lock; {@link #about} takes none, because the network calls it for each message.
 */
final class PeerReports {
    private static final Report SILENT = new Report(Run.NONE, Run.NONE, Run.NONE, GroupSet.ANY,
            Map.of(), Map.of());

    private final long peer;
    private final Supplier<Stream<ReportedGroup>> groups;
    /** The current run's last report about each group. */
    private final Map<Long, GroupReport> reports = new ConcurrentHashMap<>();
    /** The highest term and index that earlier runs had. */
    private final Map<Long, EntryId> promises;
    /** The current run's promises, except the votes and acknowledgements that a running group still has. */
    private final Map<Long, EntryId> held = new HashMap<>();
    /** The last log that the peer reported while it voted. Any other peer may have an older copy of its disk. */
    private final Map<Long, EntryId> settled;
    private boolean isSaved = true;
    private Run run;
    /** This member has the pages from {@code firstPage} to {@code lastPage}; both are 0 if it has none. */
    private long firstPage;
    private long lastPage;
    private boolean lacksPages = true;
    private boolean hasReportedAll;
    /** Whether this member does not accept the current run. Written by the network's thread, read by any thread. */
    private volatile boolean isRefused;
    /** This member's run in the last report; null before the first. Written by the network's thread, read by any thread. */
    private volatile @Nullable Run named;
    /** Speaks for the groups that no report names. Written under the lock, read by any thread. */
    private volatile Report others = SILENT;

    /* A saved log is a promise even within its run: the peer asks about that group again only after it has started the group again. */
    PeerReports(long peer, Supplier<Stream<ReportedGroup>> groups, MemberRecord.Logs saved) {
        this.peer = peer;
        this.groups = groups;
        run = saved.run();
        promises = new HashMap<>(saved.durable());
        settled = new TreeMap<>(saved.durable());
    }

    GroupReport about(long group) {
        GroupReport report = reports.get(group);
        GroupReport last = report == null ? others.about(group) : report;
        return isRefused && last.votes()
                ? new GroupReport(last.durable(), true, null, last.logId(), last.history())
                : last;
    }

    boolean anyReport(Predicate<GroupReport> test) {
        return reports.values().stream().anyMatch(test);
    }

    boolean isRefused() {
        return isRefused;
    }

    /** Records whether this member refuses the run of the next report. Such a run counts as asking, whatever it says. */
    void refuse(boolean isNow) {
        isRefused = isNow;
    }

    @Nullable
    Run named() {
        return named;
    }

    boolean reports(long group) {
        return reports.containsKey(group);
    }

    /** Keeps the report of an introduction, and returns the groups whose reports have changed. */
    synchronized Set<Long> remember(Report report) {
        Set<Long> changed = maybeBeginRun(report.run());
        named = report.known();
        if (!report.isPaged() && lastPage == 0) {
            Set<Long> gone = new HashSet<>(reports.keySet());
            gone.removeAll(report.groups());
            others = report;
            update(report, gone, changed);
            hasReportedAll = !report.durable().isEmpty();
        }
        return changed;
    }

    /** Keeps {@code page} unless it is late, and returns the groups whose reports have changed. */
    synchronized Set<Long> remember(ReportPage page) {
        Set<Long> changed = maybeBeginRun(page.report().run());
        if (page.number() > lastPage) {
            named = page.report().known();
            if (lastPage == 0 || page.number() > lastPage + 1) {
                firstPage = page.number();
                hasReportedAll = false;
            }
            lastPage = page.number();
            lacksPages = firstPage > page.first();
            hasReportedAll |= !lacksPages && !page.hasMore();
            others = SILENT;
            update(page.report(), page.gone(), changed);
        }
        return changed;
    }

    /* Returns the groups of which it has dropped the previous run's report. */
    private Set<Long> maybeBeginRun(Run next) {
        Set<Long> dropped = new TreeSet<>();
        if (!run.equals(next)) {
            run = next;
            others = SILENT;
            update(SILENT, new HashSet<>(reports.keySet()), dropped);
            groups.get().forEach(this::holdPromise);
            held.forEach((group, id) -> promises.merge(group, id, Acknowledgements::later));
            held.clear();
            firstPage = 0;
            lastPage = 0;
            lacksPages = true;
            hasReportedAll = false;
        }
        return dropped;
    }

    private void update(Report report, Set<Long> gone, Set<Long> changed) {
        for (Long group : gone) {
            if (reports.remove(group) != null) {
                changed.add(group);
            }
        }
        for (Long group : report.groups()) {
            GroupReport now = report.about(group);
            if (!now.equals(reports.put(group, now))) {
                changed.add(group);
            }
            if (now.votes() && !isRefused) {
                settle(group, now.durable());
            }
        }
    }

    /* Only a peer that votes makes promises. Any other may run on an empty directory, and must not speak against the true one. */
    private void settle(Long group, EntryId log) {
        dropLaterTerms(group, log);
        hold(group, log);
        if (!mayBeMistaken(log) && !log.equals(settled.put(group, log))) {
            isSaved = false;
        }
    }

    /* The peer has promised nothing in that generation, and may return to an earlier one. A saved term would then look like a loss. */
    private static boolean mayBeMistaken(EntryId log) {
        return Generations.of(log.term()) > 0 && !Generations.hasCampaigned(log.term());
    }

    /* The peer was repaired in an earlier term, or had begun a later generation by mistake. The later term would hide its real promises. */
    private void dropLaterTerms(Long group, EntryId log) {
        EntryId promise = promises.get(group);
        if (promise != null && Generations.isPastStart(log) && promise.term() > log.term()) {
            promises.remove(group);
        }
        EntryId own = held.get(group);
        if (own != null && Generations.isPastStart(log)
                && Generations.range(own.term()) > Generations.range(log.term())) {
            held.remove(group);
        }
    }

    /** Keeps the current run's promise to {@code group} for the questions of later runs. */
    synchronized void holdPromise(ReportedGroup group) {
        hold(group.id(), group.acknowledgements().takePromise(peer));
    }

    private void hold(long group, EntryId promise) {
        if (!promise.equals(EntryId.ZERO)) {
            held.merge(group, promise, Acknowledgements::later);
        }
    }

    synchronized EntryId promise(long group) {
        return promises.getOrDefault(group, EntryId.ZERO);
    }

    /** The groups in which earlier runs have made promises. */
    synchronized Set<Long> promisedGroups() {
        return Set.copyOf(promises.keySet());
    }

    synchronized List<EntryId> positions(long group) {
        return List.of(promise(group), held.getOrDefault(group, EntryId.ZERO),
                about(group).durable());
    }

    synchronized boolean lacksPages() {
        return lacksPages;
    }

    /** Whether a group without a report is one that the peer does not share. */
    synchronized boolean hasReportedAll() {
        return hasReportedAll;
    }

    /** Drops the promises in a destroyed group. The report stays, because the peer sends only changes. */
    synchronized void forget(long group) {
        promises.remove(group);
        held.remove(group);
        isSaved &= settled.remove(group) == null;
    }

    /** The logs for the member's record; empty if they have not changed since the last call. */
    synchronized Optional<MemberRecord.Logs> takeUnsaved() {
        if (isSaved) {
            return Optional.empty();
        }
        isSaved = true;
        return Optional.of(new MemberRecord.Logs(run, Maps.first(settled, MemberRecord.LOGS_MAX)));
    }

    synchronized Map<Long, EntryId> settled() {
        return new HashMap<>(settled);
    }
}
