// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raft.storage.CompactedException;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.recovery.VotingGroup;
import io.jangada.raftnode.storage.GroupStorage;
import java.lang.reflect.Method;

/** Counts the bytes of the log that a process holds in memory, and checks them against their limit. */
final class HeldEntries {
    /**
     * The library's API does not expose these sizes, so the simulator reaches them by reflection.
     */
    private static final Method GROUP = group();
    /**
     * The pages that a member reads back may take a quarter of the limit, and each page may exceed
     * its share by one entry.
     */
    private static final int PAGES = 4;

    private HeldEntries() {}

    private static Method group() {
        try {
            Method group = RaftNode.class.getDeclaredMethod("votingGroup");
            group.setAccessible(true);
            return group;
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException(changed);
        }
    }

    private static GroupStorage storage(RaftNode<?> node) {
        try {
            return ((VotingGroup) GROUP.invoke(node)).parts().storage();
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException(changed);
        }
    }

    /** Call this between two tasks of the member. */
    static void check(SimulatedMember member, LogLimits limits) {
        GroupStorage storage = storage(member.node());
        long max = limits.memoryBytes();
        if (storage.bytes() > max) {
            check(member, "committed entries", committedBytes(storage), max);
        }
        check(member, "entries that it has read back", storage.pages().bytes(),
                max / PAGES + PAGES * SimulatedMember.RECORD_BYTES_MAX);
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

    private static void check(SimulatedMember member, String what, long bytes, long bytesMax) {
        if (bytes > bytesMax) {
            throw new Violation("memory stays within its limits", "member " + member.id()
                    + " holds " + bytes + " bytes of " + what + ", above " + bytesMax);
        }
    }
}
