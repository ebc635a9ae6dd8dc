// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import io.jangada.bbolt.BoltDamagedException;
import io.jangada.bbolt.BoltReader;
import io.jangada.bbolt.BoltVisitor;
import io.jangada.mvcc.HistoryImport;
import io.jangada.mvcc.ReadView;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Predicate;

/**
 * A snapshot file of etcd or Jangada: a database, followed by its SHA-256. A database that was copied from etcd's directory has no SHA-256.
 * Belongs to one thread, which it blocks.
 */
public final class SnapshotFile implements AutoCloseable {
    private static final int DIGEST_BYTES = 32;
    /** Every page size is a multiple of this length, so the remainder is the SHA-256. */
    private static final int UNIT_BYTES = 512;
    private static final int BUFFER_BYTES = 1 << 20;

    private final Path path;
    private final FileChannel file;
    private final long bytes;
    private final boolean hasDigest;

    private SnapshotFile(Path path, FileChannel file, long bytes, boolean hasDigest) {
        this.path = path;
        this.file = file;
        this.bytes = bytes;
        this.hasDigest = hasDigest;
    }

    /** Opens {@code path} without reading it. */
    public static SnapshotFile open(Path path) throws IOException {
        FileChannel file = opened(path);
        long size = file.size();
        boolean hasDigest = size % UNIT_BYTES == DIGEST_BYTES;
        return new SnapshotFile(path, file, hasDigest ? size - DIGEST_BYTES : size, hasDigest);
    }

    /** Writes {@code view} and its SHA-256 to {@code path}, an empty file, and makes it durable. */
    public static void write(ReadView view, Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            long bytes = BackupWriter.write(view, () -> false, file);
            ByteBuffer digest = ByteBuffer
                    .wrap(new SnapshotFile(path, file, bytes, false).digest());
            while (digest.hasRemaining()) {
                file.write(digest, bytes + digest.position());
            }
            file.force(true);
        }
    }

    private static FileChannel opened(Path path) throws IOException {
        try {
            if (Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
                throw new SnapshotRefusedException(path + " is a pipe or a device, but a snapshot"
                        + " must be a regular file: write the snapshot to a file first");
            }
            return FileChannel.open(path, StandardOpenOption.READ);
        } catch (NoSuchFileException missing) {
            throw new SnapshotRefusedException("there is no file " + path, missing);
        }
    }

    /** A new SHA-256 digest. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(
                    "this JDK does not provide the required algorithm SHA-256: check its security providers",
                    impossible);
        }
    }

    /**
     * Compares the file's content with its SHA-256.
     *
     * @throws SnapshotRefusedException if they differ, or there is no SHA-256
     */
    public void checkDigest() throws IOException {
        if (!hasDigest) {
            throw new SnapshotRefusedException(path
                    + " has no SHA-256 at its end: it is either a truncated"
                    + " snapshot or a copy of a database file. A copied database may be missing the latest writes,"
                    + " which are only in etcd's WAL, so keep etcd's data directory. To restore the copy anyway,"
                    + " run snapshot restore with --skip-hash-check");
        }
        ByteBuffer expected = ByteBuffer.allocate(DIGEST_BYTES);
        read(bytes, expected);
        byte[] present = digest();
        if (!MessageDigest.isEqual(present, expected.array())) {
            throw new SnapshotRefusedException("expected sha256 " + hex(expected.array())
                    + ", got " + hex(present) + ": " + path
                    + " was corrupted or modified after it was saved; use"
                    + " an intact copy");
        }
    }

    private static String hex(byte[] digest) {
        return HexFormat.of().formatHex(digest);
    }

    private byte[] digest() throws IOException {
        MessageDigest digest = sha256();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        for (long at = 0; at < bytes; at += buffer.limit()) {
            read(at, buffer.clear().limit((int) Math.min(BUFFER_BYTES, bytes - at)));
            digest.update(buffer.duplicate());
        }
        return digest.digest();
    }

    private void read(long from, ByteBuffer into) throws IOException {
        while (into.hasRemaining()) {
            if (file.read(into, from + into.position()) < 0) {
                throw new SnapshotRefusedException(
                        path + " was truncated while it was being read: check that no"
                                + " other process is writing to the file");
            }
        }
        into.flip();
    }

    /**
     * Reads the whole file.
     *
     * @throws SnapshotRefusedException if it is not an intact database
     */
    public SnapshotStatus status() throws IOException {
        StatusVisitor visitor = new StatusVisitor();
        visit(visitor);
        return visitor.status(bytes);
    }

    /**
     * The members of the snapshot's cluster.
     *
     * @throws SnapshotRefusedException if the file is not an intact database, or its members are not in etcd's format
     */
    public StoredCluster cluster() throws IOException {
        ClusterVisitor visitor = new ClusterVisitor();
        visit(ClusterVisitor.BUCKETS::contains, visitor);
        return visitor.cluster();
    }

    /**
     * Writes the content of the file, except the members, into a store, and finishes the import. If that fails, it closes the import.
     *
     * @throws SnapshotRefusedException if the file is not an intact database of etcd
     */
    public void restore(HistoryImport into, RevisionBump bump) throws IOException {
        try (into) {
            SnapshotImport visitor = new SnapshotImport(into);
            visit(visitor);
            visitor.finish(bump);
        }
    }

    private void visit(BoltVisitor visitor) throws IOException {
        visit(_ -> true, visitor);
    }

    private void visit(Predicate<String> buckets, BoltVisitor visitor) throws IOException {
        try {
            BoltReader.open(file, bytes).read(buckets, visitor);
        } catch (BoltDamagedException damaged) {
            throw new SnapshotRefusedException(
                    path + " is corrupt, or is not an etcd snapshot: " + damaged.getMessage(),
                    damaged);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
