// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.mvcc.backend.Table;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Opens the database in a directory. If it refuses the database, the files stay unchanged. This
 * needs care, because RocksDB treats every directory without the file CURRENT as new, and deletes
 * its other files. Belongs to the thread that opens the database.
 */
final class DatabaseDirectory {
    static final String CURRENT = "CURRENT";
    private static final String DEFAULT = text(RocksDB.DEFAULT_COLUMN_FAMILY);
    private static final String META = Table.META.name().toLowerCase(Locale.ROOT);
    /**
     * The files that exist once a database has been open. While RocksDB creates a database, there
     * is a first MANIFEST, then CURRENT, which names it, and then the next MANIFEST (RocksDB:
     * DBImpl::NewDB).
     */
    private static final Pattern OF_A_DATABASE = Pattern
            .compile(".*\\.sst|MANIFEST-(?!0*1$)\\d+");

    private final Path directory;
    private final Consumer<Backend> look;

    /**
     * Prepares to open the database in {@code directory}.
     *
     * @param look checks a copy of the rows of {@link Table#META}, and throws if the owner of
     *     the database could not read them
     */
    DatabaseDirectory(Path directory, Consumer<Backend> look) {
        this.directory = directory;
        this.look = look;
    }

    /**
     * Opens the database, or creates it if there is none.
     *
     * @param handles receives the handles of {@code tables}
     * @throws NoSuchFileException if the file CURRENT is missing, but other files of a database
     *     exist
     * @throws IOException if the directory cannot be read or created
     */
    RocksDB open(DBOptions options, List<ColumnFamilyDescriptor> tables,
            List<ColumnFamilyHandle> handles) throws IOException, RocksDBException {
        NativePaths.check(directory.toString());
        boolean isNew = isNew();
        if (isNew) {
            make();
        } else {
            look.accept(readMetaOfAnyVersion(options, tables));
        }
        options.setCreateIfMissing(isNew);
        Reserve reserve = new Reserve(directory);
        RocksDB database;
        try {
            database = RocksDB.open(options, directory.toString(), tables, handles);
        } catch (RocksDBException failed) {
            // If the disk is full, RocksDB's error here depends on the file (RocksDB: DBImpl::Open,
            // WriteOptionsFile).
            if (!RocksFailures.isOfTheDisk(failed) || reserve.isLessThanThereIs()) {
                throw failed;
            }
            reserve.free();
            database = RocksDB.open(options, directory.toString(), tables, handles);
        }
        reserve.fill();
        return database;
    }

    /**
     * A copy of the rows of {@link Table#META}, which is empty if there is no database. Changes
     * nothing, and throws the same exceptions as {@link #open}.
     */
    Backend meta(DBOptions options, List<ColumnFamilyDescriptor> tables)
            throws IOException, RocksDBException {
        NativePaths.check(directory.toString());
        return isNew() ? new MemoryBackend() : readMetaOfAnyVersion(options, tables);
    }

    /* Whether there is no database yet. There may be files of an interrupted creation. */
    private boolean isNew() throws IOException {
        List<String> names = names();
        if (names.contains(CURRENT)) {
            return false;
        }
        if (names.stream().anyMatch(name -> OF_A_DATABASE.matcher(name).matches())) {
            throw new NoSuchFileException(directory.resolve(CURRENT).toString(), null,
                    "the file is missing, and RocksDB needs it to find the database's MANIFEST");
        }
        return true;
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    /** Creates the directory so that it still exists after a crash of the machine. */
    private void make() throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory) && parent != null) {
            Files.createDirectory(directory);
            if (parent.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                try (FileChannel names = FileChannel.open(parent, StandardOpenOption.READ)) {
                    names.force(true);
                }
            }
        }
    }

    /*
     * RocksDB reports an unknown format as damage, and often only at the first read of a file. So after a later version, this opens all
     * files at once, and takes no failure for damage.
     */
    private Backend readMetaOfAnyVersion(DBOptions options, List<ColumnFamilyDescriptor> tables)
            throws IOException, RocksDBException {
        Optional<RocksVersion> writer = RocksVersion.laterWriter(directory, names());
        if (writer.isEmpty()) {
            return readMeta(options, tables);
        }
        try (DBOptions eager = new DBOptions(options)) {
            return readMeta(eager.setMaxOpenFiles(-1), tables);
        } catch (RocksDBException failed) {
            throw new RocksDBException("RocksDB " + RocksVersion.loaded()
                    + " cannot read this database, which RocksDB " + writer.get()
                    + " has written. Nothing was changed. Use org.rocksdb:rocksdbjni "
                    + writer.get() + " or later (" + failed.getMessage()
                    + ")");
        }
    }

    /*
     * Fails in the same way as opening the database would, but changes
     * nothing. RocksDB itself writes and deletes some files before it has checked the others.
     */
    private Backend readMeta(DBOptions options, List<ColumnFamilyDescriptor> tables)
            throws RocksDBException {
        Set<String> present = new HashSet<>();
        try (Options any = new Options()) {
            RocksDB.listColumnFamilies(any, directory.toString())
                    .forEach(name -> present.add(text(name)));
        }
        // RocksDB may return no list for a damaged database. Opening it reports the damage.
        List<ColumnFamilyDescriptor> known = present.contains(DEFAULT)
                ? tables.stream().filter(table -> present.contains(text(table.getName()))).toList()
                : tables;
        known.forEach(table -> present.remove(text(table.getName())));
        if (!present.isEmpty()) {
            throw new RocksDBException("the database has the unknown tables " + present
                    + ", which a later version created. Run the Jangada release that wrote the database");
        }
        Batch meta = new Batch();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (RocksDB database = RocksDB.openReadOnly(options, directory.toString(), known,
                handles)) {
            for (int i = 0; i < handles.size(); i++) {
                if (text(known.get(i).getName()).equals(META)) {
                    readAll(database, handles.get(i), meta);
                }
                handles.get(i).close();
            }
        }
        Backend copy = new MemoryBackend();
        copy.write(meta);
        return copy;
    }

    private static void readAll(RocksDB database, ColumnFamilyHandle table, Batch into)
            throws RocksDBException {
        try (RocksIterator rows = database.newIterator(table)) {
            rows.seekToFirst();
            while (rows.isValid()) {
                into.put(Table.META, ByteString.copyFrom(rows.key()),
                        ByteString.copyFrom(rows.value()));
                rows.next();
            }
            rows.status();
        }
    }

    private static String text(byte[] name) {
        return new String(name, StandardCharsets.UTF_8);
    }
}
