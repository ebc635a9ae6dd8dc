// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.wal.WalException;
import io.jangada.wal.WalFailedException;
import io.jangada.wal.WalFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A member stopped because its disk failed. After a restart with the same configuration, it continues with the data on the disk, and the
 * other members send the rest.
 */
public final class DiskFailedException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final int CAUSES_MAX = 10;

    private DiskFailedException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The exception for a member that {@code failure} stops; empty if the cause is not the disk. */
    static Optional<DiskFailedException> of(Throwable failure) {
        return causes(failure).stream()
                .filter(one -> one instanceof WalFailedException
                        || one instanceof UncheckedIOException
                        || (one instanceof BackendException
                                && !(one instanceof CorruptBackendException)))
                .findFirst().map(one -> new DiskFailedException(
                        "the disk has failed: " + one.getMessage(), failure));
    }

    /**
     * Whether a later start may succeed: a file could not be read or written, or is still in use. Damaged data, or data of another member,
     * stays unusable.
     */
    public static boolean mayPass(StartException refused) {
        List<Throwable> causes = causes(refused);
        boolean isFinal = causes.stream().anyMatch(one -> one instanceof CorruptBackendException
                || (one instanceof WalException && !(one instanceof WalFailedException
                        || one instanceof WalFullException)));
        return !isFinal && causes.stream().anyMatch(
                one -> one instanceof IOException || one instanceof BackendException);
    }

    private static List<Throwable> causes(Throwable failure) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable one = failure; one != null
                && causes.size() < CAUSES_MAX; one = one.getCause()) {
            causes.add(one);
        }
        return causes;
    }
}
