// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A file that keeps the {@link MemberAddresses} of a group over a restart, because the log no longer has the changes that brought them. A
 * group gets its file with the first change of its members. The file of the {@link AddressBook} has the same format.
 *
 * <p>An attachment tells whether this member is an only voter. Earlier releases wrote it into the group's file.
 * Any thread may read. Only one thread at a time may write or delete; {@link #flush} takes a lock for that. Callers may block.
 */
public final class AddressFile {
    private static final Logger LOGGER = System.getLogger(AddressFile.class.getName());
    /** The attachment beside the addresses of a group in which this member alone votes. */
    static final Bytes ONLY_VOTER = Bytes.utf8("only voter");

    private final Disk disk;
    private final Path directory;
    private final HostFile kind;
    /** Each group has such a file, and this takes a quarter of a path's heap. */
    private final String stem;
    private final AtomicBoolean isUnsaved = new AtomicBoolean();

    /** The file of {@code group} in {@code directory}; it need not exist. */
    public AddressFile(Disk disk, Path directory, long group) {
        this(disk, directory, HostFile.ADDRESSES, Long.toHexString(group));
    }

    private AddressFile(Disk disk, Path directory, HostFile kind, String stem) {
        this.disk = disk;
        this.directory = directory;
        this.kind = kind;
        this.stem = stem;
    }

    /** The file of the {@link AddressBook}. */
    public static AddressFile ofHost(Disk disk, Path directory) {
        return new AddressFile(disk, directory, HostFile.ADDRESSES, "host");
    }

    /** The file of the {@link FormerGroups}. It has their content in place of addresses. */
    static AddressFile ofFormerGroups(Disk disk, Path directory) {
        return new AddressFile(disk, directory, HostFile.FORMER_GROUPS, "");
    }

    /**
     * Whether this member was the only voter of a group whose file is in {@code directory}, when
     * that file was written last.
     *
     * @throws IOException if a file cannot be read
     */
    public static boolean anyOfOnlyVoter(Disk disk, Path directory) throws IOException {
        for (String stem : HostFile.ADDRESSES.stemsIn(disk, directory)) {
            if (HostFile.ADDRESSES.file(disk, directory, stem).read()
                    .map(MemberAddresses::attachment).filter(ONLY_VOTER::equals).isPresent()) {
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
        return file().tryRead().orElse(Bytes.EMPTY);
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
        try {
            disk.createDirectories(directory);
            file().replace(content);
            return true;
        } catch (IOException e) {
            LOGGER.log(Level.WARNING,
                    "cannot write the peer cache file " + file().path()
                            + "; it may be out of date after"
                            + " a restart. Check the disk",
                    e);
            return false;
        }
    }

    /** Deletes the file durably, and what an interrupted write has left. */
    void delete() throws IOException {
        disk.createDirectories(directory);
        file().delete();
    }

    private SmallFile file() {
        return kind.file(disk, directory, stem);
    }
}
