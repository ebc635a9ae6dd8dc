// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

/**
 * A simulated failure of one {@link MemoryDisk} call.
 *
 * @param error the error that the caller gets
 * @param done the part of the operation that is performed nevertheless
 */
public record DiskFault(DiskError error, Done done) {
    /** The part of a failing call that is performed. */
    public enum Done {
        /** Nothing changes. */
        NOTHING,
        /**
         * A part of the bytes is written or becomes durable. An operation without parts is
         * performed completely.
         */
        A_PART,
        /** The whole operation is performed, and only its result is lost. */
        ALL
    }
}
