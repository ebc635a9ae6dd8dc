// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.state.BindingsFile;
import io.jangada.raftnode.state.Groups;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Marks the logs that may stem from another history, so that no repair continues them.
 *
 * <ol>
 * <li>This member and a peer start on empty directories, elect a leader, and write.
 * <li>A third member proves their loss. The peer returns to its true directory, and {@linkplain Report#disowns disowns} the run that this
 *     member has recorded.
 * <li>Both histories use the same terms, so the leader would take the wrong entries for its own.
 * </ol>
 *
 * <p>Thread-safe: immutable.
 */
public record StrayLogs(MemberFile file, BindingsFile bindings, Groups<Recovery> groups,
        Supplier<List<StoredGroup>> stored, Executor fileWork) {

    private static final Logger LOGGER = Loggers.named("RaftHost");

    /** Whether each log with a loss and with entries has its mark on the disk. */
    boolean areMarked() {
        return suspects().stream().allMatch(id -> bindings.isStray(id) && bindings.isSaved(id));
    }

    /** Marks those logs at once, and stores that in the background. */
    void mark() {
        List<Long> suspects = suspects();
        suspects.forEach(id -> bindings.markStray(id, true));
        fileWork.execute(() -> {
            try {
                for (long id : suspects) {
                    bindings.save(id);
                }
            } catch (IOException failed) { // The peer's next report brings another attempt.
                LOGGER.log(Level.DEBUG, "the marks of stray logs are not stored yet", failed);
            }
        });
    }

    private List<Long> suspects() {
        return stored.get().stream().filter(log -> {
            Recovery group = groups.get(log.group());
            return group == null
                    ? file.has(log.group()) && LossScope.hasEntries(log)
                    : group.votingRight().hasUnprovenEntries();
        }).map(StoredGroup::group).toList();
    }

    /** Clears the mark of a group that starts with {@code log}, if it has given up its entries, or an operator has chosen them. Blocks. */
    public void maybeClear(long group, EntryId log) throws IOException {
        if (bindings.isStray(group) && !(file.has(group) && Generations.isPastStart(log))) {
            bindings.markStray(group, false);
            bindings.save(group);
        }
    }
}
