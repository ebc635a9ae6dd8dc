// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.jangada.api.membership.Member;
import io.jangada.bbolt.BoltVisitor;
import io.jangada.raft.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects the members and the applied index from the rows of etcd's database. */
final class ClusterVisitor implements BoltVisitor {
    /** The buckets with this data. */
    static final Set<String> BUCKETS = Set.of(Buckets.MEMBERS, Buckets.MEMBERS_REMOVED,
            Buckets.META);

    private final List<Member> members = new ArrayList<>();
    private final Set<Long> removed = new HashSet<>();
    private String current = "";
    private long index;
    private long term;

    @Override
    public void bucket(String name) {
        current = name;
    }

    @Override
    public void row(ByteBuffer key, ByteBuffer value) throws IOException {
        String name = StandardCharsets.UTF_8.decode(key).toString();
        switch (current) {
            case Buckets.MEMBERS -> members.add(Json.member(id(name), ByteString.copyFrom(value)));
            case Buckets.MEMBERS_REMOVED -> removed.add(id(name));
            default -> {
                if (name.equals(Buckets.CONSISTENT_INDEX)) {
                    index = number(name, value);
                } else if (name.equals(Buckets.TERM)) {
                    term = number(name, value);
                }
            }
        }
    }

    private static long id(String hex) throws SnapshotRefusedException {
        try {
            return Long.parseUnsignedLong(hex, 16);
        } catch (NumberFormatException malformed) {
            throw new SnapshotRefusedException(
                    "the etcd database is corrupt: member ID \"" + hex
                            + "\" is not a hexadecimal number",
                    malformed);
        }
    }

    private static long number(String name, ByteBuffer value) throws SnapshotRefusedException {
        if (value.remaining() != Long.BYTES) {
            throw new SnapshotRefusedException(
                    "the etcd database is corrupt: its field " + name + " has "
                            + value.remaining() + " bytes, expected " + Long.BYTES);
        }
        return value.getLong(value.position());
    }

    StoredCluster cluster() {
        members.sort((a, b) -> Long.compareUnsigned(a.getID(), b.getID()));
        return new StoredCluster(members, removed, new EntryId(term, index));
    }
}
