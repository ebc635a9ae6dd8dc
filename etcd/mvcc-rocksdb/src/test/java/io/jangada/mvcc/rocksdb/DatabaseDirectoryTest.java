// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.StoreVersionException;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.mvcc.backend.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** Tests how opening a database, or refusing to open it, affects its files. */
@Tag("slow")
final class DatabaseDirectoryTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @TempDir
    private Path folder;

    /** RocksDB alone would begin a new database, and delete the tables of this one. */
    @Test
    void aDatabaseWithoutItsCurrentFileIsRefusedAndStaysAsItIs() throws IOException {
        Path directory = written(Table.CURRENT);
        byte[] current = Files.readAllBytes(directory.resolve("CURRENT"));
        Files.delete(directory.resolve("CURRENT"));
        Map<String, Object> before = files(directory);
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> open(directory)).isInstanceOf(CorruptBackendException.class)
                    .hasMessageContaining("CURRENT: the file is missing");
        }
        assertThat(files(directory)).isEqualTo(before);
        Files.write(directory.resolve("CURRENT"), current);
        assertThat(hasKey(directory)).isTrue();
    }

    @Test
    void aDatabaseWithoutOneOfItsTablesIsRefusedAndStaysAsItIs() throws IOException {
        Path directory = written(Table.CURRENT);
        Files.delete(table(directory));
        Map<String, Object> before = files(directory);
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> open(directory)).isInstanceOf(CorruptBackendException.class);
        }
        assertThat(files(directory)).isEqualTo(before);
    }

    /** A link to itself makes each call for the file fail, with ELOOP. */
    @ParameterizedTest
    @ValueSource(strings = {".sst", "CURRENT", "MANIFEST"})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void anErrorOfTheDiskIsNoDamage(String name) throws IOException {
        Path directory = written(Table.CURRENT);
        Path file = Path.of(files(directory).keySet().stream().filter(one -> one.contains(name))
                .findFirst().orElseThrow());
        Path intact = Files.move(file, folder.resolve("intact"));
        Files.createSymbolicLink(file, file);

        assertThatThrownBy(() -> hasKey(directory)).isExactlyInstanceOf(BackendException.class);

        Files.move(intact, file, StandardCopyOption.REPLACE_EXISTING);
        assertThat(hasKey(directory)).isTrue();
    }

    /** The META rows hold the data that the owner reads first, such as revisions and members. */
    @Test
    void aDatabaseWhoseMetaRowsAreDamagedIsRefusedAndStaysAsItIs() throws IOException {
        Path directory = written(Table.META);
        Path table = table(directory);
        byte[] content = Files.readAllBytes(table);
        content[5] ^= 1;
        Files.write(table, content);
        Map<String, Object> before = files(directory);
        assertThatThrownBy(() -> open(directory)).isInstanceOf(CorruptBackendException.class);
        assertThat(files(directory)).isEqualTo(before);
    }

    @Test
    void aDatabaseOfALaterVersionIsRefusedAndStaysAsItIs() throws Exception {
        Path directory = written(Table.CURRENT);
        addTable(directory);
        Map<String, Object> before = files(directory);
        assertThatThrownBy(() -> open(directory)).isExactlyInstanceOf(BackendException.class)
                .hasMessageContaining("later version").hasMessageContaining("[invented]");
        assertThat(files(directory)).isEqualTo(before);
    }

    /** RocksDB can read every table and file, but the store inside has a later format. */
    @Test
    void aStoreOfALaterFormatIsRefusedAndStaysAsItIs() throws IOException {
        Path directory = folder.resolve("db");
        try (RocksBackend backend = open(directory)) {
            MvccStore store = MvccStore.open(backend);
            Batch later = new Batch();
            later.put(Table.META, ByteString.copyFromUtf8("sformat"),
                    ByteString.copyFrom(new byte[]{0, 0, 0, 0, 0, 0, 0, 9}));
            backend.write(later);
            backend.persist();
            store.close();
        }
        Map<String, Object> before = files(directory);
        assertThatThrownBy(() -> open(directory)).isInstanceOf(StoreVersionException.class)
                .hasMessageContaining("format 9");
        assertThat(files(directory)).isEqualTo(before);
    }

    /** RocksDB reports a table of an unknown format as damage, after which a member would rebuild its store. */
    @Test
    void aDatabaseOfALaterRocksDbIsRefusedByNameAndStaysAsItIs() throws IOException {
        Path directory = written(Table.CURRENT);
        byte[] table = Files.readAllBytes(table(directory));
        table[table.length - 12] = 99; // A table ends with its format version in 4 bytes, and a magic number in 8.
        Files.write(table(directory), table);
        Files.writeString(directory.resolve("OPTIONS-999999"),
                "[Version]\n  rocksdb_version=99.1.0\n");
        Map<String, Object> before = files(directory);

        assertThatThrownBy(() -> open(directory).close())
                .isExactlyInstanceOf(BackendException.class)
                .hasMessageContaining("RocksDB " + RocksVersion.loaded()
                        + " cannot read this database, which RocksDB 99.1.0 has written");

        assertThat(files(directory)).isEqualTo(before);
    }

    /** The power may fail while RocksDB creates the database. It holds no data at that point. */
    @Test
    void oneWhoseMakingWasCutShortIsMadeAnew() throws IOException {
        Path directory = Files.createDirectory(folder.resolve("db"));
        Files.writeString(directory.resolve("MANIFEST-000001"), "");
        Files.writeString(directory.resolve("LOG"), "");
        open(directory).close();
        assertThat(hasKey(directory)).isFalse();
    }

    private static Path table(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> file.toString().endsWith(".sst")).findAny().orElseThrow();
        }
    }

    private Path written(Table table) {
        Path directory = folder.resolve("db");
        try (RocksBackend backend = open(directory)) {
            Batch batch = new Batch();
            batch.put(table, KEY, KEY);
            backend.write(batch);
            backend.persist();
        }
        return directory;
    }

    private static boolean hasKey(Path directory) {
        try (RocksBackend backend = open(directory);
                BackendSnapshot snapshot = backend.snapshot()) {
            return snapshot.get(Table.CURRENT, KEY).isPresent();
        }
    }

    private static RocksBackend open(Path directory) {
        return RocksBackend.open(directory, RocksLimits.DEFAULT);
    }

    private static void addTable(Path directory) throws Exception {
        List<ColumnFamilyDescriptor> present = new ArrayList<>();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (Options options = new Options()) {
            for (byte[] name : RocksDB.listColumnFamilies(options, directory.toString())) {
                present.add(new ColumnFamilyDescriptor(name));
            }
        }
        try (RocksDB database = RocksDB.open(directory.toString(), present, handles)) {
            handles.add(database.createColumnFamily(new ColumnFamilyDescriptor(
                    "invented".getBytes(StandardCharsets.UTF_8))));
            handles.forEach(ColumnFamilyHandle::close);
        }
    }

    /** Returns the modification time and a hash of each file, by name. */
    private static Map<String, Object> files(Path directory) throws IOException {
        Map<String, Object> found = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.toList()) {
                found.put(file.toString(), List.of(Files.getLastModifiedTime(file),
                        Arrays.hashCode(Files.readAllBytes(file))));
            }
        }
        return found;
    }
}
