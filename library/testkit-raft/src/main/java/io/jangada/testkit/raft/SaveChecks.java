// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.internal.TestHooks;
import io.jangada.raftnode.status.internal.DirectoryProbe;
import io.jangada.raftnode.status.internal.RecordedEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the mistakes of one member's {@code DirectoryState} that only a later restart would show. It lets the state save after the first
 * commands, and keeps those saves. At the end of the test, it loads each one, and applies its later commands again. For one thread.
 */
final class SaveChecks implements DirectoryProbe.Listener {
    /** The saves come after 0, 1, 2, 4 and so on up to this many commands, so a long test pays little. */
    static final int COMMANDS_MAX = 128;
    private static final String LOAD_RULE = ". load() must drop all old data, even for an empty directory, and save() must write the"
            + " whole state as of the time of its call";

    private record Saved(DirectoryProbe.Sample sample, List<AppliedCommand> later) {}

    private final RaftNode<?> node;
    private final GroupSaves group;
    private final List<Saved> saves = new ArrayList<>();
    /** Null for another kind of state, and once the checks have stopped. */
    private @Nullable DirectoryProbe state;
    /** The save that the next command follows; null if there is none. */
    private @Nullable Saved current;
    private long commandCount;
    private long dueCount;

    SaveChecks(RaftNode<?> node, GroupSaves group) {
        this.node = node;
        this.group = group;
        state = TestHooks.probeDirectory(node, this).orElse(null);
        if (state != null) {
            node.addObserver(new RaftObserver() {
                @Override
                public void snapshotTaken(AppliedState at) {
                    group.attempted(null, group.hasDataAt(at.index()));
                }
            });
        }
    }

    @Override
    public void applied(RecordedEntry command, @Nullable Object result) {
        if (state != null) {
            group.applied(state, command);
        }
        if (++commandCount <= COMMANDS_MAX && current != null) {
            current.later().add(new AppliedCommand(command, result));
        }
    }

    @Override
    public void loading() {
        current = null;
        if (state != null) {
            group.loading(state);
        }
    }

    @Override
    public void saveEnded(@Nullable Throwable failure) {
        group.attempted(failure, commandCount > 0 || group.hasDataAt(node.status().applied()));
    }

    /** Call it between two tasks of the cluster. */
    void maybeSave() {
        if (commandCount >= dueCount && dueCount <= COMMANDS_MAX && isServing()) {
            dueCount = Math.max(1, 2 * commandCount);
            run(() -> save(List.of()));
        }
        if (group.needsStart() && isServing()) {
            run(() -> group.saveStart(requireNonNull(state)));
        }
    }

    /** Saves the state for the {@link NewInstances}; empty if the group needs none, or the save fails. The caller deletes it. */
    Optional<DirectoryProbe.Sample> saveLast() {
        List<DirectoryProbe.Sample> last = new ArrayList<>();
        if (group.needsInstances() && isServing()) {
            run(() -> requireNonNull(state).save(VirtualHosts.WAIT_MAX, () -> {})
                    .ifPresent(last::add));
        }
        return last.stream().findFirst();
    }

    private boolean isServing() {
        return state != null && !node.status().stopped() && node.status().applied() > 0;
    }

    private Optional<Saved> save(List<AppliedCommand> meanwhile) throws IOException {
        Optional<Saved> saved = requireNonNull(state)
                .save(VirtualHosts.WAIT_MAX, () -> checkReplay(meanwhile))
                .map(sample -> new Saved(sample, new ArrayList<>()));
        saved.ifPresent(saves::add);
        current = saved.orElse(null);
        return saved;
    }

    /**
     * Rehearses a restart from each save, and gives the state its data back.
     *
     * @param comparesBytes whether equal states save equal bytes
     */
    void rehearse(boolean comparesBytes) {
        run(() -> {
            verifySaves();
            List<Saved> earlier = List.copyOf(saves);
            Optional<Saved> last = isServing() ? save(List.of()) : Optional.empty();
            if (last.isPresent()) {
                for (Saved saved : earlier) {
                    checkLoad(saved, last.get(), comparesBytes);
                }
                verifySaves();
                requireNonNull(state).load(last.get().sample());
            }
        });
    }

    /** The later commands overlap a second save, which shows an asynchronous one that reads the live state. */
    private void checkLoad(Saved saved, Saved last, boolean comparesBytes) throws IOException {
        requireNonNull(state).load(saved.sample());
        DirectoryProbe.Sample again = save(saved.later()).orElse(saved).sample();
        saved.sample().verify();
        Map<String, Object> kept = new TreeMap<>(again.files());
        kept.keySet().removeAll(saved.sample().files().keySet());
        kept.entrySet().retainAll(last.sample().files().entrySet());
        if (!kept.isEmpty()) {
            throw afterLoad(
                    "the state still has files that were created after the loaded snapshot was saved: "
                            + kept.keySet());
        }
        if (comparesBytes && !again.contents().equals(saved.sample().contents())) {
            throw afterLoad(
                    "save() wrote files that differ from the loaded ones. If your format can write the same state"
                            + " as different bytes, call RaftCluster.stopComparing");
        }
        requireNonNull(state).load(again);
        checkReplay(saved.later());
    }

    private void checkReplay(List<AppliedCommand> commands) throws IOException {
        for (AppliedCommand first : commands) {
            Optional<String> difference = first.replay(requireNonNull(state));
            if (difference.isPresent()) {
                throw afterLoad(difference.get());
            }
        }
    }

    private static IOException afterLoad(String finding) {
        return new IOException(
                "after load() of an earlier snapshot, " + finding + LOAD_RULE);
    }

    /** Checks the saves of a member whose process has ended, and deletes them. Returns a mistake, because the end must go on. */
    Optional<AssertionError> end() {
        try {
            run(this::verifySaves);
            return Optional.empty();
        } catch (AssertionError mistake) {
            return Optional.of(mistake);
        } finally {
            stop();
        }
    }

    private void verifySaves() throws IOException {
        for (Saved saved : saves) {
            saved.sample().verify();
        }
    }

    void stop() {
        state = null;
        current = null;
        saves.forEach(saved -> saved.sample().delete());
        saves.clear();
    }

    private void run(DirectoryProbe.Action check) {
        try {
            check.run();
        } catch (IOException mistake) {
            throw new AssertionError(
                    "in group " + node.details().group()
                            + ", the DirectoryState implementation of member "
                            + node.status().memberId()
                            + " breaks its contract: " + mistake.getMessage(),
                    mistake);
        }
    }
}
