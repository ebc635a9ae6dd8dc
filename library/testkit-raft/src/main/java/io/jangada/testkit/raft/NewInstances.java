// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.status.internal.DirectoryProbe;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Further instances of a group's {@code DirectoryState}, once its members have stopped. The factory gets IDs that no member has, so that
 * it gives them their own files. For one thread.
 */
final class NewInstances<S> implements Closeable {
    private static final Logger LOGGER = System.getLogger(RaftCluster.class.getName());
    private static final long FIRST_ID = 1_001;
    /** An open database is costly. So beyond this many that the cluster may not close, the oldest takes another turn. */
    private static final int UNCLOSED_MAX = 7;

    private record Instance<S>(S state, DirectoryProbe probe) {}

    private final TestStates<?, S> states;
    /** The group's last state; null if no member ran at the end. */
    private final DirectoryProbe.@Nullable Sample last;
    /** The one that has waited longest comes first. */
    private final Deque<Instance<S>> open = new ArrayDeque<>();
    private long nextId = FIRST_ID;
    private boolean hasWarnedOfSave;

    NewInstances(TestStates<?, S> states, DirectoryProbe.@Nullable Sample last) {
        this.states = states;
        this.last = last;
    }

    /** Loads {@code start} into a new instance; null stands for the empty state. Returns nothing if there can be no such instance. */
    Optional<DirectoryProbe> begin(DirectoryProbe.@Nullable Sample start) throws IOException {
        // The factory of a single member may use one directory for all instances.
        if (!states.hasSeveralMembers() && (!states.closes() || last == null)) {
            warnUnchecked(
                    "the group has only one member. Start two, or call RaftCluster.closeStates and leave the member running");
            return Optional.empty();
        }
        // A new instance may share files with a member, or the test may look at it. It must then end with the group's state.
        if (last == null && !states.closes()) {
            warnUnchecked(
                    "no running member could save its state at the end. Leave one running, or call RaftCluster.closeStates");
            return Optional.empty();
        }
        return load(start, false);
    }

    /** The next instance, which has loaded a save of {@code current}. If that cannot save, it stays, and a later turn may succeed. */
    Optional<DirectoryProbe> takeOver(DirectoryProbe current) throws IOException {
        Optional<DirectoryProbe.Sample> save = current.save(VirtualHosts.WAIT_MAX, () -> {});
        try {
            if (save.isEmpty() && !hasWarnedOfSave) {
                hasWarnedOfSave = true;
                warnUnchecked("a new instance has failed to save");
            }
            return save.isEmpty()
                    ? Optional.of(current)
                    : load(save.get(), open.size() >= UNCLOSED_MAX);
        } finally {
            save.ifPresent(DirectoryProbe.Sample::delete);
        }
    }

    private Optional<DirectoryProbe> load(DirectoryProbe.@Nullable Sample save, boolean reuses)
            throws IOException {
        closeIfAllowed();
        dropUnclosable();
        Optional<Instance<S>> next = reuses ? Optional.of(open.remove()) : create();
        if (next.isEmpty()) {
            return Optional.empty();
        }
        open.add(next.get());
        try {
            next.get().probe().load(save);
            return Optional.of(next.get().probe());
        } catch (IOException | RuntimeException | AssertionError refused) {
            if (states.closes()) {
                throw new IOException("a new instance cannot load a save: " + refused, refused);
            }
            warnUnchecked(
                    "a new instance cannot load a save. If an old one holds a lock, call RaftCluster.closeStates. Cause: "
                            + refused);
            return Optional.empty();
        }
    }

    private Optional<Instance<S>> create() {
        long id = nextId++;
        try {
            return states.createAnother(id).flatMap(
                    state -> states.probe(state).map(probe -> new Instance<>(state, probe)));
        } catch (Exception | AssertionError refused) { // Kotlin and Lombok throw checked exceptions without declaring them.
            warnUnchecked("the factory has failed for the member ID " + id + ": " + refused);
            return Optional.empty();
        }
    }

    static void warnUnchecked(String reason) {
        LOGGER.log(Level.WARNING,
                "the test kit has not checked that save() writes the whole state, because "
                        + reason);
    }

    /** Leaves the group's last state in each instance, because the test may have collected them. */
    @Override
    public void close() {
        try {
            if (last != null) {
                open.forEach(instance -> loadLast(instance.probe()));
            }
        } finally {
            discard();
            closeIfAllowed();
        }
    }

    private void loadLast(DirectoryProbe instance) {
        try {
            instance.load(last);
        } catch (IOException | RuntimeException | AssertionError refused) {
            LOGGER.log(Level.DEBUG, "a new instance cannot load the last state", refused);
        }
    }

    void discard() {
        if (last != null) {
            last.delete();
        }
    }

    /* A state may be large, so the garbage collector should get each one that needs no closing. */
    private void dropUnclosable() {
        if (!open.isEmpty() && !(open.getLast().state() instanceof AutoCloseable)) {
            loadLast(open.removeLast().probe());
        }
    }

    private void closeIfAllowed() {
        while (states.closes() && !open.isEmpty()) {
            states.close(open.remove().state());
        }
    }
}
