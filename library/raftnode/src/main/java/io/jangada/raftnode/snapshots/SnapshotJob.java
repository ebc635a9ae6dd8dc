// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.loops.OwnCode;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Inbox;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes one state durable in the background, and posts the result to its {@link Compaction}. Immutable.
 *
 * @param sets null for a stream
 * @param isPersistent whether the state machine has its own storage. It then needs a file only if that {@code isForPeer}
 * @param waiting shows the job until it gets its state
 */
record SnapshotJob(Compaction compaction, Group group, Inbox inbox, Agreement agreement,
        Bindings bindings, SnapshotStore store, @Nullable FileSets sets, boolean isPersistent,
        boolean isForPeer, Meters meters, Meters.Meter waiting) implements Consumer<StateSnapshot> {

    private static final Logger LOGGER = System.getLogger(SnapshotJob.class.getName());

    /*
     * If the state machine cannot store its own state, the member cannot continue: an fsync may have failed (law 5).
     * A file that cannot be written, for example because the disk is full, is no such failure: the log keeps its entries, and the next
     * snapshot tries again.
     */
    @Override
    public void accept(StateSnapshot state) {
        waiting.close();
        try (state) {
            agreement.save(state.at().last());
            if (!maybeSaveBindings()) {
                return;
            }
            if (isPersistent) {
                Meters.Meter persisting = meters.begin(Step.PERSISTING, state.at().index());
                try (persisting) {
                    state.persist();
                }
                AppliedState at = state.at();
                inbox.post(() -> compaction.persisted(at, isForPeer));
            }
            if (isForPeer || !isPersistent) {
                OwnCode.attempt(() -> write(state), this::notWritten).ifPresent(
                        made -> inbox.post(() -> compaction.written(made, isForPeer)));
            }
        } catch (NotSavedException e) {
            notSaved(e);
        } catch (Exception e) {
            inbox.fail(e);
        } catch (StackOverflowError | LinkageError | AssertionError own) {
            inbox.fail(new IllegalStateException(
                    "the state machine threw an Error while writing a snapshot", own));
        }
    }

    /* The log must keep the entries with the bindings and the history ID until the files have them. */
    private boolean maybeSaveBindings() {
        try {
            bindings.save();
            group.history().save();
            return true;
        } catch (IOException failed) {
            notSaved(failed);
            return false;
        }
    }

    /** Ends the job without a durable state. */
    void notSaved(Exception failure) {
        waiting.close();
        log(failure);
        inbox.post(() -> compaction.notSaved(failure, isForPeer));
    }

    private void notWritten(Exception failure) {
        log(failure);
        inbox.post(() -> compaction.notWritten(failure));
    }

    private void log(Exception failure) {
        boolean isStopped = group.isStopped() || failure instanceof InterruptedIOException;
        Level level = isStopped ? Level.DEBUG : group.level(Level.WARNING, "snapshot not written");
        String text = "snapshot not written group=" + group.id();
        if (failure.getCause() instanceof BadSaveException refusal) { // Its stack says nothing about the application.
            LOGGER.log(level, text + " reason=\"" + refusal.getMessage() + "\"");
        } else {
            LOGGER.log(level, text, failure);
        }
    }

    private SendableSnapshot write(StateSnapshot state) throws IOException {
        if (sets == null) {
            return writeStream(state);
        }
        return sets.saves == null
                ? OutgoingFiles.make(sets, state, meters)
                : requireNonNull(sets.saves.share());
    }

    /* If the file only serves a follower, it must leave room for the log. Otherwise the file allows the log to free room. */
    private StreamSnapshot writeStream(StateSnapshot state) throws IOException {
        AppliedState at = state.at();
        try (Meters.Meter meter = meters.begin(Step.WRITING, at.index());
                SnapshotWriter out = store.begin(group.id(), at.last(), at.confState(),
                        isPersistent ? SnapshotStore.LOG_RESERVE_BYTES : 0)) {
            state.writeTo(meter.counting(out));
            return new StreamSnapshot(store, out.commit());
        }
    }
}
