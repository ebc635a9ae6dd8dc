// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.Electorate;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.PageAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.PagesWanted;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportPage;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Groups;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.Disk;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the runs and the promises of the peers, and answers their reports; {@link LossCheck} is the side that asks. It accepts a
 * peer's new run only if that run follows the recorded one, or none is recorded. It keeps the old run while the new one is
 * {@linkplain Report#isProvisional provisional}, so the true directory may still return. Belongs to the node loop, unless a method says otherwise.
 */
public final class PromiseLedger {
    /** How long a run counts as alive after its last report. */
    private static final long ALIVE_NANOS = Duration.ofSeconds(3).toNanos();
    private static final GroupReport UNKNOWN = new GroupReport(EntryId.ZERO, true, null, 0,
            HistoryId.NONE);

    private record Heard(Run run, long nanos) {}

    private final Peers table;
    private final Clock clock;
    private final Executor fileWork;
    private final MemberFile file;
    private final Supplier<List<StoredGroup>> stored;
    private final PeerLogsFile logsFile;
    private final Groups<ReportedGroup> groups;
    private final Map<Long, PeerReports> peers = new ConcurrentHashMap<>();
    /** By peer, the run that this member last served. */
    private final Map<Long, Heard> heard = new HashMap<>();
    /** By peer, the run of its last handled report, if acceptable. {@link #isRefused} runs ahead of the answers on the node loop. */
    private final Map<Long, Run> accepted = new HashMap<>();
    private boolean usesLogsFile;

    public PromiseLedger(Peers table, MemberFile file, Supplier<List<StoredGroup>> stored,
            Groups<ReportedGroup> groups,
            Disk disk,
            Executor fileWork, Clock clock) {
        this.table = table;
        this.fileWork = fileWork;
        this.clock = clock;
        this.file = file;
        this.stored = stored;
        this.groups = groups;
        logsFile = new PeerLogsFile(disk, file.path().resolveSibling(""));
        Map<Long, Map<Long, EntryId>> more = logsFile.read(file.saved());
        usesLogsFile = !more.isEmpty();
        file.saved().logs.forEach((peer, logs) -> {
            Map<Long, EntryId> all = new HashMap<>(more.getOrDefault(peer, Map.of()));
            all.putAll(logs.durable());
            peers.put(peer,
                    new PeerReports(peer, groups::stream, new MemberRecord.Logs(logs.run(), all)));
        });
    }

    /** The last report of {@code peer} about {@code group}. Without one, the peer counts as asking. Any thread. */
    public GroupReport lastReport(long peer, long group) {
        PeerReports known = peers.get(peer);
        return known == null ? UNKNOWN : known.about(group);
    }

    /** Whether the current run of {@code peer} reports a log of {@code group}, and no loss. Any thread. */
    public boolean hasOwnLog(long peer, long group) {
        GroupReport report = lastReport(peer, group);
        return hasReport(peer, group) && report.durable().index() > 0 && report.loss() == null;
    }

    /** Whether the current run of {@code peer} reports about {@code group}. Any thread. */
    boolean hasReport(long peer, long group) {
        PeerReports known = peers.get(peer);
        return known != null && known.reports(group);
    }

    /** The log of {@code peer} in {@code group}. Any thread. */
    public PeerLog log(long peer, ReportedGroup group) {
        return new PeerLog(peer, lastReport(peer, group.id()), group.repair().bindings().of(peer));
    }

    /** The terms and indexes that peers have reported or promised in {@code group}, as far as this host remembers. Any thread. */
    public List<EntryId> positions(long group) {
        return peers.values().stream().flatMap(peer -> peer.positions(group).stream()).toList();
    }

    /** Whether the last report of {@code peer} came from a run that this member does not accept. Any thread. */
    public boolean isRefused(long peer) {
        PeerReports known = peers.get(peer);
        return known != null && known.isRefused();
    }

    /** This member's run in the last report of {@code peer}; null before the first. Any thread. */
    @Nullable
    Run namedBy(long peer) {
        PeerReports known = peers.get(peer);
        return known == null ? null : known.named();
    }

    PeerReports of(long peer) {
        return peers.computeIfAbsent(peer, _ -> new PeerReports(peer, groups::stream,
                new MemberRecord.Logs(Run.NONE, Map.of())));
    }

    /** The peers that report about {@code group}. */
    List<Long> reporters(long group) {
        return peers.keySet().stream().filter(peer -> of(peer).reports(group)).toList();
    }

    /**
     * Keeps {@code report}. If it names a new run, collects the promises of the previous run. The network's thread must call this before
     * it delivers the connection's next message, which belongs to the new run.
     *
     * @return the groups whose reports have changed
     */
    public Set<Long> remember(long peer, Report report) {
        of(peer).refuse(!isAcceptable(peer, report));
        return of(peer).remember(report);
    }

    /** Like {@link #remember(long, Report)}, for a page. */
    public Set<Long> remember(long peer, ReportPage page) {
        of(peer).refuse(!isAcceptable(peer, page.report()));
        return of(peer).remember(page);
    }

    /** Keeps the promises that peers have made to a group that has stopped. Any thread. */
    public void keepPromises(ReportedGroup group) {
        peers.values().forEach(peer -> peer.holdPromise(group));
    }

    /** Drops all promises in a destroyed group, and this member's loss. Any thread. */
    public void forget(long group) {
        peers.values().forEach(peer -> peer.forget(group));
        file.forget(group);
    }

    /** Handles the report of an introduction. Answers if the peer asks about a group, or the answer has news for it. */
    public void receiveReport(long peer, Report report, Consumer<PeerMessage> reply) {
        if (report.isPaged() && of(peer).lacksPages()) {
            reply.accept(new PagesWanted());
        }
        accept(peer, report, answer -> {
            if (!answer.promises().isEmpty() || !answer.bindings().isEmpty()
                    || !isAcceptable(peer, report) || answer.isAlive()) {
                reply.accept(answer);
            }
        });
    }

    /** Handles and answers {@code page}. */
    public void receivePage(long peer, ReportPage page, Consumer<PeerMessage> reply) {
        accept(peer, page.report(), answer -> reply.accept(
                new PageAnswer(page.report().run(), page.number(), of(peer).lacksPages(), answer)));
    }

    /* Records the run of the report and repairs its losses, if the run is acceptable. */
    private void accept(long peer, Report report, Consumer<ReportAnswer> reply) {
        Run known = recorded(peer);
        boolean keepsRun = known.equals(report.run())
                || admitsLoss(peer, report);
        // Two processes would take the binding from each other for ever.
        boolean mustWait = keepsRun && !known.equals(report.run())
                && alive(peer).filter(run -> !run.equals(report.run())).isPresent();
        if (mustWait || !isAcceptable(peer, report)) {
            accepted.remove(peer);
            answer(peer, report, reply);
            return;
        }
        accepted.put(peer, report.run());
        heard.put(peer, new Heard(report.run(), clock.nanos()));
        withLoss(report).forEach(group -> group.inbox()
                .handle(new GroupEvent.LossReported(peer, report.about(group.id()))));
        if (keepsRun) {
            answer(peer, report, reply);
        } else if (!file.isFull()) {
            record(peer, report, reply);
        }
    }

    private void record(long peer, Report report, Consumer<ReportAnswer> reply) {
        Run known = recorded(peer);
        // The answer may let the peer vote, so its run must be durable here first.
        Set<Long> left = table.left();
        file.update(record -> record.accept(peer, known, report.run(), left),
                () -> answer(peer, report, reply));
    }

    private Run recorded(long peer) {
        return file.saved().peers.getOrDefault(peer, Run.NONE);
    }

    /**
     * Doubts {@code peer} until its next report, unless {@code run} is the accepted one. An answer returns on this member's connection, so
     * it may overtake the first report of a peer that has restarted on another directory.
     */
    void answeredBy(long peer, Run run) {
        if (!run.equals(accepted.get(peer))) {
            accepted.remove(peer);
        }
    }

    /** Whether {@code peer} may run on another directory than the one that this member knows. */
    boolean doubts(long peer) {
        return hasMet(peer) && !accepted.containsKey(peer);
    }

    /** Whether this directory has recorded a run of {@code peer}. */
    boolean hasMet(long peer) {
        return !recorded(peer).equals(Run.NONE);
    }

    /** Whether {@code report} admits that its directory lacks the run that this member has recorded. */
    boolean admitsLoss(long peer, Report report) {
        return report.isProvisional() && report.follows().equals(recorded(peer))
                && !report.follows().equals(Run.NONE);
    }

    private boolean isAcceptable(long peer, Report report) {
        Run known = recorded(peer);
        return known.equals(report.run()) || known.equals(Run.NONE)
                || known.equals(report.follows());
    }

    private Optional<Run> alive(long peer) {
        return Optional.ofNullable(heard.get(peer))
                .filter(last -> clock.nanos() - last.nanos() < ALIVE_NANOS).map(Heard::run);
    }

    /* A member cannot repair a peer that has another generation or another history of the group. */
    private List<ReportedGroup> withLoss(Report report) {
        if (report.losses().isEmpty()) {
            return List.of();
        }
        return report.losses().keySet().stream().sorted().map(groups::get).filter(Objects::nonNull)
                .filter(group -> group.fence().isOwn(report.about(group.id()).durable())
                        && !group.otherHistories().includes(report.about(group.id())))
                .toList();
    }

    private void answer(long peer, Report report, Consumer<ReportAnswer> reply) {
        Map<Long, EntryId> promises = new HashMap<>();
        Set<Long> strangerIn = new HashSet<>();
        Map<Long, Electorate> electorates = new HashMap<>();
        Map<Long, Binding> bindings = missedBindings(peer, report);
        int roomBytes = ReportAnswer.ELECTORATES_BYTES_MAX
                - bindings.size() * (Long.BYTES + Binding.BYTES);
        GroupSet usedGroups = usedGroups(peer, report, roomBytes);
        roomBytes -= usedGroups.named().size() * Long.BYTES;
        for (long id : new TreeSet<>(report.asks().named())) {
            ReportedGroup group = sharedGroup(id, report);
            if (group != null && !group.status().electorate().voters().isEmpty()) {
                Electorate voters = group.status().electorate();
                EntryId log = report.durable().getOrDefault(id, EntryId.ZERO);
                if (voters.index() > log.index() || !Generations.isPastStart(log)) {
                    roomBytes -= Integer.BYTES + Long.BYTES * (2 + voters.voters().size());
                    if (roomBytes < 0) {
                        continue; // Without a promise, the peer asks again.
                    }
                    electorates.put(id, voters);
                }
                if (!group.members().contains(peer)) {
                    strangerIn.add(id);
                }
            }
            EntryId promise = of(peer).promise(id);
            promises.put(id, group != null && group.isOutdated(promise) ? EntryId.ZERO : promise);
        }
        Run known = recorded(peer);
        boolean isAlive = !known.equals(report.run()) && alive(peer).equals(Optional.of(known));
        reply.accept(new ReportAnswer(known, isAlive, promises, strangerIn, electorates, bindings,
                file.saved().run(), usedGroups));
    }

    /* The voters and bindings of one history mean nothing in another. */
    private @Nullable ReportedGroup sharedGroup(long id, Report report) {
        ReportedGroup group = groups.get(id);
        return group == null || group.otherHistories().includes(report.about(id)) ? null : group;
    }

    /* A peer of release 0.7.0 on another directory stops each of its groups that may be among these. */
    private GroupSet usedGroups(long peer, Report report, int roomBytes) {
        if (isAcceptable(peer, report) || recorded(peer).sharesDirectory(report.run())) {
            return GroupSet.ANY;
        }
        Set<Long> used = new HashSet<>(of(peer).promisedGroups());
        // The WAL keeps an empty log of a destroyed group.
        stored.get().stream().filter(log -> log.lastIndex() > 0)
                .forEach(log -> used.add(log.group()));
        groups.stream().forEach(group -> used.add(group.id()));
        return used.size() * Long.BYTES > roomBytes ? GroupSet.ANY : GroupSet.of(used);
    }

    /* A replaced log gets no entries, and the snapshot of an earlier release has no bindings. */
    private Map<Long, Binding> missedBindings(long peer, Report report) {
        Map<Long, Binding> missed = new HashMap<>();
        for (long id : report.groups()) {
            ReportedGroup group = sharedGroup(id, report);
            if (group == null) {
                continue;
            }
            Binding binding = group.repair().bindings().of(peer);
            Report.Loss loss = report.losses().get(id);
            if (loss == null
                    ? new PeerLog(peer, report.about(id), binding).isReplaced()
                    : loss.token() == binding.token()) {
                missed.put(id, binding);
            }
        }
        return missed;
    }

    /**
     * Saves the terms and commit indexes of {@code members}, if they have changed. With them, this member can detect an older copy of a
     * peer's directory even after its own restart.
     */
    public void save(Set<Long> members) {
        if (file.isFull()) {
            return;
        }
        Map<Long, MemberRecord.Logs> logs = new TreeMap<>();
        members.forEach(peer -> of(peer).takeUnsaved().ifPresent(now -> logs.put(peer, now)));
        Set<Long> left = table.left();
        if (!logs.isEmpty() || logsFile.hasFailed()
                || !Collections.disjoint(left, file.saved().logs.keySet())) {
            file.update(record -> {
                record.logs.keySet().removeAll(left);
                record.logs.putAll(logs);
            }, this::saveRemainingLogs);
        }
    }

    private void saveRemainingLogs() {
        MemberRecord record = file.saved();
        record.logs.forEach((peer, _) -> usesLogsFile = usesLogsFile
                || of(peer).settled().size() > MemberRecord.LOGS_MAX / record.logs.size());
        if (usesLogsFile) {
            fileWork
                    .execute(() -> logsFile.write(record.run(), () -> record.logs.keySet().stream()
                            .collect(Collectors.toMap(peer -> peer, peer -> of(peer).settled()))));
        }
    }
}
