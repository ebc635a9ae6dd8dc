// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.RaftTracer;
import io.jangada.raft.RawNode;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.storage.SnapshotSource;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.log.GroupLoader;
import io.jangada.raftnode.protocol.internal.FirstTerm;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.LogMatching;
import io.jangada.raftnode.snapshots.FileSets;
import io.jangada.raftnode.snapshots.OldData;
import io.jangada.raftnode.snapshots.SnapshotDirectory;
import io.jangada.raftnode.snapshots.StartCheck;
import io.jangada.raftnode.snapshots.WorkingState;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.OwnHistory;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What the disk has of a group that starts, after its {@link StartCheck}.
 *
 * @param end the end of the stored log
 * @param leftOut that end, if this start has left the log out; otherwise {@link EntryId#ZERO}
 * @param working null unless the state is a {@code DirectoryState}
 * @param sets null if the state machine has only streams
 * @param firstChecksum empty unless this member is one of several founders with a first state
 */
record LoadedGroup(GroupLoader.Loaded log, EntryId end, EntryId leftOut, Bindings bindings,
        OwnHistory history, @Nullable WorkingState<?> working, @Nullable FileSets sets,
        OptionalLong firstChecksum, StartCheck check) {

    /** Blocks while it reads the disk, and while {@code machine} loads its state. */
    static LoadedGroup load(OpenHost host, GroupConfig config, StateMachine<?> machine,
            Agreement agreement, boolean isStateInSnapshot, SnapshotSource source)
            throws IOException {
        long id = config.group();
        HostSettings settings = host.settings();
        HostDisk disk = host.disk();
        HostRepair repair = host.repair();
        SnapshotDirectory snapshots = disk.snapshots().directory();
        StoredGroup stored = disk.writer().stored(id);

        WorkingState<?> working = snapshots.maybeAttach(stored, machine, settings.random());
        OptionalLong firstChecksum = snapshots.firstState(id).read(stored.hardState().term());
        FileSets sets = snapshots.setsFor(id, machine, working == null ? null : working.saves(),
                settings.random());
        var check = new StartCheck(config, stored, snapshots, machine, working, sets,
                settings.marksState(),
                new StartCheck.Host(settings.memberId(), host.lifeCycle().isDeclaredNew(id),
                        disk.writer().hasGroups(), () -> repair.lossScope().coversBeginning(id),
                        repair.memberFile().has(id), isStateInSnapshot,
                        new OldData(snapshots, stored, settings.identity(), settings.wal(), null,
                                () -> false)));
        GroupStorage storage = disk.newStorage(config, source);
        Bindings bindings = new Bindings(id, disk.bindings());
        var loader = new GroupLoader(config, stored, storage,
                new GroupLoader.Host(settings.memberId(), disk.writer(),
                        (resets, mark, state) -> host.lifeCycle().data().writeNow(id, resets, mark,
                                state),
                        agreement, repair.memberFile()::add,
                        host.peers().storedMembers()::hadOthers, host.loops().bursts(), bindings,
                        working != null));
        GroupLoader.Loaded log = repair.volumes().separates(stored)
                ? loader.loadNeither(check.withoutState())
                : loader.load(check.plan());

        EntryId end = new EntryId(storage.durable().term(),
                log.isMismatched() ? stored.lastIndex() : storage.lastIndex());
        if (bindings.keepsStrayMark(end)) {
            repair.memberFile().add(id); // An earlier release may have ended the loss, and kept the entries.
        }
        OwnHistory history = new OwnHistory(id, disk.histories());
        history.load(stored, log.applied().index());
        if (FirstTerm.mayGoBack(storage.initialState().hardState()) && end.index() == 0) {
            storage.setHardState(HardState.EMPTY); // The disk keeps its term until a peer has told another one.
        }
        return new LoadedGroup(log, end,
                log.isMismatched() ? LogMatching.last(stored) : EntryId.ZERO, bindings, history,
                working, sets, firstChecksum, check);
    }

    /** Makes the core, which belongs to the caller. */
    RawNode newCore(GroupConfig config, HostSettings settings, RaftTracer tracer) {
        var core = new RawNode(CoreConfig.of(config, settings.memberId(), log,
                settings.random().nextLong(), tracer));
        if (check.hasUnmarkedState() && !Generations.isPastStart(end)) {
            core.skipTerms(LogMatching.termsToSkip(settings.random()));
        }
        return core;
    }
}
