// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import io.jangada.raft.StorageAppend;
import io.jangada.wal.SpaceListener;
import java.util.List;

/** A group, as the log writer sees it. The WAL loop calls its methods. */
public interface WalClient {
    long group();

    /** {@code append} is in the file, and not durable yet. */
    void buffered(StorageAppend append);

    /**
     * {@code appends} are done, in the order in which they were submitted; those that need it are
     * durable.
     */
    void written(List<StorageAppend> appends);

    /**
     * The disk has become full or nearly full, or has room again. While it is full, the group
     * should accept no proposals, so that the remaining room serves writes that cannot be refused.
     */
    void diskFull(boolean full);

    /** The log is above its limit, and its oldest segments have entries of this group up to {@code index}. */
    void holdsLog(long index);

    /** See {@link SpaceListener#unreadable}. */
    void unreadable();

    /** The log has failed and writes nothing more. */
    void failed(Exception failure);
}
