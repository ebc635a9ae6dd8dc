// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.status.internal.DirectoryProbe;
import io.jangada.raftnode.status.internal.RecordedEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds data that a group's {@code DirectoryState} never saves. A member's own instance would still have that data after a load. So this
 * class keeps the group's first commands, whichever member applies them. At the end of the test, new instances apply them again in turn.
 * Each one gets the state from a save of the one before. A reference instance applies them all, and must get the same results. The
 * members' own results are no proof, because a restart may have lost the same data. For one thread.
 */
final class GroupSaves {
    /** A save can take long. So after this many commands, an instance applies {@link #LONG_TURN} commands instead of one. */
    private static final int SHORT_TURNS = 32;
    private static final int LONG_TURN = 8;
    /** A difference counts only if so many reference instances agree: the factory may choose a version by the member ID. */
    private static final int REFERENCES = 3;

    private final List<RecordedEntry> commands = new ArrayList<>();
    /** The state before the first command; null stands for the empty one. */
    private DirectoryProbe.@Nullable Sample start;
    private boolean hasTriedStart;
    /** The state that has exactly the recorded commands; null if there may be none. */
    private @Nullable DirectoryProbe foremost;
    private long lastIndex;
    private boolean hasSaved;
    /** Whether a member's state had applied a command before any of the saves. From then on, only such saves count. */
    private boolean hasTriedWithData;
    private @Nullable Throwable saveFailure;

    /** Stands for the result of a command that has thrown. */
    private record Thrown(Throwable failure) {}

    /** Ignores an entry that another member has applied before. A wrapper may turn one entry into several commands. */
    void applied(DirectoryProbe state, RecordedEntry command) {
        if (command.index() > lastIndex) {
            lastIndex = command.index();
            foremost = state;
        }
        if (commands.size() == SaveChecks.COMMANDS_MAX) {
            foremost = null;
        } else if (command.index() == lastIndex && state.equals(foremost)) {
            commands.add(command);
        }
    }

    /** Whether a state at {@code index} has applied a command. */
    boolean hasDataAt(long index) {
        return !commands.isEmpty() && commands.getFirst().index() <= index;
    }

    void loading(DirectoryProbe state) {
        if (state.equals(foremost)) {
            foremost = null;
        }
    }

    /** Records how a save has ended; null stands for a success. */
    void attempted(@Nullable Throwable failure, boolean hasData) {
        if (hasData && !hasTriedWithData) {
            hasTriedWithData = true;
            hasSaved = false;
        }
        if (hasData == hasTriedWithData) {
            hasSaved |= failure == null;
            saveFailure = failure;
        }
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
                    "no save has succeeded" + (hasTriedWithData ? " since the first command" : "")
                            + ", so no member could compact its log or send a snapshot. If the test wants that,"
                            + " call RaftCluster.stopCheckingSaves. The last failure: "
                            + saveFailure,
                    saveFailure);
        }
        // The turns come first, because they may use an instance again.
        List<AppliedCommand> withSaves = needsInstances() ? replay(instances, true) : List.of();
        if (!withSaves.isEmpty()) {
            compare(withSaves, instances);
        }
    }

    private void compare(List<AppliedCommand> withSaves, NewInstances<?> instances)
            throws IOException {
        List<AppliedCommand> right = replay(instances, false);
        int at = countEqual(right, withSaves);
        if (at == Math.min(right.size(), withSaves.size())) {
            if (at > 0 && right.get(at - 1).result() instanceof Thrown) {
                NewInstances.warnUnchecked(
                        "a new instance fails even without a load: the command at index "
                                + right.get(at - 1).command().index() + " ends with "
                                + right.get(at - 1).text());
            }
            return;
        }
        for (int i = 1; i < REFERENCES; i++) {
            if (countEqual(right, replay(instances, false)) <= at) {
                NewInstances
                        .warnUnchecked("new instances differ from each other even without a load");
                return;
            }
        }
        throw new IOException("after load() into a new instance, "
                + right.get(at).differenceOf(withSaves.get(at)).orElseThrow()
                + ". save() must write the whole state, and load() must read all of it");
    }

    /* The length of the common beginning. */
    private static int countEqual(List<AppliedCommand> one, List<AppliedCommand> other) {
        int count = 0;
        while (count < Math.min(one.size(), other.size())
                && one.get(count).differenceOf(other.get(count)).isEmpty()) {
            count++;
        }
        return count;
    }

    /* The results end early if a command throws, or if there is no next instance. */
    private List<AppliedCommand> replay(NewInstances<?> instances, boolean takesTurns)
            throws IOException {
        List<AppliedCommand> applied = new ArrayList<>();
        Optional<DirectoryProbe> state = instances.begin(start);
        while (applied.size() < commands.size() && state.isPresent()) {
            RecordedEntry next = commands.get(applied.size());
            try {
                applied.add(new AppliedCommand(next, state.get().apply(next)));
            } catch (IOException | RuntimeException | AssertionError own) {
                applied.add(new AppliedCommand(next, new Thrown(own), "the exception " + own));
                break;
            }
            int count = applied.size();
            if (takesTurns && count < commands.size()
                    && (count <= SHORT_TURNS || count % LONG_TURN == 0)) {
                state = instances.takeOver(state.get());
            }
        }
        return applied;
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
