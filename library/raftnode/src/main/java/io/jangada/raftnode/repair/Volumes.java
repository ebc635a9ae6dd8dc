// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalCorruptException;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFullException;
import io.jangada.wal.internal.SegmentNames;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The directories that hold a member's data, and the random <em>marker</em> that ties them together (docs/spec/Volumes.tla).
 *
 * <p>Each directory may be on its own volume, and a volume may be missing at one boot and back at the next. Terms and indexes cannot tell
 * whether a log and a state belong together, because two histories reach the same ones. So all directories get one marker at the first
 * start, and each later start compares them before it opens any:
 *
 * <pre>
 * the directories have             the host
 * no marker, on a new host         gives them a random marker
 * no marker, on one that has run   gives them the marker 0
 * the same marker                  opens
 * anything else, an only voter     refuses to open, and changes nothing
 * anything else, with peers        opens, and waits for a repair or for the right volume: see {@link MixedVolumes}
 * </pre>
 *
 * <p>Marking has two phases: the marker is prepared in all directories before it is committed in any. A prepared marker counts only beside
 * a committed one. So a crash leaves no marker or the same marker, and never looks like a loss.
 *
 * <p>An earlier release has left no proof that its directories belong together, and any of them may be missing at the upgrade. So a
 * directory with its files has the marker 0, whenever it appears. Only names that a release writes into that very directory count. Beside
 * a committed marker, a directory with neither is missing. So the marker 0 still reveals a missing volume, and one with a random marker.
 * The host {@linkplain #stampEmpty stamps} an empty directory before it writes there, so a mount point never passes for such a directory.
 *
 * <p>Immutable. The methods block.
 *
 * @param stateDirectories each hold a RocksDB database, such as the server's
 */
public record Volumes(Disk disk, WalIdentity identity, Path walDirectory, Path snapshotDirectory,
        List<Path> stateDirectories) {

    /** What the operator can do about a {@link #mismatch}. */
    public static final String ADVICE = "Mount the right volumes, or put the right directories back. Only if you are"
            + " sure that these directories belong together, or that the missing one is lost for good, delete the"
            + " files *.marker in all of them";
    private static final String ZERO = "0000000000000000";
    /** A group's snapshot, or its directory of saves or of transfers. */
    private static final Pattern OF_SNAPSHOTS = Pattern
            .compile("[0-9a-f]{16}((-[0-9a-f]{16}){2}\\%s|\\%s|\\%s)".formatted(
                    HostFile.SNAPSHOT.suffix(), HostFile.SAVES.suffix(),
                    HostFile.TRANSFERS.suffix()));
    /** Each RocksDB database has this file. */
    private static final String OF_DATABASE = "CURRENT";
    private static final Logger LOGGER = System.getLogger(Volumes.class.getName());

    /** Copies the list. */
    public Volumes {
        stateDirectories = List.copyOf(stateDirectories);
    }

    /** Says why the directories do not belong together; empty if they do, or have no marker. Changes nothing. */
    public Optional<String> mismatch() throws IOException {
        SortedSet<String> markers = committed();
        boolean isShared = markers.size() <= 1;
        List<String> found = new ArrayList<>();
        for (MarkerFiles one : all()) {
            isShared &= markers.isEmpty() || has(one, markers.first());
            List<String> own = one.committed();
            found.add(one.directory() + " has "
                    + (own.isEmpty() ? "no marker" : "the marker " + String.join(" and ", own)));
        }
        return isShared
                ? Optional.empty()
                : Optional.of("the directories of member %x do not belong together: %s"
                        .formatted(identity.memberId(), String.join(", ", found)));
    }

    /** Says so if the member has had a log, and no segment is left. Changes nothing. */
    public Optional<String> lostLog() throws IOException {
        return !SegmentNames.hasSegment(disk, walDirectory) && haveHadLog()
                ? Optional.of("this member has run before, but " + walDirectory + " has no log")
                : Optional.empty();
    }

    /** Whether the member has had a log. The marker follows the log, and so do the files that a release without markers leaves. */
    public boolean haveHadLog() throws IOException {
        return !areUnmarked() || disk.exists(HostFile.MEMBER.in(walDirectory))
                || HostFile.ADDRESSES.isIn(disk, peersDirectory())
                || HostFile.SNAPSHOT.isIn(disk, snapshotDirectory);
    }

    /** Whether the address files or the log show a group without another voter. Either may be missing. Changes nothing. */
    public boolean showOnlyVoter(WalConfig config) throws IOException {
        // The log comes first, because it tells if it is another member's.
        return logShowsOnlyVoter(config) || AddressFile.anyOfOnlyVoter(disk, peersDirectory());
    }

    private boolean logShowsOnlyVoter(WalConfig config) throws IOException {
        try {
            for (StoredGroup log : Wal.readLazily(disk, walDirectory, config, identity)) {
                if (log.mark().confState().voters().contains(identity.memberId())
                        && OnlyVoter.otherVoters(identity.memberId(), log).isEmpty()) {
                    return true;
                }
            }
            return false;
        } catch (WalCorruptException _) { // Opening the log reports the damage.
            return false;
        }
    }

    /** Refuses an only voter, or records that the log is lost. Call this before the log opens: a new log would hide the loss. */
    public void check(WalConfig config) throws IOException {
        Optional<String> mismatch = mismatch();
        if (mismatch.isPresent() && showOnlyVoter(config)) {
            throw new IOException(
                    mismatch.get() + ". This member is the only voter of a group, so no other"
                            + " member could repair it. Nothing was changed. " + ADVICE);
        }
        stampEmpty();
        if (lostLog().isPresent()) {
            disk.createDirectories(walDirectory);
            lossMark().mark();
        }
    }

    /** The {@link HostFile#LOSS_MARK}. */
    public SmallFile lossMark() {
        return HostFile.LOSS_MARK.file(disk, walDirectory);
    }

    /** Call this before anything writes into the directories. */
    public void stampEmpty() throws IOException {
        for (MarkerFiles one : all()) {
            try {
                if (one.names().isEmpty() && !hasData(one.directory())) {
                    one.prepare(MarkerFiles.STAMP);
                }
            } catch (DiskFullException _) {
                // The directory has no room for data either.
            }
        }
    }

    private boolean hasData(Path directory) throws IOException {
        if (directory.equals(walDirectory)) {
            return SegmentNames.hasSegment(disk, walDirectory);
        }
        if (directory.equals(snapshotDirectory)) {
            return Stream.of(disk.list(directory), disk.listDirectories(directory))
                    .flatMap(List::stream).anyMatch(OF_SNAPSHOTS.asMatchPredicate());
        }
        return disk.list(directory).contains(OF_DATABASE);
    }

    /** Whether an earlier release has filled the directory, or an operator has deleted its marker. */
    private boolean isInherited(MarkerFiles one) throws IOException {
        return one.names().isEmpty() && hasData(one.directory());
    }

    private boolean has(MarkerFiles one, String marker) throws IOException {
        return one.has(marker) || (marker.equals(ZERO) && isInherited(one));
    }

    boolean areUnmarked() throws IOException {
        return committed().isEmpty();
    }

    /** Marks the directories that have no marker, unless they {@linkplain #mismatch differ}. The log must exist. */
    void maybeMark(long random) throws IOException {
        if (mismatch().isPresent()) {
            return;
        }
        SortedSet<String> markers = committed();
        try {
            replaceMarker(markers.isEmpty() ? firstMarker(random) : markers.first());
        } catch (DiskFullException noRoom) { // A member must be able to start on a full disk.
            LOGGER.log(Level.WARNING,
                    "cannot mark the member's directories, because the disk is full; retrying at the next start: "
                            + noRoom.getMessage());
        }
    }

    private String firstMarker(long random) throws IOException {
        for (MarkerFiles one : all()) {
            if (has(one, ZERO)) {
                return ZERO;
            }
        }
        // The log may be late, beside a snapshot directory that is rightly empty.
        return HostFile.ADDRESSES.isIn(disk, peersDirectory())
                ? ZERO
                : HexFormat.of().toHexDigits(random);
    }

    /** Gives all directories the marker {@code random}, in place of any other. */
    public void replaceMarker(long random) throws IOException {
        replaceMarker(HexFormat.of().toHexDigits(random));
    }

    void replaceMarker(String marker) throws IOException {
        for (MarkerFiles one : all()) {
            if (!one.committed().contains(marker)) {
                one.prepare(marker);
            }
        }
        for (MarkerFiles one : all()) {
            one.commit(marker);
        }
    }

    /** The marker of the log's directory; empty unless it has exactly one. */
    Optional<String> logMarker() throws IOException {
        return sharedBy(all().subList(0, 1));
    }

    /** The marker of all other directories; empty unless each has exactly that one. */
    Optional<String> stateMarker() throws IOException {
        return sharedBy(all().stream().skip(1).toList());
    }

    private Optional<String> sharedBy(List<MarkerFiles> directories) throws IOException {
        Set<List<String>> found = new HashSet<>();
        for (MarkerFiles one : directories) {
            found.add(isInherited(one) ? List.of(ZERO) : one.current());
        }
        return found.stream().filter(markers -> found.size() == 1 && markers.size() == 1)
                .map(List::getFirst).findAny();
    }

    /** What the member's record has room for, in place of {@code marker}. */
    static int hash(String marker) {
        return Long.hashCode(HexFormat.fromHexDigitsToLong(marker));
    }

    private SortedSet<String> committed() throws IOException {
        SortedSet<String> markers = new TreeSet<>();
        for (MarkerFiles one : all()) {
            markers.addAll(one.committed());
        }
        return markers;
    }

    private List<MarkerFiles> all() {
        return Stream.concat(Stream.of(walDirectory, snapshotDirectory), stateDirectories.stream())
                .map(directory -> new MarkerFiles(disk, directory)).toList();
    }

    private Path peersDirectory() {
        return HostFile.PEERS.beside(snapshotDirectory);
    }
}
