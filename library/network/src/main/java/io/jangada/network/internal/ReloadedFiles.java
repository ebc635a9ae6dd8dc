// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The last valid content of some files. Their sizes, times and identities reveal a change. Thread-safe: at most one thread reads the files.
 *
 * @param <T> the parsed content; immutable
 */
public final class ReloadedFiles<T> {
    /** Reads and parses the files, or throws why they are invalid. */
    public interface Loader<T, E extends IOException> {
        T load() throws E;
    }

    /** The stamp of a pipe. Its time changes when it is written, but it gives its content only once. */
    private static final String PIPE = "pipe";

    private final List<Path> files;
    private final Loader<T, ?> loader;
    private List<String> stamps;
    private String refusal = "";
    /** Written by the thread that has just read the files, read by any thread. */
    private volatile T latest;

    /** Reads the files for the first time. Blocks. */
    public <E extends IOException> ReloadedFiles(List<Path> files, Loader<T, E> loader) throws E {
        this.files = List.copyOf(files);
        this.loader = loader;
        stamps = stamps(files);
        latest = loader.load();
    }

    /** The content at the last check. Does not block. */
    public T latest() {
        return latest;
    }

    /**
     * Reads the files again if they have changed. Blocks.
     *
     * @param onReload runs once the new content is in use
     * @param onRefusal gets the reason why the files are invalid, unless the last check had the same reason
     * @return why the former content stays in use; empty if the files are valid
     */
    public synchronized Optional<String> check(Runnable onReload, Consumer<String> onRefusal) {
        // The stamps come first. So if a file changes while it is read, the next check notices it.
        List<String> now = stamps(files);
        if (now.equals(stamps) && refusal.isEmpty()) {
            return Optional.empty();
        }
        try {
            if (now.contains(PIPE)) {
                throw new IOException(files.get(now.indexOf(PIPE))
                        + " is a pipe, which cannot be read again: restart to use the changed files");
            }
            latest = loader.load();
            stamps = now;
            refusal = "";
            onReload.run();
            return Optional.empty();
        } catch (IOException invalid) {
            String reason = String.valueOf(invalid.getMessage());
            if (!reason.equals(refusal)) {
                refusal = reason;
                onRefusal.accept(reason);
            }
            return Optional.of(reason);
        }
    }

    private static List<String> stamps(List<Path> files) {
        return files.stream().map(ReloadedFiles::stamp).toList();
    }

    private static String stamp(Path file) {
        try {
            var now = Files.readAttributes(file, BasicFileAttributes.class);
            return now.isOther()
                    ? PIPE
                    : now.size() + " " + now.lastModifiedTime().to(TimeUnit.NANOSECONDS) + " "
                            + now.fileKey();
        } catch (IOException _) {
            return "";
        }
    }
}
