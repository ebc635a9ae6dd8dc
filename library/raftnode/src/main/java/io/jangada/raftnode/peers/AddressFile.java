// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import static io.jangada.raftnode.wire.internal.FieldWriter.checksum;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A file that keeps the addresses of a group's members over a restart, because the log no longer
 * has the changes that brought them. It has {@link MemberAddresses} and a CRC-32C. The addresses
 * are only hints: if the file is lost or damaged, the member uses those of its configuration.
 * A group gets its file with the first
 * change of its members. The file of the {@link AddressBook} has the same format.
 *
 * <p>An attachment tells whether this member is an only voter. Earlier releases wrote it into the group's file.
 * Any thread may read, because one rename replaces the file. Only one thread at a time may write or delete;
 * {@link #flush} takes a lock for that. Callers may block.
 */
public final class AddressFile {
    private static final Logger LOGGER = System.getLogger(AddressFile.class.getName());
    private static final long BYTES_MAX = 1 << 20;
    private static final String SUFFIX = ".peers";
    /** The attachment beside the addresses of a group in which this member alone votes. */
    static final Bytes ONLY_VOTER = Bytes.utf8("only voter");

    private final Disk disk;
    private final Path directory;
    /** Each group has such a file, and a name takes a quarter of a path's heap. */
    private final String name;
    private final AtomicBoolean isUnsaved = new AtomicBoolean();

    /** The file of {@code group} in {@code directory}; it need not exist. */
    public AddressFile(Disk disk, Path directory, long group) {
        this(disk, directory, Long.toHexString(group) + SUFFIX);
    }

    private AddressFile(Disk disk, Path directory, String name) {
        this.disk = disk;
        this.directory = directory;
        this.name = name;
    }

    /** The file of the {@link AddressBook}. */
    public static AddressFile ofHost(Disk disk, Path directory) {
        return new AddressFile(disk, directory, "host" + SUFFIX);
    }

    /** The file of the {@link FormerGroups}. It has their content in place of addresses. */
    static AddressFile ofFormerGroups(Disk disk, Path directory) {
        return new AddressFile(disk, directory, "former-groups");
    }

    /** The directory of these files, for a host that keeps its snapshots in {@code snapshotDirectory}. */
    public static Path directoryBeside(Path snapshotDirectory) {
        return snapshotDirectory.resolveSibling("peers");
    }

    /** Whether {@code directory} has the file of a group, or of the {@link AddressBook}. */
    public static boolean anyIn(Disk disk, Path directory) throws IOException {
        return disk.list(directory).stream().anyMatch(name -> name.endsWith(SUFFIX));
    }

    /**
     * Whether this member was the only voter of a group whose file is in {@code directory}, when
     * that file was written last.
     *
     * @throws IOException if a file cannot be read
     */
    public static boolean anyOfOnlyVoter(Disk disk, Path directory) throws IOException {
        for (String name : disk.list(directory)) {
            var file = new AddressFile(disk, directory, name);
            if (name.endsWith(SUFFIX)
                    && MemberAddresses.attachment(file.load()).equals(ONLY_VOTER)) {
                return true;
            }
        }
        return false;
    }

    /** Reads the addresses that were written last; empty if the file is missing or unreadable. */
    public List<Member> read() {
        return MemberAddresses.decode(content());
    }

    /** Whether this member was the group's only voter when the file was written last. */
    boolean isOfOnlyVoter() {
        return MemberAddresses.attachment(content()).equals(ONLY_VOTER);
    }

    Bytes content() {
        try {
            return load();
        } catch (IOException e) {
            LOGGER.log(Level.WARNING,
                    "cannot read the peer cache file " + path() + "; continuing without it", e);
            return Bytes.EMPTY;
        }
    }

    private Bytes load() throws IOException {
        if (!disk.exists(path())) {
            return Bytes.EMPTY;
        }
        try (DiskFile file = disk.open(path())) {
            return read(file);
        }
    }

    private Bytes read(DiskFile file) throws IOException {
        long bytes = file.bytes();
        if (bytes < Integer.BYTES || bytes > BYTES_MAX) {
            return damaged();
        }
        ByteBuffer all = ByteBuffer.allocate((int) bytes);
        file.read(all, 0);
        all.flip();
        ByteBuffer content = all.slice(0, all.limit() - Integer.BYTES);
        return all.getInt(content.limit()) == checksum(content)
                ? Bytes.copyOf(content)
                : damaged();
    }

    private Bytes damaged() {
        LOGGER.log(Level.WARNING, "the peer cache file {0} is corrupt; continuing without it",
                path());
        return Bytes.EMPTY;
    }

    /** Records a change for {@link #flush}, and returns whether it is the first that waits. Never blocks. */
    boolean changed() {
        return !isUnsaved.getAndSet(true);
    }

    /** Tries once to write the changes. The supplier runs under the lock, so the newest content is written last. */
    synchronized void flush(Supplier<Bytes> content) {
        if (isUnsaved.getAndSet(false)) {
            write(content.get());
        }
    }

    /** Replaces the file durably. Returns false after a failure, which it logs. */
    public boolean write(Bytes content) {
        ByteBuffer all = ByteBuffer.allocate(content.size() + Integer.BYTES);
        content.copyTo(all);
        all.putInt(checksum(content.asByteBuffer())).flip();
        Path temporary = temporary();
        try {
            disk.createDirectories(directory);
            disk.delete(temporary);
            try (DiskFile file = disk.create(temporary)) {
                file.write(all, 0);
                file.force();
            }
            disk.rename(temporary, path());
            disk.syncDirectory(directory);
            return true;
        } catch (IOException e) {
            LOGGER.log(Level.WARNING,
                    "cannot write the peer cache file " + path() + "; it may be out of date after"
                            + " a restart. Check the disk",
                    e);
            return false;
        }
    }

    /** Deletes the file durably, and what an interrupted write has left. */
    void delete() throws IOException {
        disk.createDirectories(directory);
        disk.delete(temporary());
        disk.delete(path());
        disk.syncDirectory(directory);
    }

    private Path path() {
        return directory.resolve(name);
    }

    private Path temporary() {
        return directory.resolve(name + ".tmp");
    }
}
