// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.files;

import static io.jangada.wal.internal.IfDamaged.ignore;
import static io.jangada.wal.internal.IfDamaged.refuse;

import io.jangada.wal.disk.Disk;
import io.jangada.wal.internal.Framing;
import io.jangada.wal.internal.IfDamaged;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * All files and directories of a host: their paths below the host's directory, their content, and what their damage means. An empty file
 * cannot be damaged. A small file may have a {@linkplain SmallFile#temporary temporary} beside it.
 *
 * <p>This module takes its names from here. The module {@code wal} names the files of {@code Wal} and {@code SnapshotStore} itself, and
 * {@code HostFileTest} checks the list against a real directory.
 */
public enum HostFile {
    /** The log's directory. An option may put it on another volume. */
    WAL("wal"),
    /** Empty. The host locks it while it is open. */
    LOCK("wal/LOCK"),
    /** A part of the log of all groups. After damage, the host sets the whole log aside or refuses to open: see {@code WalOpener}. */
    SEGMENT("wal/*.wal"),
    /** Empty. Its name says which segments must exist. */
    SEGMENT_RANGE("wal/*.segments"),
    /** The space for a future segment. */
    SPARE_SEGMENT("wal/*.tmp"),
    /** A segment of a damaged log, which the host never reads again. */
    DAMAGED_SEGMENT("wal/*.wal.damaged"),
    /** The {@code MemberRecord}, in a {@code SlotFile}: this member's runs and losses, and each peer's last run, terms and commit indexes. */
    MEMBER("wal/member", Framing.NONE, ignore(
            "this member starts with an empty record, and asks its peers whether it has lost data")),
    /** The peers' terms and commit indexes, if the member record has no room for all. A pair takes 24 bytes, for each group and peer. */
    PEER_LOGS("wal/peer-logs", Framing.CHECKSUM_FIRST,
            ignore("this host waits until its peers report their log positions again")),
    /** The hosts that have responded to a {@code NewDirectory}, and the groups that still wait, in a {@code SlotFile}. */
    ANSWERS("wal/answers", Framing.NONE,
            ignore("this member votes only after each voter has responded again")),
    /** Each group's {@code Bindings}, and this member's last repair. */
    BINDINGS("wal/bindings", Framing.MIRRORED_SECTORS, refuse(
            "this host cannot tell which of its peers were replaced. First make sure that the old process or disk of a"
                    + " replaced peer cannot come back into the cluster. Then move the file away, so that the host can"
                    + " start without it")),
    /** Each group's history ID, for logs that no longer have the entry with that ID. */
    HISTORIES("wal/histories", Framing.MIRRORED_SECTORS, refuse(
            "this host cannot tell to which history its logs belong. Move the file away, so that the host can start"
                    + " without it. Its groups keep their data, and their peers restore the IDs by a repair")),
    /** The {@code ValidGenerations} of the groups that anybody has recovered from a disaster. */
    RECOVERIES("wal/recoveries", Framing.MIRRORED, refuse(
            "this host cannot tell which of its groups were replaced by a disaster recovery. To start without that"
                    + " information, move the file away. The peers will send the information again, so keep clients"
                    + " away until this host has connected to its peers")),
    /** Empty. The host has lost data at some time. */
    LOSS_MARK("wal/lost-data"),

    /** Empty, in each of the host's {@code Volumes}. Its name ties them together. */
    MARKER("*/*.marker"),
    /** A marker that not all volumes may have yet. */
    PREPARED_MARKER("*/*.marker.new"),

    /** The directory of snapshots. An option may put it on another volume. */
    SNAP("snap"),
    /** A snapshot that is one stream. After damage, it becomes a {@link #BROKEN_SNAPSHOT}, and the group needs another one. */
    SNAPSHOT("snap/*.snap"),
    /** A snapshot that is being written or received. */
    UNFINISHED_SNAPSHOT("snap/*.tmp"),
    /** A damaged snapshot. Its name still shows how far its group has run. */
    BROKEN_SNAPSHOT("snap/*.broken"),
    /** A group's {@code FileSets} during their transfer, each in a directory. The host ignores a damaged set. */
    TRANSFERS("snap/*.files"),
    /** A group's {@code Saves}, each in a directory. If the last save is damaged, the group refuses to start. */
    SAVES("snap/*.saves"),
    /** The {@code Manifest} of a complete transfer or save. Its damage is damage to the whole set. */
    MANIFEST("snap/*/*.manifest"),
    /** A manifest that does not count yet. */
    MANIFEST_DRAFT("snap/*.saves/*.draft"),
    /** The {@code RecentSaves}, without a checksum. After damage, the log alone decides which save counts. */
    RECENT_SAVES("snap/*.saves/recent"),
    /** The checksum of the state that the application has given this founder. */
    FIRST_STATE("snap/*.saves/first-state", Framing.CHECKSUM_LAST,
            ignore("this member cannot compare its initial state with those of its peers")),
    /** Empty. One of the {@code RestoreMarks}: a restore is unfinished. */
    RESTORE_MARK("snap/*.saves/*restoring"),
    /** The folders of {@code SetAside}, which only an operator reads or deletes. */
    SET_ASIDE("snap/set-aside"),

    /** The directory beside {@link #SNAP}. */
    PEERS("peers"),
    /** The addresses of a group's members. The file {@code host.peers} has all addresses, and says whether this member is an only voter. */
    ADDRESSES("peers/*.peers", Framing.CHECKSUM_LAST,
            ignore("this host uses the members and addresses of its configuration and its log")),
    /** The last members of the {@code FormerGroups}. */
    FORMER_GROUPS("peers/former-groups", Framing.CHECKSUM_LAST,
            ignore("this host cannot notify the removed members of groups that it has left")),
    /** A group's {@code Agreement}, for the entries that a snapshot has replaced. */
    AGREEMENT("peers/*.agreed", Framing.CHECKSUM_LAST, ignore(
            "this member learns the group's application version from the next command or snapshot")),
    /** Empty. Release 0.4.0 has run the group without sessions. */
    BARE_MARK("peers/*.bare"),
    /** Empty. Release 0.4.0 has run the group with sessions. */
    SESSIONS_MARK("peers/*.sessions"),
    /** Empty. Release 0.4.0 has added sessions to the group. */
    ADDED_SESSIONS_MARK("peers/*.added"),

    /** Another directory beside {@link #SNAP}, which only earlier releases created. */
    DAMAGED("damaged"),
    /** The readable entries of a log that such a release has dropped: see {@code Remains}. */
    DROPPED_ENTRIES("damaged/*.entries");

    private final String glob;
    private final String fileName;
    private final Framing framing;
    @SuppressWarnings("ImmutableEnumChecker") // A record of a flag and a text.
    private final IfDamaged ifDamaged;

    HostFile(String glob) {
        this(glob, Framing.NONE, IfDamaged.REFUSE);
    }

    HostFile(String glob, Framing framing, IfDamaged ifDamaged) {
        this.glob = glob;
        this.framing = framing;
        this.ifDamaged = ifDamaged;
        fileName = glob.substring(glob.lastIndexOf('/') + 1);
    }

    /** The name without its star. */
    public String suffix() {
        return fileName.replace("*", "");
    }

    public IfDamaged ifDamaged() {
        return ifDamaged;
    }

    /** The path in {@code directory}, for a name without a star. */
    public Path in(Path directory) {
        return directory.resolve(fileName);
    }

    /** The path in the directory of {@code sibling}, for a name without a star. */
    public Path beside(Path sibling) {
        return sibling.resolveSibling(fileName);
    }

    /** The small file in {@code directory}, for a name without a star. */
    public SmallFile file(Disk disk, Path directory) {
        return file(disk, directory, "");
    }

    /** The small file in {@code directory}. If its name has a star, {@code stem} takes that place. */
    public SmallFile file(Disk disk, Path directory, String stem) {
        return new SmallFile(disk, directory.resolve(fileName.replace("*", stem)), framing,
                ifDamaged);
    }

    /** Whether {@code directory} has a file of this kind. Blocks. */
    public boolean isIn(Disk disk, Path directory) throws IOException {
        return !stemsIn(disk, directory).isEmpty();
    }

    /** What the star stands for in each file of this kind in {@code directory}. Blocks. */
    public List<String> stemsIn(Disk disk, Path directory) throws IOException {
        String suffix = suffix();
        return disk.list(directory).stream().filter(name -> name.endsWith(suffix))
                .map(name -> name.substring(0, name.length() - suffix.length())).toList();
    }

    /** The path below the host's directory. A star stands for a part of one name. */
    @Override
    public String toString() {
        return glob;
    }
}
