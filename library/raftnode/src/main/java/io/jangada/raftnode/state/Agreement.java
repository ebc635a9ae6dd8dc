// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.NewerVersionException;
import io.jangada.raftnode.files.GenerationFile;
import io.jangada.raftnode.protocol.internal.CommandForm;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Stamp;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a group has agreed, by the {@link Stamp}s of its committed commands (ADR 33). The version is the highest that a command has needed.
 * The first command decides the form, and later ones can only add sessions. A member whose program does not fit applies nothing further.
 *
 * <p>Thread-safe: the agreement is one atomic value, and a lock guards the file.
 */
public final class Agreement {
    private static final Logger LOGGER = System.getLogger(Agreement.class.getName());

    /**
     * This member's program.
     *
     * @param mayHaveSessions false if no sessions can wrap its state machine; its form then needs no record
     * @param hasAddedSessions whether its state has sessions that were added later; earlier releases did not stamp their commands
     */
    public record Program(CommandForm form, int version, boolean mayHaveSessions,
            BooleanSupplier hasAddedSessions) {
        /** The form of a command outside of sessions. */
        CommandForm plainForm() {
            return form == CommandForm.ADDED_SESSIONS ? CommandForm.BARE : form;
        }
    }

    private record Saved(int range, Stamp stamp) {}

    private final Program program;
    private final GenerationFile file;
    /** Null before the first command or snapshot. */
    private final AtomicReference<@Nullable Stamp> agreed = new AtomicReference<>();
    /** The content of the file. Guarded by the lock of this object. */
    private @Nullable Saved saved;
    /** The last applied stamp, which most commands repeat. Belongs to the thread that applies. */
    private long appliedId;

    public Agreement(Program program, GenerationFile file) {
        this.program = program;
        this.file = file;
    }

    /**
     * Reads the file of a log that begins after {@code mark}, and returns whether there is one. Call it before another thread gets this
     * object. Blocks. Throws as {@link #check} does.
     */
    public boolean load(EntryId mark) throws IOException {
        Optional<Stamp> stored = Stamp.decode(file.read(mark.term()).orElse(0));
        stored.ifPresent(stamp -> {
            accept(stamp);
            saved = new Saved(Generations.range(mark.term()), stamp);
        });
        return stored.isPresent();
    }

    /** Records that the state machine has recovered its state, for a log from after {@code mark} to {@code lastIndex}. Blocks. */
    public void recovered(EntryId mark, long lastIndex) {
        if (Generations.isPastStart(mark)) {
            settleForm();
        } else if (lastIndex > 0 && lastIndex == mark.index() && !Generations.isEmptyStart(mark)) {
            save(mark); // The group begins with a state, and no command tells its form.
        }
    }

    /** Drops what the old entries have agreed, because a repair gives them up. For the thread that applies. */
    public void clear() {
        agreed.set(null);
        appliedId = 0;
    }

    /** The version that each member must know. */
    public int version() {
        Stamp now = agreed.get();
        return now == null ? 1 : now.version();
    }

    /**
     * The proposer in the envelope of a command of {@code member}: its ID or a stamp. Each command above version 1 has a stamp, for the
     * members that ran an earlier release at the first one.
     */
    public long proposer(long member, int version, boolean isOfAddedSession) {
        Stamp now = agreed.get();
        CommandForm form = isOfAddedSession ? CommandForm.ADDED_SESSIONS : program.plainForm();
        boolean isNewForm = program.mayHaveSessions() && (now == null || !now.form().reads(form));
        return version > 1 || isNewForm ? new Stamp(form, Math.max(1, version)).id() : member;
    }

    /**
     * Checks a committed command before the state machine gets it. For the thread that applies.
     *
     * @throws IllegalArgumentException if the program would misread the group's commands
     * @throws NewerVersionException if the program is too old
     */
    public void check(Entry command) {
        long id = Envelope.proposer(command.data());
        if (Stamp.isStamp(id) && id != appliedId) {
            Stamp stamp = Stamp.decode(id).orElseThrow();
            // Only the first command counts. Otherwise one member with the wrong program could stop all others.
            if (agreed.get() == null || stamp.form() == CommandForm.ADDED_SESSIONS) {
                checkForm(stamp);
            }
            checkVersion(stamp, "entry " + command.id());
        }
        settleForm();
    }

    /** Records a checked command once it is applied. Before that, the operator may still skip it. For the thread that applies. */
    public void applied(Entry command) {
        long id = Envelope.proposer(command.data());
        if (Stamp.isStamp(id) && id != appliedId) {
            appliedId = id;
            raise(Stamp.decode(id).orElseThrow());
        }
    }

    /** Takes over the agreement that comes with a leader's {@code snapshot}, durably. Blocks. Throws as {@link #check} does. */
    public void offered(Snapshot snapshot) {
        Stamp.ofSnapshot(snapshot.data()).ifPresent(stamp -> {
            accept(stamp);
            save(snapshot.id());
        });
        settleForm();
    }

    private void accept(Stamp stamp) {
        checkForm(stamp);
        checkVersion(stamp, "the state");
        raise(stamp);
    }

    /** Records that the group has a state in the form of this program, so that no later command counts as the first. */
    private void settleForm() {
        if (agreed.get() == null) {
            agreed.compareAndSet(null, new Stamp(program.plainForm(), 1));
        }
    }

    private void checkForm(Stamp stamp) {
        if (!program.form().reads(stamp.form())) {
            throw stamp.form().refusal(file.group());
        }
    }

    private void checkVersion(Stamp stamp, String what) {
        if (stamp.version() > program.version()) {
            throw new NewerVersionException(what + " of group " + file.group(), stamp.version(),
                    program.version());
        }
    }

    private void raise(Stamp to) {
        settleForm();
        agreed.updateAndGet(now -> new Stamp(
                to.form() == CommandForm.ADDED_SESSIONS ? to.form() : requireNonNull(now).form(),
                Math.max(requireNonNull(now).version(), to.version())));
    }

    /** The stamp for a snapshot of this member; empty if it needs none. */
    public Optional<Stamp> ofSnapshot() {
        Stamp now = agreed.get();
        CommandForm logged = now == null ? program.plainForm() : now.form();
        Stamp stamp = new Stamp(
                program.hasAddedSessions().getAsBoolean() ? CommandForm.ADDED_SESSIONS : logged,
                version());
        return program.mayHaveSessions() || stamp.version() > 1
                ? Optional.of(stamp)
                : Optional.empty();
    }

    /**
     * Makes the agreement durable, before the snapshot {@code at} replaces entries. Blocks if it has changed. A failure does not hold up
     * the snapshot, which frees space on a full disk: without the file, a member only waits to hear from its peers.
     */
    public synchronized void save(EntryId at) {
        Saved next = ofSnapshot().map(stamp -> new Saved(Generations.range(at.term()), stamp))
                .orElse(null);
        if (next == null || next.equals(saved)) {
            return;
        }
        try {
            file.replace(at.term(), next.stamp().id());
            saved = next;
        } catch (IOException failed) { // The log reports a disk that fails or is full.
            LOGGER.log(Level.DEBUG,
                    "failed to store the application version that the group uses, will retry at the next"
                            + " snapshot group=" + file.group(),
                    failed);
        }
    }
}
