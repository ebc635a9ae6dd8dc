// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.loops.Interrupts;
import io.jangada.raftnode.sessions.EntryContext;
import io.jangada.raftnode.status.internal.DirectoryProbe;
import io.jangada.raftnode.status.internal.RecordedEntry;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A {@link DirectoryState} with the rows of its sessions. This class moves both to and from the group's {@link Saves} (ADR 36).
 *
 * <p>The application needs paths of the real file system. If the host has another {@code Disk}, as in the test kit, the files pass through
 * a temporary directory. Belongs to the thread that calls the state machine.
 */
public final class WorkingState<R> {
    /** Finds a state behind wrappers, in the way of {@code SessionSearch}. */
    private static final ScopedValue<List<WorkingState<?>>> FOUND = ScopedValue.newInstance();

    /** What the application's own files have. */
    enum Data {
        NONE, SOME, UNKNOWN
    }

    /**
     * Why a member that was started to found its group has not touched the application's data.
     *
     * @param yieldsToLeader whether a leader's snapshot may replace the data now; any thread
     */
    record Hold(String reason, BooleanSupplier yieldsToLeader) {}

    private final DirectoryState<R> state;
    private final SavedSessions sessions = new SavedSessions();
    private DirectoryProbe.Listener listener = new DirectoryProbe.Listener() {};
    private @Nullable Saves saves;
    /** Whether the last save may replace the application's data. */
    private boolean mayLoad;
    /** Whether this start has replaced the application's data. */
    private boolean isLoaded;
    private Data dataIfUntold = Data.UNKNOWN;
    /** Written by the thread that starts the group, and cleared by the first load. Read by any thread. */
    private volatile @Nullable Hold hold;
    /** The names in the loaded save, if that had no bytes, and no command has followed; otherwise empty. */
    private Set<String> blankNames = Set.of();
    /** Written by the state machine's thread, read by any thread. */
    private volatile @Nullable SaveCall lastCall;
    /** The directory of a call of {@code save} that has not returned. Written by the state machine's thread, read by any thread. */
    private volatile @Nullable Path saving;

    public WorkingState(DirectoryState<R> state) {
        this.state = state;
    }

    /** The state that {@link StateMachine#isPersistent} of {@code machine} reaches. */
    public static Optional<WorkingState<?>> in(StateMachine<?> machine) {
        List<WorkingState<?>> found = new ArrayList<>();
        return ScopedValue.where(FOUND, found).call(machine::isPersistent)
                ? found.stream().findFirst()
                : Optional.empty();
    }

    /** Reports this state to the search of this thread, if there is one. */
    public void reached() {
        if (FOUND.isBound()) {
            FOUND.get().add(this);
        }
    }

    void attach(Saves next) {
        if (saves != null && !saves.sets.root.equals(next.sets.root)) {
            throw new IllegalArgumentException(
                    "this DirectoryStateMachine already saves into " + saves.sets.root
                            + ": create a separate instance for each group and host");
        }
        saves = next;
        mayLoad = false;
        hold = null;
        isLoaded = false;
        blankNames = Set.of();
    }

    public Saves saves() {
        if (saves == null) {
            throw new IllegalStateException(
                    "the DirectoryStateMachine is not attached to a host: if you wrap it in your own state"
                            + " machine, the wrapper must delegate every isPersistent call to the"
                            + " DirectoryStateMachine, on the calling thread");
        }
        return saves;
    }

    /** Asks the application. */
    Data data() throws IOException {
        try {
            return state.hasData() ? Data.SOME : Data.NONE;
        } catch (UnsupportedOperationException _) {
            return dataIfUntold;
        } catch (Exception own) {
            throw new IOException("the state machine's hasData() failed: " + own, own);
        } finally {
            Interrupts.clear();
        }
    }

    /** For the test kit, whose data is never the last copy: a state that cannot tell counts as empty. */
    public void assumeNoData() {
        dataIfUntold = Data.NONE;
    }

    /** What the user must do before a new group may replace the application's data; empty if that loses nothing. */
    public Optional<String> obstacleToFirstLoad(boolean isDeclaredNew) throws IOException {
        return switch (data()) {
            case NONE -> Optional.empty();
            case SOME ->
                Optional.of("DirectoryState.hasData returns true. If this host has lost its"
                        + " directory, put that back, or start the group with GroupStart.JOIN to take a leader's data instead. To begin"
                        + " a new group with this data, import it with DirectoryStateMachine.firstState. To begin"
                        + " any new group, move the state's own files away");
            case UNKNOWN -> isDeclaredNew
                    ? Optional.empty()
                    : Optional.of(
                            "The host cannot tell whether there is any. Implement DirectoryState.hasData in "
                                    + state.getClass().getName()
                                    + "; it returns false if the state is only in memory");
        };
    }

    void hold(Hold next) {
        hold = next;
    }

    /** Any thread. */
    Optional<Hold> hold() {
        return Optional.ofNullable(hold);
    }

    /** Lets {@link #recover} load the last save. */
    void allowLoad() {
        mayLoad = true;
    }

    /** Loads the last save, and returns its position. Unless the {@link StartCheck} has allowed that, the application's data stays. */
    public AppliedState recover() throws IOException {
        StoredSave last = saves().last();
        if (!mayLoad || last == null) {
            return AppliedState.NONE;
        }
        load();
        return last.manifest().at();
    }

    /** Begins with an empty save. So a start always has one to go back to, however far the application's own files have come. */
    public void initialize(AppliedState first) throws IOException {
        saves().replace(first, FileTree::createEmpty);
        load();
    }

    public void restore(AppliedState at, InputStream in) throws IOException {
        saves().replace(at, (disk, directory) -> TreeStream.read(in, disk, directory));
        load();
    }

    /** Loads the last save. The application gets a copy of each file that it may change, because the save is the only durable state. */
    public void load() throws IOException {
        mayLoad = true;
        hold = null;
        Path scratch = newScratch();
        try {
            saves().loadLast(scratch, state::neverChanges, copy -> {
                sessions.load(scratch.resolve(FileTree.SESSIONS));
                load(copy);
            });
        } finally {
            FileSets.deleteOrLog(FileTree.REAL_DISK, scratch);
        }
    }

    void load(FileTree copy) throws IOException {
        awaitLastCall();
        listener.loading();
        try {
            state.load(copy.state());
            isLoaded = true;
            blankNames = namesIfBlank(copy);
        } catch (Exception own) {
            throw new IOException("the state machine's load() failed"
                    + (copy.isEmpty()
                            ? " for an empty directory. load() must treat an empty directory as the empty initial state. Cause: "
                            : ": ")
                    + own, own);
        } finally {
            Interrupts.clear();
        }
    }

    private static Set<String> namesIfBlank(FileTree loaded) {
        List<Manifest.Item> own = loaded.items().stream()
                .filter(item -> item.name().startsWith(FileTree.STATE)).toList();
        return own.stream().anyMatch(item -> item.bytes() > 0)
                ? Set.of()
                : own.stream().map(Manifest.Item::name).collect(Collectors.toSet());
    }

    /** Applies {@code command}. The context is null if the group has no sessions. */
    public R apply(Command command, @Nullable ApplyContext context) throws IOException {
        return change(() -> {
            state.beforeApply(command.id());
            R result = context != null && state instanceof DirectoryState.WithContext<R> own
                    ? own.apply(command.data(), context)
                    : state.apply(command.data());
            listener.applied(new RecordedEntry(command, null,
                    context == null ? null : EntryContext.peekTime(context)), result);
            return result;
        });
    }

    public void onTimer(String key, ApplyContext context) throws IOException {
        if (!(state instanceof DirectoryState.WithContext<R> own)) {
            throw EntryContext.unhandledTimer(state);
        }
        var entry = new RecordedEntry(new Command(context.term(), context.index(), Bytes.EMPTY),
                key, context.groupTime());
        var _ = change(() -> {
            own.onTimer(key, context);
            listener.applied(entry, null);
            return entry;
        });
    }

    private <T> T change(Callable<T> call) throws IOException {
        blankNames = Set.of();
        try {
            return call.call();
        } catch (IOException | RuntimeException own) {
            throw own;
        } catch (Exception own) {
            throw new IOException(own);
        } finally {
            Interrupts.clear();
        }
    }

    /** Lets the application save, unless an earlier save shows that it writes late. */
    public StateSnapshot save(AppliedState at) throws IOException {
        saves().lateWriters.check();
        StoredSave last = saves().last();
        if (last != null) {
            last.checkComplete(last.list());
        }
        Path spare = saves().sets.newPath();
        SaveCall call = callSave(newScratch());
        Path directory = saves().isOnRealDisk() && !call.isRedundant() ? call.scratch : spare;
        Save save = new Save(saves(), directory, at, call, state.isComparable());
        if (!saves().isOnRealDisk() && call.end().isDone()) {
            try {
                save.await(() -> false); // Otherwise a simulated crash would leave the temporary directory behind.
            } catch (IOException failed) {
                save.close();
                throw failed;
            }
        }
        return save;
    }

    /**
     * Gives {@code keeper} a save of the application's data, unless this start has loaded that data, or the application says that it has
     * none. Returns whether it did. A failed or blank save does not show that there is no data, so it throws.
     */
    boolean maybeSaveUnloaded(Saves.Loader keeper) throws IOException {
        Data data = isLoaded ? Data.NONE : data();
        if (data == Data.NONE) {
            return false;
        }
        SaveCall call = null;
        try {
            FileTree save;
            try {
                call = callSave(newScratch());
                if (call.awaitEnd().isEmpty() && call.isBlank()) { // A database that is not open may consent to that.
                    throw new IOException("the state machine's save() has written nothing");
                }
                save = call.await();
            } catch (DiskFullException | InterruptedIOException notOwn) {
                throw notOwn;
            } catch (IOException failed) {
                throw new IOException(failed.getMessage() + ". " + explainEarlySave(data), failed);
            }
            keeper.load(save.withChecksums(saves()::isClosed));
            call.checkComplete();
            return true;
        } finally {
            if (call != null) {
                call.delete();
            }
        }
    }

    private String explainEarlySave(Data data) {
        return "The host has called save before any load, because DirectoryState.hasData "
                + (data == Data.SOME
                        ? "returns true. If the state is empty, make hasData return false. If it has data,"
                        : "is not implemented. Implement hasData in " + state.getClass().getName()
                                + ", and return false if the state is empty or only in memory. If it has data,")
                + " make save work before a load, or move the state's own files away";
    }

    /** Deletes {@code scratch} if the call fails. */
    SaveCall callSave(Path scratch) throws IOException {
        SaveCall call = null;
        try {
            awaitLastCall();
            saving = scratch;
            call = new SaveCall(state, scratch, sessions.save(scratch.resolve(FileTree.SESSIONS)),
                    blankNames);
            lastCall = call;
            return call;
        } finally {
            saving = null;
            if (call == null) {
                FileSets.deleteOrLog(FileTree.REAL_DISK, scratch);
            }
        }
    }

    private void awaitLastCall() throws IOException {
        SaveCall call = lastCall;
        if (call != null) {
            call.awaitEnd();
        }
    }

    /** The save whose files the application is still writing. Any thread. */
    Optional<SaveCall> unfinishedCall() {
        return Optional.ofNullable(lastCall).filter(call -> !call.end().isDone());
    }

    /** The directory of a save whose call has not returned, or whose future has not completed. Any thread. */
    Optional<Path> unfinishedSave() {
        return Optional.ofNullable(saving).or(() -> unfinishedCall().map(call -> call.scratch));
    }

    private Path newScratch() throws IOException {
        return saves().isOnRealDisk() ? saves().newDirectory() : newTemporary();
    }

    static Path newTemporary() throws IOException {
        return Files.createTempDirectory("jangada-state");
    }

    /** See {@link DirectoryState#neverChanges}. Any thread. */
    boolean neverChanges(Path file) {
        return state.neverChanges(file);
    }

    boolean isEmpty() {
        return blankNames.equals(Set.of(FileTree.STATE));
    }

    public SavedSessions sessions() {
        return sessions;
    }

    /** Gives the test kit access to this state, and tells {@code watcher} of each later call. */
    public DirectoryProbe probe(DirectoryProbe.Listener watcher) {
        listener = watcher;
        return new SampledState(this, watcher);
    }
}
