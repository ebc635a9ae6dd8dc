// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.history;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.Users;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.Span;
import io.jangada.backup.identity.Doubt;
import io.jangada.backup.restore.Catalog;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.restore.Moments;
import io.jangada.backup.restore.PastState;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** A cluster's keys at one revision as a digest, and its users soon after. A later compaction does not affect it. Thread-safe. */
final class Witness {
    private final ChainFiles files;
    private final Path tempDir;
    private final long revision;
    private final KeyDigest keys;
    private final Users users;
    private final UnaryOperator<Users> comparable;

    /** @param comparable leaves the part of the users on which all members agree */
    Witness(ChainFiles files, Path tempDir, long revision, KeyDigest keys, Users users,
            UnaryOperator<Users> comparable) {
        this.files = files;
        this.tempDir = tempDir;
        this.revision = revision;
        this.keys = keys;
        this.users = comparable.apply(users);
        this.comparable = comparable;
    }

    /** Empty if {@code chain} has this content. Reads only DEST, and leaves the identity to the caller. */
    Optional<Doubt> doubt(long chain) {
        try (PastState state = Catalog.of(files, new Moments(Clock.systemUTC()), chain)
                .fetch(new Moment.AtRevision(revision), tempDir)) {
            KeyDigest stored = new KeyDigest();
            state.forEachKey(stored::add);
            if (!stored.matches(keys)) {
                return Optional.of(Doubt.OTHER_KEYS);
            }
            return continues(comparable.apply(state.users()))
                    ? Optional.empty()
                    : Optional.of(Doubt.OTHER_USERS);
        } catch (IOException | UncheckedIOException | CommandFailure failed) {
            return notCompared(chain, FileErrors.message(failed));
        }
    }

    /** The chain's highest revision, which a snapshot can have before any segment; empty if no snapshot restores the end. */
    static Optional<Long> endRevision(Chain chain) throws IOException {
        return chain.spans().stream().map(Span::end)
                .filter(end -> end.getNumber() == chain.lastNumber())
                .map(BackupHeader::getRevision).max(Comparator.naturalOrder());
    }

    /* The cluster keeps no history of users. Newer users replace the chain's in the next round. */
    private boolean continues(Users stored) {
        if (users.getRevision() != stored.getRevision()) {
            return users.getRevision() > stored.getRevision();
        }
        // "auth enable" keeps the revision, but "auth disable" raises it.
        return (users.getEnabled() || !stored.getEnabled())
                && Set.copyOf(users.getUsersList()).equals(Set.copyOf(stored.getUsersList()))
                && Set.copyOf(users.getRolesList()).equals(Set.copyOf(stored.getRolesList()));
    }

    /* A chain that can never be read must not stop the backup, so this is a doubt and no failure. */
    private Optional<Doubt> notCompared(long chain, String cause) {
        if (Thread.currentThread().isInterrupted()) {
            throw Calls.interrupted();
        }
        files.progress().say(
                "warning: cannot compare backup chain " + chain + " with the cluster: "
                        + cause);
        return Optional.of(Doubt.NOT_COMPARED);
    }
}
