// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.Command;
import io.jangada.raftnode.status.internal.DirectoryProbe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds data that a group's {@code DirectoryState} never saves. A member's own instance would still have that data after a load. So this
 * class keeps the group's first commands and some saves between them, whichever member applies them. At the end of the test, a new instance
 * loads each save, and applies the later commands. For one thread.
 */
final class GroupSaves {
    private final List<AppliedCommand> commands = new ArrayList<>();
    /** By the number of commands before them. */
    private final NavigableMap<Integer, DirectoryProbe.Sample> saves = new TreeMap<>();
    /** The state that has exactly the recorded commands; null if there may be none. */
    private @Nullable DirectoryProbe foremost;
    private long lastIndex;
    private int dueCount;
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

    boolean isDue() {
        return commands.size() >= dueCount;
    }

    /** If a save is due, call this for each serving member, between two tasks of the cluster. */
    void maybeSave(DirectoryProbe state) throws IOException {
        if (commands.isEmpty() || state.equals(foremost)) {
            dueCount = Math.max(1, 2 * commands.size());
            state.save(VirtualHosts.WAIT_MAX, () -> {})
                    .ifPresent(sample -> saves.put(commands.size(), sample));
        }
    }

    /** Whether {@link #check} will ask for new instances. */
    boolean needsInstances() {
        return !checked().isEmpty();
    }

    /* The saves that have commands before and after them. */
    private NavigableMap<Integer, DirectoryProbe.Sample> checked() {
        return saves.subMap(0, false, commands.size(), false);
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
        for (var save : checked().entrySet()) {
            Optional<DirectoryProbe> state = instances.load(save.getValue());
            if (state.isEmpty()) {
                return;
            }
            Optional<String> difference = replay(state.get(), save.getKey());
            if (difference.isPresent()) {
                if (differsFromTheStart(instances)) {
                    return;
                }
                throw new IOException("after load() into a new instance, " + difference.get()
                        + ". save() must write the whole state, and load() must read all of it");
            }
        }
    }

    /* The factory may create another version by now, or the test may set up each instance later. That is no fault of the saves. */
    private boolean differsFromTheStart(NewInstances<?> instances) throws IOException {
        Optional<String> difference = instances.load(saves.get(0))
                .flatMap(control -> replay(control, 0));
        difference.ifPresent(found -> NewInstances
                .warnUnchecked("a new instance differs even if it applies all commands: " + found));
        return difference.isPresent();
    }

    private Optional<String> replay(DirectoryProbe state, int from) {
        for (AppliedCommand first : commands.subList(from, commands.size())) {
            try {
                Optional<String> difference = first.replay(state);
                if (difference.isPresent()) {
                    return difference;
                }
            } catch (IOException | RuntimeException | AssertionError own) {
                return Optional
                        .of("the command at index " + first.command().index() + " throws " + own);
            }
        }
        return Optional.empty();
    }

    void stop() {
        saves.values().forEach(DirectoryProbe.Sample::delete);
        saves.clear();
        saveFailure = null;
    }
}
