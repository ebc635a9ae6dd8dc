// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.raft.model.EntryId;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.datadir.RenameLock;
import io.jangada.server.internal.etcdfiles.EtcdLog;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Gives an imported data directory back to etcd, as etcd left it. etcd then lacks everything that the cluster has done since the import.
 * This deletes no data: Jangada's member stays, in a data directory of its own.
 *
 * <p>After an interruption, the next call continues:
 * <ol>
 * <li>{@code member.etcd} is renamed to {@code member.returning}. From now on, Jangada refuses to start.
 * <li>If the log has its own directory, Jangada's files move to a subdirectory {@code member.jangada} there, and etcd's files move back.
 * <li>{@code member} moves into the directory {@code member.jangada}.
 * <li>{@code member.returning} is renamed to {@code member}.
 * </ol>
 *
 * <p>For a command's thread, which it blocks.
 */
public final class EtcdRollback {
    private static final String KEPT = "member.jangada";

    /** What to do if the member has writes that etcd's data lacks. */
    public enum Writes {
        REFUSE, DISCARD
    }

    private final ImportPlaces places;
    private final Writes writes;
    private final Disk disk = new FileDisk();

    private EtcdRollback(ImportPlaces places, Writes writes) {
        this.writes = writes;
        this.places = places;
    }

    /**
     * Puts etcd's files back in place of Jangada's.
     *
     * @param config of the member; only its directories are used
     * @return the data directory that now has Jangada's member; empty if the data directory was etcd's already. If the log has its own
     *     directory, Jangada's log is in a subdirectory of the same name there
     * @throws StartException if the member runs or has refused {@code writes}, or etcd's data is missing or damaged; nothing has changed
     *     then. Also if the disk fails; then call this method again
     */
    public static Optional<Path> run(ServerConfig config, Writes writes) throws StartException {
        try {
            return new EtcdRollback(ImportPlaces.of(config), writes).run();
        } catch (IOException failed) {
            throw StartErrors.because(failed, config);
        }
    }

    private Optional<Path> run() throws StartException, IOException {
        if (!disk.exists(places.returning()) && !disk.exists(places.member())) {
            throw noMember();
        }
        RenameLock lock = RenameLock.take(places.dataDir(), places.dataDir());
        try (lock) {
            return beginOrResume();
        }
    }

    private Optional<Path> beginOrResume() throws StartException, IOException {
        if (disk.exists(places.returning())) {
            places.requireEtcdLog(places.returning());
            disk.syncDirectory(places.dataDir());
            return Optional.of(finish());
        }
        if (DataDirectory.hasMember(places.dataDir())) {
            try (DataDirectory locked = DataDirectory.open(places.dataDir(), () -> {
                throw noMember();
            })) {
                begin(locked.identity());
            }
            return Optional.of(finish());
        }
        if (disk.exists(ImportPlaces.database(places.member()))) {
            disk.syncDirectory(places.dataDir()); // The last step of an earlier call may not be durable.
            return Optional.empty();
        }
        throw noMember();
    }

    private StartException noMember() {
        return new StartException("there is no member in " + places.dataDir()
                + "; check --data-dir. If an import from etcd was interrupted in that directory, start Jangada"
                + " once to finish the import");
    }

    private void begin(DataDirectory.Identity identity) throws StartException, IOException {
        Path etcd = places.latest(ImportPlaces.KEPT_ETCD);
        if (!disk.exists(etcd)) {
            throw new StartException(
                    "cannot roll back, because etcd's original data is not in " + etcd
                            + ": save a snapshot instead, and restore the same snapshot on every etcd member. For"
                            + " etcd 3.4 to 3.6, save the snapshot with --for-older-etcd: see"
                            + " docs/server/moving.md#by-a-snapshot");
        }
        places.requireEtcdLog(etcd);
        long etcdTerm = lastTermOfOwnLog(etcd, identity.memberId());
        places.requireOneVolume("rollback");
        Path kept = places.latest(KEPT);
        if (!DirectoryMove.contents(kept).isEmpty()) {
            kept = places.next(KEPT);
        }
        if (places.isLogApart() && !DirectoryMove.contents(keptLog(kept)).isEmpty()) {
            throw new StartException(
                    keptLog(kept) + " has the log of an earlier rollback: move it out of"
                            + " --wal-dir, and run the command again");
        }
        if (writes == Writes.REFUSE) {
            refuseLaterWrites(identity, etcdTerm);
        }
        disk.createDirectories(kept);
        DirectoryMove.rename(etcd, places.returning());
    }

    private void refuseLaterWrites(DataDirectory.Identity identity, long etcdTerm)
            throws StartException {
        Optional<String> sign = LaterWrites.find(places.walDir(), identity, etcdTerm);
        if (sign.isPresent()) {
            throw new StartException(sign.get() + ". etcd would not have them. To keep them, start"
                    + " Jangada on each member that you have not rolled back, stop the clients, and run"
                    + " \"jangada snapshot save FILE\" against the running cluster, with --for-older-etcd"
                    + " for etcd 3.4 to 3.6. Restore that snapshot on every etcd member: see"
                    + " docs/server/moving.md#by-a-snapshot. If the cluster cannot start, save the data of"
                    + " the member whose log ends last: see"
                    + " docs/server/disasters.md#after-the-loss-of-a-majority. To roll back without the"
                    + " writes, add --discard-writes");
        }
    }

    /** Throws unless etcd's log is readable, continues its database, and belongs to this member. */
    private long lastTermOfOwnLog(Path etcd, long memberId) throws StartException, IOException {
        try (SnapshotFile database = SnapshotFile.open(ImportPlaces.database(etcd))) {
            EntryId applied = database.cluster().applied();
            EtcdLog log = EtcdLog.read(places.keptLogOf(etcd), applied.index());
            long owner = log.memberId();
            if (owner != memberId) {
                throw new StartException("the write-ahead log in " + places.keptLogOf(etcd)
                        + " belongs to member " + Long.toHexString(owner) + ", not to "
                        + Long.toHexString(memberId) + ": check --data-dir and --wal-dir");
            }
            return log.entries().isEmpty() ? applied.term() : log.entries().getLast().term();
        }
    }

    /** Takes the steps 2 to 4. May be repeated. */
    private Path finish() throws IOException {
        Path kept = places.latest(KEPT);
        if (places.isLogApart()) {
            exchangeLogs(keptLog(kept));
        }
        DirectoryMove.move(places.member(), kept.resolve("member"));
        DirectoryMove.rename(places.returning(), places.member());
        return kept;
    }

    private Path keptLog(Path kept) {
        return places.walDir().resolve(DirectoryMove.name(kept));
    }

    private void exchangeLogs(Path kept) throws IOException {
        disk.createDirectories(kept);
        for (Path file : DirectoryMove.contents(places.walDir())) {
            if (!EtcdLog.isFile(DirectoryMove.name(file))
                    && !DirectoryMove.attributes(file).isDirectory()) {
                DirectoryMove.moveInto(file, kept);
            }
        }
        for (Path file : ImportPlaces.etcdLog(places.keptLog())) {
            DirectoryMove.moveInto(file, places.walDir());
        }
        if (DirectoryMove.contents(places.keptLog()).isEmpty()) {
            disk.delete(places.keptLog());
        }
        disk.syncDirectory(places.walDir());
    }
}
