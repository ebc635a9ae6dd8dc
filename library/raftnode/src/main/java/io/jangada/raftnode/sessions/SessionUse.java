// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Refuses to start a group whose state machine would misread its commands, because the program has added or removed the sessions. A bare
 * command may look like that of a session. So an empty file records how each group has run; without one, the log's first entries count.
 * The file only guards against a mistake, and is not forced. Thread-safe: immutable. The methods block.
 */
public record SessionUse(Disk disk, Path directory, long group) {

    private static final Logger LOGGER = Loggers.named("RaftHost");
    private static final long SAMPLE_BYTES = 1 << 20;

    private enum Kind {
        BARE("bare",
                "without sessions: to add them, use SessionStateMachine.addedInVersion"), FROM_THE_START(
                        "sessions",
                        "with sessions from its start: keep its SessionStateMachine, without addedInVersion"), ADDED(
                                "added",
                                "with sessions that were added later: keep its SessionStateMachine, with addedInVersion");

        private final String suffix;
        private final String advice;

        Kind(String suffix, String advice) {
            this.suffix = suffix;
            this.advice = advice;
        }
    }

    /**
     * Checks and records a start.
     *
     * @param sessions null if the state machine has none
     * @throws IllegalArgumentException if the state machine does not fit
     */
    public void check(@Nullable SessionSetup sessions, StoredGroup stored, Set<EntryId> skipped) {
        // Until its first session, a group that adds them may still go back.
        Kind now = sessions == null || sessions.isAdded() ? Kind.BARE : Kind.FROM_THE_START;
        try {
            Optional<Kind> recorded = recorded();
            Kind before = now;
            if (stored.lastIndex() > 0 && Generations
                    .isPastStart(new EntryId(stored.mark().id().term(), stored.lastIndex()))) {
                before = recorded.isPresent()
                        ? recorded.get()
                        : fromLog(stored, skipped).orElse(now);
            }
            if (before != now
                    && !(before == Kind.ADDED && sessions != null && sessions.isAdded())) {
                throw new IllegalArgumentException("group " + group + " has run " + before.advice
                        + recorded.map(kind -> " (recorded by the file " + file(kind) + ")")
                                .orElse(" (according to its log)"));
            }
            replace(recorded, before);
        } catch (IOException failed) {
            log(failed);
        }
    }

    /** A part that records when a group that adds sessions has its first one. */
    public GroupPart watch(SessionSetup sessions, Executor fileWork) {
        return new GroupPart() {
            private boolean isRecorded;

            @Override
            public void tick(long nowTick) {
                if (!isRecorded && sessions.isUsed()) {
                    isRecorded = true;
                    fileWork.execute(SessionUse.this::recordAdded);
                }
            }

            @Override
            public void stop() {
                tick(0);
            }
        };
    }

    /** Deletes the record of a destroyed group. */
    public void delete() throws IOException {
        Optional<Kind> recorded = recorded();
        if (recorded.isPresent()) {
            disk.delete(file(recorded.get()));
        }
    }

    private void recordAdded() {
        try {
            replace(recorded(), Kind.ADDED);
        } catch (IOException failed) {
            log(failed);
        }
    }

    private Optional<Kind> recorded() throws IOException {
        for (Kind kind : Kind.values()) {
            if (disk.exists(file(kind))) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }

    private void replace(Optional<Kind> recorded, Kind now) throws IOException {
        if (recorded.isEmpty()) {
            disk.createDirectories(directory);
            disk.create(file(now)).close();
        } else if (recorded.get() != now) {
            disk.rename(file(recorded.get()), file(now));
        }
    }

    private static Optional<Kind> fromLog(StoredGroup stored, Set<EntryId> skipped)
            throws IOException {
        List<Entry> entries = stored.lastIndex() > stored.mark().index()
                ? stored.read(stored.mark().index() + 1, SAMPLE_BYTES)
                : List.of();
        List<Bytes> commands = entries.stream()
                .filter(entry -> entry.type() == EntryType.NORMAL && !skipped.contains(entry.id()))
                .flatMap(entry -> Envelope.open(entry.data()).stream()).map(Envelope::body)
                .toList();
        if (commands.stream().anyMatch(SessionSetup::isMarked)) {
            return Optional.of(Kind.ADDED);
        }
        List<SessionCommand> decoded = commands.stream()
                .flatMap(command -> SessionCommand.decode(command).stream()).toList();
        if (decoded.stream().anyMatch(SessionCommand.WithLimits.class::isInstance)) {
            return Optional.of(Kind.FROM_THE_START);
        }
        return decoded.isEmpty() && !commands.isEmpty() ? Optional.of(Kind.BARE) : Optional.empty();
    }

    private Path file(Kind kind) {
        return directory.resolve(Long.toHexString(group) + "." + kind.suffix);
    }

    /* The log reports a disk that fails or is full. */
    private void log(IOException failed) {
        LOGGER.log(Level.DEBUG, "use of sessions not recorded group=" + group, failed);
    }
}
