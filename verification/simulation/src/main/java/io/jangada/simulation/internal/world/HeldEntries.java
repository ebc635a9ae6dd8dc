// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raft.storage.CompactedException;
import io.jangada.raftnode.internal.TestHooks;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.MemberFiles;

/** Counts the bytes of the log that a process holds in memory, and checks them against their limit. */
final class HeldEntries {
    /**
     * The pages that a member reads back may take a quarter of the limit, and each page may exceed
     * its share by one entry.
     */
    private static final int PAGES = 4;

    private HeldEntries() {}

    /** Call this between two tasks of the member. */
    static void check(ServerProcess member, LogLimits limits) {
        GroupStorage storage = (GroupStorage) TestHooks.storage(member.node());
        long max = limits.memoryBytes();
        if (storage.bytes() > max) {
            check(member, "committed entries", committedBytes(storage), max);
        }
        check(member, "entries that it has read back", storage.pages().bytes(),
                max / PAGES + PAGES * MemberFiles.RECORD_BYTES_MAX);
    }

    private static long committedBytes(GroupStorage storage) {
        long from = storage.firstIndexInMemory();
        long commit = Math.min(storage.initialState().hardState().commit(), storage.lastIndex());
        try {
            return from > commit
                    ? 0
                    : storage.entries(from, commit + 1, Long.MAX_VALUE).stream()
                            .mapToLong(entry -> entry.data().size()).sum();
        } catch (CompactedException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static void check(ServerProcess member, String what, long bytes, long bytesMax) {
        if (bytes > bytesMax) {
            throw new BrokenPromise("memory stays within its limits", "member " + member.id()
                    + " holds " + bytes + " bytes of " + what + ", above " + bytesMax);
        }
    }
}
