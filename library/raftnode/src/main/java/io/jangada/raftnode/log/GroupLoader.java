// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.SlabPool;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.loops.LogLevels;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.FirstTerm;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.LogMatching;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.storage.FairScheduler;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.storage.LogMemory;
import io.jangada.raftnode.storage.StartPlan;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Loads a group's log from the disk, or begins a new one, as its {@link StartPlan} says.
 *
 * <p>Every initial member of a new group writes a mark with the initial members at index 1, term 1,
 * as if the log had begun with an entry that is applied and compacted (etcd raft 3.7: a storage
 * that starts with a configuration). A member that joins later does not have index 1, so it gets a
 * snapshot, which has the members. The mark is durable before {@code StateMachine.initialize}:
 * after a crash in between, the next start calls that again.
 *
 * <p>If the log has other groups and the new group has other members, the start only queues the mark. So many starts share one force.
 * The member promises nothing before the mark is durable: each vote and acknowledgement needs a higher term, whose record follows the
 * mark. A crash may then leave an initialized state without a log, and the next start writes the mark again. If an older copy of the log
 * is the real cause, the peers reveal the loss, as they do for a state in memory. The mark of a {@code DirectoryState} is never queued,
 * because its files would then look like those of a group whose log is lost.
 *
 * <p>Belongs to the thread that starts the group; it writes the log through the WAL loop.
 */
public final class GroupLoader {
    private static final Logger LOGGER = System.getLogger(GroupLoader.class.getName());

    /** Writes to the log and forces it. */
    public interface LogWriter {
        /**
         * Lets the group's log begin after {@code mark}.
         *
         * @param resets whether to remove the existing log first; then the mark may be before
         *     the current one
         */
        void write(boolean resets, SnapshotMark mark, HardState hardState) throws IOException;
    }

    /**
     * The loaded log and state of a group.
     *
     * @param storage the stable log, with the configuration of {@code applied}
     * @param applied the state that the state machine has
     * @param lastChange the index of the last change of membership that is committed and not
     *     applied; 0 if there is none
     * @param isMismatched whether the log on the disk does not continue the state; {@code storage} then has only the state's position
     */
    public record Loaded(GroupStorage storage, AppliedState applied, long lastChange,
            boolean isMismatched) {
        /** Whether {@code member} may have written the log's last entries itself. A higher term clears its vote, and keeps them. */
        public boolean mayHaveLed(long member) {
            long vote = storage.initialState().hardState().vote();
            return !isMismatched
                    && (vote == member
                            || (vote == 0 && storage.lastIndex() >= storage.firstIndex()));
        }
    }

    /**
     * What a group that starts on an open host has.
     *
     * @param lost records that this member has lost data of a group
     * @param hadOthers whether a group had other members after its last change
     * @param bindings gets the bindings of the committed entries
     * @param hasSaves whether the state is a {@code DirectoryState}
     */
    public record Host(long memberId, WalWriter writer, LogWriter marks, Agreement agreement,
            LongConsumer lost, LongPredicate hadOthers, LogLevels levels, Bindings bindings,
            boolean hasSaves) {}

    private static final long PAGE_BYTES = 1 << 20;

    private final GroupConfig config;
    private final StoredGroup stored;
    private final GroupStorage storage;
    /** Null without a host. */
    private final @Nullable Host host;
    /** Whether {@link #mark} is that of a new group, and the log has not received it yet. */
    private boolean owesMark;
    private boolean isMismatched;
    private SnapshotMark mark = SnapshotMark.NONE;
    private HardState hardState = HardState.EMPTY;
    private long lastIndex;

    /** @param storage is empty, and gets the log */
    public GroupLoader(GroupConfig config, StoredGroup stored, GroupStorage storage,
            @Nullable Host host) {
        this.config = config;
        this.stored = stored;
        this.storage = storage;
        this.host = host;
    }

    /** Like {@link #load}, without a host. It writes nothing to the log, and refuses a plan that waits. */
    public static Loaded stopped(GroupConfig config, StartPlan plan,
            StoredGroup stored) throws IOException {
        var storage = new GroupStorage(() -> Snapshot.EMPTY, new SlabPool(0),
                config.limits().logBytesMax(), new LogMemory(PAGE_BYTES),
                new FairScheduler(Runnable::run, Runnable::run, _ -> false, 1).newFlow());
        return new GroupLoader(config, stored, storage, null).load(plan);
    }

    /**
     * Carries out {@code plan}, and reads the log.
     *
     * @throws IOException if the disk fails, or if the plan waits and no other member can help
     */
    public Loaded load(StartPlan plan) throws IOException {
        readLog();
        AppliedState applied = switch (plan.step()) {
            case RESUME -> resume(plan);
            case FOUND -> found(plan);
            case WAIT -> leaveLogOut(plan);
        };
        fill(applied);
        if (owesMark
                && !requireNonNull(host).writer().maybeBegin(config.group(), mark, hardState)) {
            rewrite(false, mark);
        }
        return new Loaded(storage, applied, Math.max(lastChange(applied), ownBinding()),
                isMismatched);
    }

    /**
     * Like {@link #load}, for a log that may not belong to the state. Uses neither, and writes nothing: the member waits for a leader's
     * snapshot.
     */
    public Loaded loadNeither(StartPlan.Loading withoutState) throws IOException {
        readLog();
        withoutState.run();
        isMismatched = true;
        moveTo(true, SnapshotMark.NONE);
        fill(AppliedState.NONE);
        return new Loaded(storage, AppliedState.NONE, ownBinding(), isMismatched);
    }

    /* Before the entry that has bound this log, the member would take the place of its former log. A log without that entry is not the bound one. */
    private long ownBinding() {
        if (host == null) {
            return 0;
        }
        Bindings bindings = host.bindings();
        bindings.retainGeneration(hardState.term());
        if (bindings.ownLogId() <= lastIndex) {
            return bindings.ownLogId();
        }
        if (!isMismatched) {
            host.lost().accept(config.group());
        }
        return 0;
    }

    private AppliedState resume(StartPlan plan) throws IOException {
        if (host != null && FirstTerm.isCreated(hardState)) { // Before the loading, or a crash would make its result look foreign.
            hardState = new HardState(hardState.term(), 0, hardState.commit());
            rewrite(false, mark);
        }
        plan.loading().run();
        if (host != null && hardState.isEmpty()) {
            recordJoin();
        }
        return plan.held();
    }

    /** Begins the empty log of an initial member. */
    private AppliedState found(StartPlan plan) throws IOException {
        moveTo(false, new SnapshotMark(plan.held().last(), plan.held().confState()));
        owesMark = host != null && host.writer().hasGroups() && config.members().size() > 1
                && !host.hasSaves();
        if (!owesMark) {
            rewrite(false, mark);
        }
        plan.loading().run();
        return plan.held();
    }

    /* No start founds a group that has a term, not even in an earlier release. */
    private void recordJoin() throws IOException {
        hardState = new HardState(Generations.BOOTSTRAP.term(), 0, 0);
        rewrite(false, SnapshotMark.NONE);
    }

    private long lastChange(AppliedState applied) {
        long last = 0;
        long next = storage.nextConfChange(applied.index() + 1);
        while (next <= hardState.commit()) {
            last = next;
            next = storage.nextConfChange(next + 1);
        }
        return last;
    }

    private void readLog() throws IOException {
        mark = stored.mark();
        hardState = stored.hardState();
        lastIndex = LogMatching.lastIndex(stored);
    }

    /**
     * Leaves out a log that does not continue the state. Either may be the last copy, because every member may have started with the wrong
     * files. So the disk stays as it is, and records no loss: the right files cure the member, until a leader repairs it.
     *
     * @return the position of the state machine
     * @throws IOException if the group has no other member
     */
    private AppliedState leaveLogOut(StartPlan plan) throws IOException {
        String flaw = plan.flaw();
        AppliedState held = plan.held();
        if (host == null || isOnlyVoter(host, plan.found())) {
            if (!plan.advice().isEmpty()) {
                throw new IOException(flaw + ". " + plan.advice());
            }
            throw new IOException(flaw
                    + ". As far as this member knows, there is no other member that could repair this one. Keep this"
                    + " member's files, and use the first remedy that applies. (1) If you still"
                    + " have the missing files, put back the state machine's files or the WAL. (2) If those files"
                    + " are lost and another member leads, remove this member and add it again."
                    + " (3) If no member can become leader, recover the group on a member that has the data."
                    + " (4) Only if no member has the data, restore a backup into new directories");
        }
        LOGGER.log(host.levels().of(Level.ERROR, "log and state do not match", config.group()),
                plan.advice().isEmpty()
                        ? flaw + ". The other members will repair this one if they can elect a leader."
                                + " If they cannot, put back the state machine's files or the WAL, whichever is missing"
                        : flaw + ", so the member waits for a leader. " + plan.advice());
        plan.loading().run();
        var position = new SnapshotMark(held.last(), held.confState());
        if (lastIndex == 0 && Generations.isEmptyStart(held.last())
                && held.equals(plan.found())) { // There is nothing to keep, not even a generation: see Fence.
            host.lost().accept(config.group());
            rewrite(true, position);
        } else {
            isMismatched = true;
            moveTo(true, position);
        }
        return held;
    }

    /* A member that has joined may name only itself for good. So that list counts only if the disk shows no other voter. */
    private boolean isOnlyVoter(Host on, AppliedState held) throws IOException {
        if (lastIndex == 0 && config.start() == GroupStart.JOIN) {
            return false;
        }
        if (held.index() > lastIndex) {
            return OnlyVoter.isByConfig(config) && OnlyVoter.is(on.memberId(), held.confState())
                    && !on.hadOthers().test(config.group());
        }
        return (OnlyVoter.isByConfig(config) && !showsOthers(on))
                || OnlyVoter.isByLog(on.memberId(), stored);
    }

    /*
     * Two other voters may elect a leader without this member. The log names them, because a crash may leave the group's address file
     * missing or outdated. Without two such voters, the file and the log's mark must both show other members.
     */
    private boolean showsOthers(Host on) throws IOException {
        return OnlyVoter.otherVoters(on.memberId(), stored).size() >= 2
                || (on.hadOthers().test(config.group())
                        && !OnlyVoter.is(on.memberId(), mark.confState()));
    }

    /** Lets the log begin after {@code begin}, durably. */
    private void rewrite(boolean resets, SnapshotMark begin) throws IOException {
        moveTo(resets, begin);
        if (host != null) {
            host.marks().write(resets, mark, hardState);
        }
        owesMark = false;
    }

    private void moveTo(boolean resets, SnapshotMark begin) {
        long term = Math.max(hardState.term(), begin.id().term());
        long vote = term == hardState.term() ? hardState.vote() : 0;
        hardState = new HardState(term, vote, resets
                ? begin.index()
                : Math.max(hardState.commit(), begin.index()));
        mark = begin;
        lastIndex = begin.index();
    }

    /**
     * The storage must have the configuration at the last applied entry, because later changes are
     * applied again.
     */
    private void fill(AppliedState applied) throws IOException {
        if (host != null) {
            host.agreement().recovered(mark.id(), lastIndex);
        }
        if (mark.index() > 0) {
            try {
                storage.applySnapshot(
                        new Snapshot(mark.id(), applied.confState(), Bytes.EMPTY));
            } catch (SnapshotOutOfDateException e) {
                throw new IllegalStateException(
                        "internal error: an empty log storage rejected a snapshot as outdated; please report this error",
                        e);
            }
        }
        /* The log may lack the latest commit index, but applied entries are committed. */
        long commit = Math.max(hardState.commit(), applied.index());
        storage.setHardState(new HardState(hardState.term(), hardState.vote(), commit));
        while (storage.lastIndex() < lastIndex) {
            List<Entry> page = stored.read(storage.lastIndex() + 1, PAGE_BYTES);
            if (host != null) {
                List<Entry> committed = page.stream().filter(entry -> entry.index() <= commit)
                        .toList();
                replay(committed, applied.index(), host.agreement());
                committed.forEach(host.bindings()::replay);
            }
            storage.appendRecovered(page);
        }
    }

    /* Refuses a program that does not fit a committed command. The apply loop never sees the commands that the state already has. */
    private void replay(List<Entry> committed, long appliedIndex, Agreement agreement) {
        for (Entry entry : committed) {
            if (Envelope.isCommand(entry) && !config.skippedEntries().contains(entry.id())) {
                agreement.check(entry);
                if (entry.index() <= appliedIndex) {
                    agreement.applied(entry);
                }
            }
        }
    }
}
