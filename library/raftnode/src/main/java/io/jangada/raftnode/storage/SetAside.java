// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.files.HostFile;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place for files that a host no longer uses, but that may be the last copy of some data: {@code set-aside} in the directory of
 * snapshots. Each occasion gets a {@link Folder} named {@code group-<group>.<number>.<reason>}. Only an operator deletes a folder:
 * neither {@code discard} and {@code destroy} do, nor any earlier release.
 *
 * <p>Immutable. The methods block. One thread at a time sets aside the files of a group.
 */
public record SetAside(Disk disk, Path directory) {
    private static final Pattern NAME = Pattern
            .compile("group-(\\d{1,20})\\.(\\d{1,9})\\.([a-z-]+)");

    /** Why files are set aside. */
    public enum Reason {
        /** The member's data before a leader repaired it. */
        REPAIR,
        /** A state machine's data, before a start repeated an interrupted restore. */
        REPLACED,
        /** Snapshots that the log does not continue. */
        UNMATCHED,
        /** Files of a group that had no log when it was created, restored or joined. */
        LEFTOVER;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The files of one occasion.
     *
     * @param number rises with each folder of {@code group}
     * @param reason a {@link Reason} of this release or a later one
     */
    public record Folder(Disk disk, Path path, long group, int number, String reason) {
        /**
         * Moves a file or a directory here under its name, atomically and durably. It must be on the file system of the snapshots, and
         * this folder must not have its name yet.
         */
        public void move(Path from) throws IOException {
            disk.createDirectories(path);
            disk.rename(from, path.resolve(requireNonNull(from.getFileName())));
            disk.syncDirectory(path);
            disk.syncDirectory(requireNonNull(from.getParent()));
        }

        /** The line for the host's log, once {@code what} has moved here. */
        public String announce(String what) {
            return "set aside " + what + " group=" + group + " directory=" + path
                    + " hint=\"the host never deletes these files. They are not needed if the group has all its data\"";
        }

        /** The size of all files. Each hard link counts. */
        public long bytes() throws IOException {
            return bytesIn(path);
        }

        private long bytesIn(Path parent) throws IOException {
            long bytes = 0;
            for (String name : disk.list(parent)) {
                try (DiskFile file = disk.open(parent.resolve(name))) {
                    bytes += file.bytes();
                }
            }
            for (String name : disk.listDirectories(parent)) {
                bytes += bytesIn(parent.resolve(name));
            }
            return bytes;
        }
    }

    /** The place of a host that keeps its snapshots in {@code snapshotDirectory}. */
    public static SetAside in(Disk disk, Path snapshotDirectory) {
        return new SetAside(disk, HostFile.SET_ASIDE.in(snapshotDirectory));
    }

    /** Names an unused folder. It exists once it has a file. */
    public Folder newFolder(long group, Reason reason) throws IOException {
        int number = 1 + list().stream().filter(folder -> folder.group() == group)
                .mapToInt(Folder::number).max().orElse(0);
        String name = "group-" + Long.toUnsignedString(group) + "." + number + "." + reason;
        return new Folder(disk, directory.resolve(name), group, number, reason.toString());
    }

    /** All folders, by group and number. Changes nothing, so the host may be running. */
    public List<Folder> list() throws IOException {
        List<Folder> folders = new ArrayList<>();
        for (String name : disk.listDirectories(directory)) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches()) {
                folders.add(new Folder(disk, directory.resolve(name),
                        Long.parseUnsignedLong(parts.group(1)), Integer.parseInt(parts.group(2)),
                        parts.group(3)));
            }
        }
        folders.sort(Comparator.comparingLong(Folder::group).thenComparingInt(Folder::number));
        return folders;
    }
}
