// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.api.membership.Member;
import io.jangada.mvcc.HistoryImport;
import io.jangada.raftnode.AppliedState;
import java.util.List;
import java.util.Set;

/** Writes the members and the applied index of a new cluster into a store that is restored from a backup. Stateless. */
public final class RestoredCluster {
    private static final int ETCD_ENTRIES_VERSION = 3;

    private RestoredCluster() {}

    /**
     * Writes {@code members} and the applied index.
     *
     * @param at the applied state, which must be the same on all members
     * @param members the list of members, which must be the same on all of them
     */
    public static void write(HistoryImport into, AppliedState at, List<Member> members) {
        write(into, at, members, AppliedRecord.DEFAULT_VERSION);
    }

    /**
     * Writes the members and the applied index of a cluster that continues under its old ID, with
     * etcd's log. The state has a version that knows etcd's entries.
     *
     * @param removed IDs of members that were removed from it
     */
    public static void write(HistoryImport into, AppliedState at, List<Member> members,
            Set<Long> removed) {
        removed.forEach(id -> Members.putRemoved(into, id));
        write(into, at, members, ETCD_ENTRIES_VERSION);
    }

    private static void write(HistoryImport into, AppliedState at, List<Member> members,
            int version) {
        members.forEach(member -> Members.put(into, member));
        into.putMeta(AppliedRecord.NAME, AppliedRecord.encode(at, version));
        into.putMeta(GraceRecord.NAME, GraceRecord.NONE);
    }
}
