// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.status.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The test kit's access to a {@code DirectoryState}, past the host's own saves. Only for a cluster on one thread, between two tasks. */
public interface DirectoryProbe {
    /** Follows the calls of the state. */
    interface Listener {
        default void applied(RecordedEntry entry, @Nullable Object result) {}

        default void loading() {}

        /** Follows the probe's own saves. {@code failure} is the state's, or null after a success. */
        default void saveEnded(@Nullable Throwable failure) {}
    }

    interface Action {
        void run() throws IOException;
    }

    /** A save in a temporary directory, which keeps its links to the state's own files. */
    interface Sample {
        /** By name, a hash of the bytes that ignores their order: a hash table may list its entries in another order after a load. */
        Map<String, Integer> contents();

        /** By name, a value that is equal for the hard links of one file. */
        Map<String, Object> files();

        /** Throws if the state has added or overwritten a file. */
        void verify() throws IOException;

        void delete();
    }

    /**
     * Lets the state save, and runs {@code meanwhile} before it waits for the files.
     * The result is empty if the state itself reports a failure.
     *
     * @throws IOException if the host would refuse the save, or the save does not end {@code within} real time
     */
    Optional<Sample> save(Duration within, Action meanwhile) throws IOException;

    /** Lets the state load a sample of any instance, as a start would. Null stands for the empty state. */
    void load(@Nullable Sample sample) throws IOException;

    /** Waits until the state no longer writes a save, but at most {@code within} real time. */
    void awaitSave(Duration within);

    /** Applies {@code entry} again, and returns its result; null for a timer. */
    @Nullable
    Object apply(RecordedEntry entry) throws IOException;
}
