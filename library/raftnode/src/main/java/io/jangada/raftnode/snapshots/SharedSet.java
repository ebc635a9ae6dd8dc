// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/** The directory of a set of files, which its last user deletes. The creator is the first user. Thread-safe: an atomic count. */
final class SharedSet {
    private final FileSets sets;
    private final Path directory;
    private final AtomicInteger userCount = new AtomicInteger(1);

    SharedSet(FileSets sets, Path directory) {
        this.sets = sets;
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    /** Adds a user, unless the last one has left. */
    boolean maybeRetain() {
        return userCount.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    /** Ends one use. Does not block. */
    void release() {
        if (userCount.decrementAndGet() == 0) {
            sets.deleteLater(directory);
        }
    }

    /** Ends one use, on a thread that may block. */
    void releaseNow() {
        if (userCount.decrementAndGet() == 0) {
            sets.delete(directory);
        }
    }
}
