// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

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
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The directories that hold a member's data, and the random <em>marker</em> that ties them together.
 *
 * <p>Each directory may be on its own volume, and a volume may be missing at one boot and back at the next. Terms and indexes cannot tell
 * whether a log and a state belong together, because two histories reach the same ones. So all directories get one marker at the first
 * start, and each later start compares them before it opens any:
 *
 * <pre>
 * the directories have             the host
 * no marker                        marks them: they are new, or come from an earlier release
 * the same marker                  opens
 * anything else, an only voter     refuses to open, and changes nothing
 * anything else, with peers        opens, and waits for a repair or for the right volume: see {@link MixedVolumes}
 * </pre>
 *
 * <p>Marking has two phases: the marker is prepared in all directories before it is committed in any. A prepared marker counts only beside
 * a committed one. So a crash leaves no marker or the same marker, and never looks like a loss.
 *
 * <p>Immutable. The methods block.
 *
 * @param stateDirectories hold a persistent state, such as the server's database
 */
public record Volumes(Disk disk, WalIdentity identity, Path walDirectory, Path snapshotDirectory,
        List<Path> stateDirectories) {

    /** What the operator can do about a {@link #mismatch}. */
    public static final String ADVICE = "Mount the right volumes, or put the right directories back. Only if you are"
            + " sure that these directories belong together, or that the missing one is lost for good, delete the"
            + " files *.marker in all of them";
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
            isShared &= markers.isEmpty() || one.has(markers.first());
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
        return !areUnmarked() || disk.exists(walDirectory.resolve(MemberRecord.FILE))
                || haveHostFiles();
    }

    /** Whether the volume of the snapshots shows that a group has run. */
    boolean haveHostFiles() throws IOException {
        return !disk.list(peersDirectory()).isEmpty()
                || disk.list(snapshotDirectory).stream().anyMatch(name -> name.endsWith(".snap"));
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
        if (lostLog().isPresent()) {
            disk.createDirectories(walDirectory);
            new LossMark(disk, walDirectory).set();
        }
    }

    boolean areUnmarked() throws IOException {
        return committed().isEmpty();
    }

    /** Gives directories without a marker the marker {@code random}, or finishes an earlier attempt. The log must exist. */
    void maybeMark(long random) throws IOException {
        if (mismatch().isPresent()) {
            return;
        }
        SortedSet<String> markers = committed();
        try {
            if (markers.isEmpty()) {
                replaceMarker(random);
            } else {
                commit(markers.first());
            }
        } catch (DiskFullException noRoom) { // A member must be able to start on a full disk.
            LOGGER.log(Level.WARNING,
                    "cannot mark the member's directories, because the disk is full; retrying at the next start: "
                            + noRoom.getMessage());
        }
    }

    /** Gives all directories the marker {@code random}, in place of any other. */
    public void replaceMarker(long random) throws IOException {
        replaceMarker(HexFormat.of().toHexDigits(random));
    }

    void replaceMarker(String marker) throws IOException {
        for (MarkerFiles one : all()) {
            one.prepare(marker);
        }
        commit(marker);
    }

    /** Whether not even a prepared marker is left. No crash does that to marked directories, so an operator has deleted the markers. */
    boolean haveNoMarkerFile() throws IOException {
        for (MarkerFiles one : all()) {
            if (!one.names().isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** The marker of the log's directory; empty unless it has exactly one. */
    Optional<String> logMarker() throws IOException {
        return sharedBy(all().subList(0, 1));
    }

    /** The marker of all other directories; empty unless each has exactly that one. */
    Optional<String> stateMarker() throws IOException {
        return sharedBy(all().stream().skip(1).toList());
    }

    private static Optional<String> sharedBy(List<MarkerFiles> directories) throws IOException {
        List<String> markers = directories.getFirst().committed();
        for (MarkerFiles one : directories) {
            if (markers.size() != 1 || !one.committed().equals(markers)) {
                return Optional.empty();
            }
        }
        return Optional.of(markers.getFirst());
    }

    /** What the member's record has room for, in place of {@code marker}. */
    static int hash(String marker) {
        return Long.hashCode(HexFormat.fromHexDigitsToLong(marker));
    }

    private void commit(String marker) throws IOException {
        for (MarkerFiles one : all()) {
            one.commit(marker);
        }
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
        return AddressFile.directoryBeside(snapshotDirectory);
    }
}
