// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.oldest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The oldest RocksDB meets a store that the program has written. */
class LaterStoreTest {
    private static final Path RELEASE = Path.of("../../etcd/server/src/test/releases/0.6.0.zip");

    /* A member would rebuild its store after a CorruptBackendException. */
    @Test
    void storeIsRefusedByNameAndStaysUnchanged(@TempDir Path store) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(RELEASE)) {
            for (Path file : files(archive.getPath("m1/member/db"))) {
                Files.copy(file, store.resolve(file.getFileName().toString()));
            }
        }
        Map<Path, String> before = contents(store);

        assertThatThrownBy(() -> RocksBackend.open(store, RocksLimits.DEFAULT).close())
                .isExactlyInstanceOf(BackendException.class)
                .hasMessageContaining(
                        "RocksDB 8.8.1 cannot read this database, which RocksDB 11.8.1 has written");

        assertThat(contents(store)).isEqualTo(before);
    }

    private static Map<Path, String> contents(Path directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        for (Path file : files(directory)) {
            contents.put(file, Files.getLastModifiedTime(file) + " "
                    + Arrays.hashCode(Files.readAllBytes(file)));
        }
        return contents;
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
