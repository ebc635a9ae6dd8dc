// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import java.util.Locale;

/** Learns whether the disk has room for the database. */
@FunctionalInterface
public interface RoomListener {
    /**
     * Called when writers begin or stop waiting for room. The call runs on a writer's thread, and
     * blocks that writer. The calls alternate, beginning with true.
     *
     * @param full whether writers are waiting
     */
    void full(boolean full);

    /**
     * Called when a write stall begins or ends: RocksDB holds a write back until its flushes and
     * merges have caught up. The stall also counts as ended if the disk turns out to be full, or
     * after two minutes. The call runs on the writer's thread.
     */
    default void stalled(boolean stalled) {}

    /**
     * Whether {@code reason}, the system's text for an error, means that there is no room. RocksDB
     * recognizes a full disk itself, but not an exceeded quota (RocksDB: io_posix.cc, IOError). By
     * default, this recognizes the English text.
     */
    default boolean isNoRoom(String reason) {
        return reason.toLowerCase(Locale.ROOT).endsWith("quota exceeded");
    }

    /**
     * Called if the database does not recover, although the disk has room: all writes fail from now
     * on. After closing, the writes since the last {@code Backend.persist} are lost, and the
     * database can be opened again. A failing writer calls this before it throws; several calls are
     * possible.
     */
    default void stuck() {}
}
