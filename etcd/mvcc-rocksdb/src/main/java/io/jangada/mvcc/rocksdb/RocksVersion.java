// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.RocksDB;

/** A version of RocksDB. An application that embeds the server may bring another one than the program's. */
record RocksVersion(int major, int minor, int patch) {

    /** RocksDB writes such a file each time that it opens a database for writing (RocksDB: RocksDB Options File). */
    private static final Pattern OPTIONS = Pattern.compile("OPTIONS-\\d{1,18}");
    private static final Pattern WRITER = Pattern
            .compile("rocksdb_version=(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})");

    /** The native library must be loaded. */
    static RocksVersion loaded() {
        RocksDB.Version version = RocksDB.rocksdbVersion();
        return new RocksVersion(version.getMajor(), version.getMinor(), version.getPatch());
    }

    /** The version that has last written the database in {@code directory}, if that may have formats that the loaded one lacks. */
    static Optional<RocksVersion> laterWriter(Path directory, List<String> names)
            throws IOException {
        Optional<String> last = names.stream().filter(OPTIONS.asMatchPredicate())
                .max(Comparator.comparingInt(String::length)
                        .thenComparing(Comparator.naturalOrder()));
        if (last.isEmpty()) {
            return Optional.empty();
        }
        Matcher found = WRITER.matcher(
                Files.readString(directory.resolve(last.get()), StandardCharsets.ISO_8859_1));
        return found.results().findFirst()
                .map(writer -> new RocksVersion(Integer.parseInt(writer.group(1)),
                        Integer.parseInt(writer.group(2)),
                        Integer.parseInt(writer.group(3))))
                .filter(writer -> writer.isLaterThan(loaded()));
    }

    /* A patch release changes no format. */
    private boolean isLaterThan(RocksVersion other) {
        return major != other.major ? major > other.major : minor > other.minor;
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}
