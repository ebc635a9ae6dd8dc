// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import io.jangada.api.membership.Member;
import io.jangada.raft.model.EntryId;
import java.util.List;
import java.util.Set;

/**
 * The members in etcd's database, and how far the database has applied the log.
 *
 * @param members by ascending unsigned ID; etcd before 3.5 may have stored them elsewhere
 * @param removed IDs of removed members, which can never return
 * @param applied the last entry whose effects the database has; its term is 0 if etcd before 3.5 wrote it
 */
public record StoredCluster(List<Member> members, Set<Long> removed, EntryId applied) {
    public StoredCluster {
        members = List.copyOf(members);
        removed = Set.copyOf(removed);
    }
}
