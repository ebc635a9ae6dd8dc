// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.text;

import io.jangada.mvcc.backend.BackendException;
import io.jangada.network.files.internal.Denial;
import java.io.FileNotFoundException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds a denied file among the causes of a failure, and explains it with its owner and the remedy. Thread-safe; reads the disk. */
public final class FileErrors {

    private static final int CAUSES_MAX = 10;
    /** java.io and RocksDB name the file only in their texts. The launcher's locale keeps these in English. */
    private static final Pattern OF_JAVA_IO = Pattern.compile("(.+) \\(Permission denied\\)");
    private static final Pattern OF_ROCKSDB = Pattern.compile(".*?: (.+): Permission denied");

    private FileErrors() {}

    /** The explanation if {@code failure} comes from a denied file, and otherwise its message. */
    public static String message(Throwable failure, Path... ownDirectories) {
        return denial(failure, ownDirectories).orElseGet(
                () -> Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    }

    /**
     * The denied file and the reason; empty if {@code failure} has another cause.
     *
     * @param ownDirectories the member's directories, whose whole content should belong to this process
     */
    public static Optional<String> denial(Throwable failure, Path... ownDirectories) {
        Throwable one = failure;
        for (int depth = 0; one != null && depth < CAUSES_MAX; depth++) {
            Optional<String> denied = deniedFile(one);
            if (denied.isPresent()) {
                return denied.map(file -> file + ": "
                        + Denial.reason(Path.of(file), List.of(ownDirectories)));
            }
            one = one.getCause();
        }
        return Optional.empty();
    }

    private static Optional<String> deniedFile(Throwable failure) {
        return switch (failure) {
            case AccessDeniedException denied -> Optional.ofNullable(denied.getFile());
            case FileNotFoundException unopened -> named(OF_JAVA_IO, unopened);
            case BackendException database -> Optional.ofNullable(database.getCause())
                    .flatMap(cause -> named(OF_ROCKSDB, cause));
            default -> Optional.empty();
        };
    }

    private static Optional<String> named(Pattern form, Throwable failure) {
        Matcher text = form.matcher(String.valueOf(failure.getMessage()));
        return text.matches() ? Optional.of(text.group(1)) : Optional.empty();
    }
}
