// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes one state durable in the background, and posts the result. Immutable.
 *
 * @param sets null for a stream
 * @param isPersistent whether the state machine has its own storage. It then needs a file only if that {@code isForPeer}
 * @param waiting shows the job until it gets its state
 */
record SnapshotJob(Group group, Inbox inbox, Agreement agreement, SnapshotStore store,
        @Nullable FileSets sets, boolean isPersistent, boolean isForPeer, Meters meters,
        Meters.Meter waiting) implements Consumer<StateSnapshot> {

    private static final Logger LOGGER = Loggers.named("snapshots.Snapshots");

    /*
     * If the state machine cannot store its own state, the member cannot continue. A file that cannot be written, for example because the
     * disk is full, is no such failure: the log keeps its entries, and the next snapshot tries again.
     */
    @Override
    public void accept(StateSnapshot state) {
        waiting.close();
        try (state) {
            agreement.save(state.at().last());
            if (isPersistent) {
                Meters.Meter persisting = meters.begin(Step.PERSISTING, state.at().index());
                try (persisting) {
                    state.persist();
                }
                inbox.post(new GroupEvent.StatePersisted(state.at(), isForPeer));
            }
            if (isForPeer || !isPersistent) {
                inbox.post(writeFile(state));
            }
        } catch (IOException | RuntimeException e) {
            inbox.fail(e);
        } catch (StackOverflowError | LinkageError | AssertionError own) {
            inbox.fail(new IllegalStateException("the state cannot be written", own));
        }
    }

    private GroupEvent writeFile(StateSnapshot state) {
        try {
            return new GroupEvent.SnapshotWritten(
                    sets == null ? writeStream(state) : OutgoingFiles.make(sets, state, meters),
                    isForPeer);
        } catch (IOException | UncheckedIOException e) {
            boolean isStopped = e instanceof InterruptedIOException;
            LOGGER.log(isStopped ? Level.DEBUG : group.level(Level.WARNING, "snapshot not written"),
                    "snapshot not written", e);
            return new GroupEvent.SnapshotNotWritten(e);
        }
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
