// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Set;

/** The names of buckets and keys in etcd's database (etcd: server/storage/schema), and its encoding of numbers. */
final class Buckets {
    static final String ALARM = "alarm";
    static final String AUTH = "auth";
    static final String AUTH_ROLES = "authRoles";
    static final String AUTH_USERS = "authUsers";
    static final String CLUSTER = "cluster";
    static final String KEY = "key";
    static final String LEASE = "lease";
    static final String MEMBERS = "members";
    static final String MEMBERS_REMOVED = "members_removed";
    static final String META = "meta";

    /** The buckets with the members. A restored cluster has new members, so it does not need them. */
    static final Set<String> OF_THE_OLD_CLUSTER = Set.of(CLUSTER, MEMBERS, MEMBERS_REMOVED);

    static final String AUTH_ENABLED = "authEnabled";
    static final String AUTH_REVISION = "authRevision";

    static final String CONF_STATE = "confState";
    static final String CONSISTENT_INDEX = "consistent_index";
    static final String FINISHED_COMPACT_REVISION = "finishedCompactRev";
    static final String SCHEDULED_COMPACT_REVISION = "scheduledCompactRev";
    static final String STORAGE_VERSION = "storageVersion";
    static final String TERM = "term";

    private static final int REVISION_BYTES = 17;

    private Buckets() {}

    static ByteString number(long number) {
        return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(number).flip());
    }

    /** The key of a revision's first change. */
    static ByteString revision(long main) {
        return ByteString.copyFrom(ByteBuffer.allocate(REVISION_BYTES).putLong(main)
                .put((byte) '_').putLong(0).flip());
    }

    /** The key of a row that only raises the revision: a tombstone without a key, which etcd's index ignores. */
    static ByteString skipped(long main) {
        return revision(main).concat(ByteString.copyFromUtf8("t"));
    }
}
