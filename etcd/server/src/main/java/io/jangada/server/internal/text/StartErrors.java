// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.text;

import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import java.nio.file.FileSystemException;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Puts the reason of a refused start into one line for the operator. Thread-safe. */
public final class StartErrors {
    private static final int CAUSES_MAX = 3;

    private StartErrors() {}

    /** The message about a member that was removed from the cluster. */
    public static String removedLine(long member) {
        return "member " + Long.toHexString(member) + " has been permanently removed from the"
                + " cluster: its data directory can be deleted if the cluster still works. Keep the directory if"
                + " no current member survives, or if a peer was started with --force-new-cluster: it may hold the"
                + " only copy of some writes";
    }

    /** The exception for {@code failure}: one line with its message and those of its causes. */
    public static StartException because(Throwable failure) {
        return new StartException(FileErrors.denial(failure).orElseGet(() -> line(failure)),
                failure);
    }

    /** The same for the member of {@code config}. If one of its files is denied, the remedy covers the whole directory. */
    public static StartException because(Throwable failure, ServerConfig config) {
        return new StartException(FileErrors.denial(failure, config.dataDir(), config.walDir())
                .orElseGet(() -> line(failure)), failure);
    }

    private static String line(Throwable failure) {
        StringJoiner line = new StringJoiner(": ");
        Throwable one = failure;
        for (int depth = 0; one != null && depth < CAUSES_MAX; depth++) {
            String message = message(one);
            boolean isSaid = message != null && line.toString().contains(message);
            if (!isSaid) {
                line.add(message == null ? one.getClass().getSimpleName() : oneLine(message));
            }
            one = one.getCause();
        }
        return line.toString();
    }

    /* The message of a file system's exception may be only the name of the file, and that of a linkage error the name of a class. */
    private static @Nullable String message(Throwable one) {
        if (one instanceof NoClassDefFoundError || one instanceof IncompatibleClassChangeError
                || one instanceof VerifyError) {
            // The further lines of a VerifyError list the method's bytecode.
            return "a library on the class path is missing or too old ("
                    + one.toString().lines().findFirst().orElse("") + ")";
        }
        return one instanceof FileSystemException file && file.getReason() == null
                ? file.getClass().getSimpleName() + ": " + file.getMessage()
                : one.getMessage();
    }

    private static String oneLine(String message) {
        return message.lines().map(String::strip).collect(Collectors.joining(" "));
    }
}
