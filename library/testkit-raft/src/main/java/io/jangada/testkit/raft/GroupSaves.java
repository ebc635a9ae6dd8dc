// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.Command;
import io.jangada.raftnode.status.internal.DirectoryProbe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds data that a group's {@code DirectoryState} never saves. A member's own instance would still have that data after a load. So this
 * class keeps the group's first commands, whichever member applies them. At the end of the test, new instances apply them again in turn.
 * Each one gets the state from a save of the one before. For one thread.
 */
final class GroupSaves {
    /** A save can take long. So after this many commands, an instance applies {@link #LONG_TURN} commands instead of one. */
    private static final int SHORT_TURNS = 32;
    private static final int LONG_TURN = 8;

    private final List<AppliedCommand> commands = new ArrayList<>();
    /** The state before the first command; null stands for the empty one. */
    private DirectoryProbe.@Nullable Sample start;
    private boolean hasTriedStart;
    /** The state that has exactly the recorded commands; null if there may be none. */
    private @Nullable DirectoryProbe foremost;
    private long lastIndex;
    private boolean hasSaved;
    private @Nullable Throwable saveFailure;

    /** Ignores an entry that another member has applied before. A wrapper may turn one entry into several commands. */
    void applied(DirectoryProbe state, Command command, @Nullable Object result) {
        if (command.index() > lastIndex) {
            lastIndex = command.index();
            foremost = state;
        }
        if (commands.size() == SaveChecks.COMMANDS_MAX) {
            foremost = null;
        } else if (command.index() == lastIndex && state.equals(foremost)) {
            commands.add(new AppliedCommand(command, result));
        }
    }

    void loading(DirectoryProbe state) {
        if (state.equals(foremost)) {
            foremost = null;
        }
    }

    /** Records how one of the kit's saves has ended; null stands for a success. */
    void attempted(@Nullable Throwable failure) {
        hasSaved |= failure == null;
        saveFailure = failure;
    }

    boolean needsStart() {
        return commands.isEmpty() && !hasTriedStart;
    }

    /** Call this between two tasks of the cluster. */
    void saveStart(DirectoryProbe state) throws IOException {
        hasTriedStart = true;
        start = state.save(VirtualHosts.WAIT_MAX, () -> {}).orElse(null);
    }

    /** Whether {@link #check} will ask for new instances. */
    boolean needsInstances() {
        return commands.size() > 1;
    }

    /** Throws if no save has succeeded, or a new instance lacks something after a load. */
    void check(NewInstances<?> instances) throws IOException {
        if (!hasSaved && saveFailure != null) {
            throw new IOException(
                    "no save has succeeded, so no member could compact its log or send a snapshot. If the test wants that,"
                            + " call RaftCluster.stopCheckingSaves. The last failure: "
                            + saveFailure,
                    saveFailure);
        }
        Optional<String> difference = needsInstances() ? replay(instances, true) : Optional.empty();
        if (difference.isEmpty()) {
            return;
        }
        // The factory may create another version by now, or the test may set up each instance later. That is no fault of the saves.
        Optional<String> withoutSaves = replay(instances, false);
        if (withoutSaves.isEmpty()) {
            throw new IOException("after load() into a new instance, " + difference.get()
                    + ". save() must write the whole state, and load() must read all of it");
        }
        NewInstances.warnUnchecked(
                "a new instance differs even if it applies all commands: " + withoutSaves.get());
    }

    /* Describes the first result that differs. */
    private Optional<String> replay(NewInstances<?> instances, boolean takesTurns)
            throws IOException {
        Optional<DirectoryProbe> state = instances.begin(start);
        for (int i = 0; i < commands.size() && state.isPresent(); i++) {
            Optional<String> difference = replay(commands.get(i), state.get());
            if (difference.isPresent()) {
                return difference;
            }
            int count = i + 1;
            if (takesTurns && count < commands.size()
                    && (count <= SHORT_TURNS || count % LONG_TURN == 0)) {
                state = instances.takeOver(state.get());
            }
        }
        return Optional.empty();
    }

    private static Optional<String> replay(AppliedCommand first, DirectoryProbe state) {
        try {
            return first.replay(state);
        } catch (IOException | RuntimeException | AssertionError own) {
            return Optional
                    .of("the command at index " + first.command().index() + " throws " + own);
        }
    }

    void stop() {
        if (start != null) {
            start.delete();
            start = null;
        }
        commands.clear();
        saveFailure = null;
    }
}
