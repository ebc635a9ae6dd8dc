// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * An unchanging copy of a state machine's state at one index. One background thread uses it, may
 * block in it, and closes it at the end.
 */
public interface StateSnapshot extends StateWriter, AutoCloseable {

    /** The last applied entry of this state, and the membership there. */
    AppliedState at();

    /**
     * Makes the state up to {@link #at} durable in the state machine's own storage. Only called if
     * the state machine {@linkplain StateMachine#isPersistent has one}; for others, the host writes
     * a file. An exception stops the group on this member, because a failed fsync must not be retried.
     */
    void persist() throws IOException;

    /** Writes the state; {@link StateMachine#restore} reads it. */
    @Override
    void writeTo(OutputStream out) throws IOException;

    /**
     * Creates {@code directory} and puts the state into it as files, which {@link StateMachine#restoreFiles} gets on another member. Only
     * called if the state machine {@linkplain StateMachine#hasFileSnapshots has file snapshots}, after {@link #persist}.
     *
     * <p>The files may be hard links, and need not be durable. Their content must not change. The host sends them, and then deletes them.
     * There may be 65,536 files and no subdirectory. A name has up to 128 ASCII letters, digits, dots, hyphens and underscores. It does not
     * end with a dot, and is not a device of Windows such as {@code NUL}.
     *
     * @param directory does not exist, but its parent does; it is inside the host's directory of snapshots
     * @return the position of the state in the files: {@link #at}, or a later one, as in a checkpoint of the running database
     */
    default AppliedState writeFiles(Path directory) throws IOException {
        throw new UnsupportedOperationException(
                getClass().getName() + " must implement writeFiles to use file snapshots");
    }

    /** Releases the snapshot. */
    @Override
    void close();
}
