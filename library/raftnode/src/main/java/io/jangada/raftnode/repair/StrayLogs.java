// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.state.BindingsFile;
import io.jangada.raftnode.state.BindingsFile.Doubt;
import io.jangada.raftnode.state.Groups;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Marks the logs that may stem from another history, so that no repair continues them (docs/spec/StrayLogs.tla).
 *
 * <p>A majority may start on empty or old directories, elect a leader, and write. Both histories then use the same terms, so the true leader
 * would take the wrong entries for its own. Three things show that:
 *
 * <ul>
 * <li>A peer that has never met this directory proves its first loss, by a run of another directory. That also happens to a reinstalled
 *     host, so it says nothing about a group that has moved to this directory, unless that peer has the group, or the group has a voter
 *     that may yet prove the loss too.
 * <li>A peer returns to its true directory, and {@linkplain Report#disowns disowns} the run that this directory has recorded.
 * <li>A peer has entries of a group that this member has continued alone: see {@link SparedLogs}.
 * </ul>
 *
 * <p>A group that came to a reinstalled host with {@code move} or {@code replace} is exempt from the first sign, except in these cases:
 * <ul>
 * <li>The member is an initial member or a learner, or was added with {@code addVoter}. Such a group looks like one that a program has
 *     bootstrapped and grown again on empty directories. A group that was declared new is safe until the host restarts.
 * <li>The member caught up from a snapshot, and so did not apply the entry of its move.
 * <li>The member was the only voter after its move, or has been repaired since.
 * <li>The first peer to report the old disk has the group, or remembers the old disk as a member of it. Or that peer has more than 1,000
 *     groups, and so does not list them.
 * <li>When such a peer first connects, the group is not running on the host, or has a voter that has not reported since the host started.
 * </ul>
 *
 * <p>A diverged log goes undetected in these cases:
 * <ul>
 * <li>The member ran on an older copy of its correct directory. Only a peer that also ran on a wrong directory can then reveal the
 *     divergence. That peer must return to its correct directory, and connect before the member is repaired.
 * <li>The wrong directory already records an earlier loss, for example because the member was repaired in the diverged group.
 * <li>The member never belonged to the original group, or the peer that reports the loss has belonged to both groups.
 * <li>The real leader has never seen the member, and sends it entries before another peer reports the loss. The member then stops, but its
 *     state has entries of both logs.
 * <li>The group began with a single member, and was not running when the host detected the loss.
 * <li>The host crashed after it recorded the loss, but before it marked the log, and no peer reports the loss again before the repair.
 * <li>The member looks like a reinstalled host. That needs three things. The group came to its present directory with {@code move}, {@code
 *     replace} or a joint change that swaps one voter. No voter in its list knows its correct directory. And the first host to report the
 *     loss neither has the group nor remembers the member in it. A voter that has lost its own disk forgets the correct directory when it
 *     accepts the wrong one, and the member forgets that at its next restart.
 * </ul>
 *
 * <p>Thread-safe: immutable.
 */
public record StrayLogs(MemberFile file, LossScope scope, BindingsFile bindings,
        Groups<ReportedGroup> groups,
        Supplier<List<StoredGroup>> stored, Executor fileWork) {

    private static final Logger LOGGER = System.getLogger(StrayLogs.class.getName());

    /**
     * Whether the run {@code lost}, which a stranger names, shows that this directory may have begun another history. A directory that
     * was repaired before, or is a copy of the lost one, most likely has its entries from the true group; the class's comment
     * lists the exceptions. One that has met no voter has only lost its record, and kept a log or a snapshot.
     */
    boolean mayHaveBegunAgain(Run lost) {
        MemberRecord record = file.saved();
        return record.lostRuns.isEmpty() && !lost.sharesDirectory(record.run())
                && stored.get().stream().flatMap(this::voters).anyMatch(record.peers::containsKey);
    }

    private Stream<Long> voters(StoredGroup log) {
        ReportedGroup group = groups.get(log.group());
        return Stream.concat(log.mark().confState().voters().stream(),
                group == null ? Stream.empty() : group.status().electorate().voters().stream());
    }

    /**
     * Marks the logs with a loss and with entries that a stranger's proof concerns. A program may found and grow a group again on empty
     * directories, which then all meet. Unmarked, they would repair each other, and overwrite the true volumes.
     *
     * @param strangerHas tests whether the stranger may have a group, or remember the lost disk in it
     * @param knowsThisDirectory tests whether a peer has reported to this run, and knows no other directory of this member. A former disk
     *     that returns has met all voters too, but long ago
     * @return whether the marks are durable
     */
    boolean markAfterProof(LongPredicate strangerHas, LongPredicate knowsThisDirectory) {
        return mark(numbers(suspects()).stream().filter(id -> !bindings.hasMovedHere(id)
                || strangerHas.test(id) || !allOtherVoters(id, knowsThisDirectory)).toList(),
                Doubt.STRAY);
    }

    /* Only a running group knows its present voters. */
    private boolean allOtherVoters(long id, LongPredicate test) {
        ReportedGroup group = groups.get(id);
        return group != null && group.status().electorate().voters().stream()
                .allMatch(voter -> voter == file.saved().identity.memberId() || test.test(voter));
    }

    /** Whether each log with a loss and with entries has its mark on the disk. */
    boolean areMarked() {
        return areMarked(numbers(suspects()), Doubt.STRAY);
    }

    private boolean areMarked(List<Long> logs, Doubt doubt) {
        return logs.stream().allMatch(id -> bindings.doubt(id) == doubt && bindings.isSaved(id));
    }

    /** Marks those logs as stray. */
    void mark() {
        mark(numbers(suspects()), Doubt.STRAY);
    }

    /** Marks {@code logs} at once, and stores that in the background. Returns whether the marks are already durable. */
    boolean mark(List<Long> logs, Doubt doubt) {
        if (areMarked(logs, doubt)) {
            return true;
        }
        logs.forEach(id -> bindings.mark(id, doubt));
        fileWork.execute(() -> {
            try {
                for (long id : logs) {
                    bindings.save(id);
                }
            } catch (IOException failed) { // The peer's next report brings another attempt.
                LOGGER.log(Level.DEBUG,
                        "failed to record on disk that this host's Raft logs may have diverged from a peer's;"
                                + " retrying when the peer next reports its log positions",
                        failed);
            }
        });
        return false;
    }

    private List<StoredGroup> suspects() {
        return stored.get().stream().filter(LossScope::hasEntries).filter(log -> {
            ReportedGroup group = groups.get(log.group());
            return group == null
                    ? file.has(log.group()) || (scope.covers(log.group())
                            && log.mark().confState().voters().size() > 1)
                    : group.votingRight().hasUnprovenEntries();
        }).toList();
    }

    private static List<Long> numbers(List<StoredGroup> logs) {
        return logs.stream().map(StoredGroup::group).toList();
    }

    /** Called when a group starts with {@code log}. Clears its mark if it has given up its entries, or begins a recovered generation. Blocks. */
    public void start(long group, EntryId log) throws IOException {
        Doubt doubt = bindings.doubt(group);
        if (doubt != Doubt.NONE && !Generations.isPastStart(log)) {
            bindings.mark(group, Doubt.NONE);
            bindings.save(group);
        } else if (doubt == Doubt.STRAY) {
            file.add(group); // An earlier release may have ended the loss, and kept the entries.
        }
    }
}
