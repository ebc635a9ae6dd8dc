// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.StagedStateMachine;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.files.GenerationFile;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.protocol.internal.CommandForm;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Stamp;
import io.jangada.raftnode.state.Agreement;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Refuses to start a group whose state machine would misread its commands, because the program has added or removed the sessions. The
 * group's {@link Agreement} decides that.
 *
 * <p>For data without stamps, the first MiB of the log decides, or a marker file of release 0.4.0 in {@code peers}. If neither gives an
 * answer, the host assumes that the program has not changed. It can thus miss that a group ran without sessions: that MiB may have no
 * command, or one that looks like a session's. With only a {@code .bare} marker, it refuses a program with sessions.
 *
 * <p>Thread-safe: immutable. The methods block.
 */
public record SessionUse(Disk disk, Path directory, long group) {

    private static final long SAMPLE_BYTES = 1 << 20;

    /**
     * Checks a start before {@code machine} gets any data, and returns the agreement at the beginning of the log.
     *
     * @param version of this member's program
     * @throws IllegalArgumentException if the state machine does not fit
     */
    public Agreement check(StateMachine<?> machine, int version, StoredGroup stored,
            Set<EntryId> skipped) throws IOException {
        Agreement.Program program = program(machine, version);
        Agreement agreement = new Agreement(program, agreementFile());
        EntryId mark = stored.mark().id();
        if (!Generations.isPastStart(new EntryId(mark.term(), stored.lastIndex()))) {
            delete(); // These files describe a log that is gone.
            return agreement;
        }
        if (agreement.load(mark) || !program.mayHaveSessions()) {
            return agreement;
        }
        List<Entry> commands = firstCommands(stored, skipped);
        if (Generations.isPastStart(mark) || commands.isEmpty()
                || !Stamp.isStamp(Envelope.proposer(commands.getFirst().data()))) {
            checkUnstamped(program.form(), machine, commands);
        } else if (commands.getFirst().index() <= stored.hardState().commit()) {
            agreement.check(commands.getFirst());
        }
        return agreement;
    }

    private static Agreement.Program program(StateMachine<?> machine, int version) {
        return SessionSearch.in(machine)
                .map(sessions -> new Agreement.Program(
                        sessions.isAdded() ? CommandForm.ADDED_SESSIONS : CommandForm.SESSIONS,
                        version, true, () -> sessions.isAdded() && sessions.isUsed()))
                .orElseGet(() -> new Agreement.Program(CommandForm.BARE, version,
                        machine instanceof StagedStateMachine
                                || !new GuardedMachine<>(machine).isPersistent(),
                        () -> false));
    }

    private static List<Entry> firstCommands(StoredGroup stored, Set<EntryId> skipped)
            throws IOException {
        return stored.read(stored.mark().index() + 1, SAMPLE_BYTES).stream()
                .filter(entry -> Envelope.isCommand(entry) && !skipped.contains(entry.id()))
                .toList();
    }

    /* Release 0.4.0 also recorded a group as bare if a wrapper hid its sessions. So that record proves nothing. */
    private void checkUnstamped(CommandForm own, StateMachine<?> machine, List<Entry> commands)
            throws IOException {
        Optional<CommandForm> recorded = recorded();
        Optional<CommandForm> proven = recorded.filter(form -> form != CommandForm.BARE)
                .or(() -> UnstampedLog.form(commands));
        if (proven.isPresent() && !own.reads(proven.get())) {
            throw proven.get().refusal(group);
        }
        if (proven.isEmpty() && recorded.isPresent() && own == CommandForm.SESSIONS
                && machine instanceof SessionStateMachine) {
            throw new IllegalArgumentException("the log of group " + group
                    + " does not show whether the group has used client sessions, so the host cannot check that"
                    + " this state machine is compatible. First start the group with the state machine"
                    + " that it used last, and call RaftNode.takeSnapshot. Then switch to the new state machine");
        }
    }

    private Optional<CommandForm> recorded() throws IOException {
        for (CommandForm form : CommandForm.values()) {
            if (disk.exists(emptyFile(form))) {
                return Optional.of(form);
            }
        }
        return Optional.empty();
    }

    /** Deletes the records of a group that has no entries on this host. */
    public void delete() throws IOException {
        Optional<CommandForm> recorded = recorded();
        if (recorded.isPresent()) {
            disk.delete(emptyFile(recorded.get()));
        }
        agreementFile().delete();
    }

    private GenerationFile agreementFile() {
        return GenerationFile.agreement(disk, directory, group);
    }

    private Path emptyFile(CommandForm form) {
        return directory.resolve(Long.toHexString(group) + switch (form) {
            case BARE -> HostFile.BARE_MARK.suffix();
            case SESSIONS -> HostFile.SESSIONS_MARK.suffix();
            case ADDED_SESSIONS -> HostFile.ADDED_SESSIONS_MARK.suffix();
        });
    }
}
