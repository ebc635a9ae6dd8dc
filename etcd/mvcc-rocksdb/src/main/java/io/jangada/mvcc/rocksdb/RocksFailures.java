// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.CorruptBackendException;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Classifies the failures of RocksDB. Thread-safe.
 *
 * @param directory of the open database
 * @param corrupt receives each failure that means damaged files
 */
record RocksFailures(Path directory, Consumer<CorruptBackendException> corrupt) {
    /**
     * RocksDB's text for a missing file, in the language of this process. Its Java API has no code
     * for that.
     */
    private static final String NOT_THERE = notThere();
    /**
     * RocksDB's texts for files from a later version, which it reports with the code for damage.
     */
    private static final Pattern NOT_KNOWN = Pattern
            .compile("unsupported|not supported|unknown tag");

    /** Creates the exception for the failed {@code action}. Reports it if it means damage. */
    BackendException failure(String action, RocksDBException failed) {
        // If the whole volume is away, a missing file proves nothing.
        if (isDamage(failed.getStatus())
                && Files.exists(directory.resolve(DatabaseDirectory.CURRENT))) {
            CorruptBackendException damaged = new CorruptBackendException(action, failed);
            corrupt.accept(damaged);
            return damaged;
        }
        return new BackendException(action, failed);
    }

    /**
     * Creates the exception for a failure to open the database {@code name}, from RocksDB or the
     * file system.
     */
    static BackendException opening(String name, Exception failed) {
        boolean isDamage = failed instanceof RocksDBException told
                ? isDamage(told.getStatus())
                : failed instanceof NoSuchFileException;
        return isDamage
                ? new CorruptBackendException("cannot open " + name, failed)
                : new BackendException("cannot open " + name, failed);
    }

    /** Whether the disk has failed or refused an operation. */
    static boolean isOfTheDisk(RocksDBException failed) {
        Status status = failed.getStatus();
        return status != null && status.getCode() == Status.Code.IOError;
    }

    /*
     * Finds the operating system's text for a missing file. The JDK adds it in brackets after the
     * file name, which is empty here.
     */
    private static String notThere() {
        try (FileInputStream file = new FileInputStream("")) {
            throw new IllegalStateException(
                    "internal error: opening a file with an empty name unexpectedly succeeded: "
                            + file + "; please report this bug");
        } catch (IOException expected) {
            String said = String.valueOf(expected.getMessage());
            int from = said.indexOf('(') + 1;
            int to = said.lastIndexOf(')');
            return from > 0 && to > from ? said.substring(from, to) : "No such file or directory";
        }
    }

    /**
     * Whether files are damaged or missing. A missing file is only noticed when it is opened,
     * perhaps for a read.
     */
    private static boolean isDamage(Status status) {
        if (status == null) {
            return false;
        }
        String said = String.valueOf(status.getState());
        return switch (status.getCode()) {
            case Corruption -> !NOT_KNOWN.matcher(said).find();
            case IOError -> said.contains(NOT_THERE);
            default -> false;
        };
    }
}
