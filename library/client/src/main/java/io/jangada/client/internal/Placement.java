// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.util.List;
import java.util.Set;

/**
 * A host's knowledge of where a group runs.
 *
 * @param leader the leader's ID; 0 if the host knows none
 * @param stamp a checksum of the group's members; 0 if the host does not serve the group
 * @param hosts the members, unless the request had the same stamp; with the stamp 0, all hosts that this one knows
 * @param retired the IDs of those hosts that are in none of this host's groups, and were not among the last members of the requested one
 */
public record Placement(long leader, long stamp, List<HostAddress> hosts, Set<Long> retired) {

    /** The greatest number of hosts that a client or a service remembers. */
    public static final int HOSTS_MAX = 1_024;
    /** Tells the client nothing. */
    public static final Placement NONE = new Placement(0, 0, List.of());

    public Placement {
        hosts = List.copyOf(hosts);
        retired = Set.copyOf(retired);
    }

    /** A placement without retired hosts. */
    public Placement(long leader, long stamp, List<HostAddress> hosts) {
        this(leader, stamp, hosts, Set.of());
    }

    /** The stamp of these members; never 0. */
    public static long stampOf(List<HostAddress> members) {
        FieldWriter out = new FieldWriter();
        members.forEach(member -> member.write(out));
        return Integer.toUnsignedLong(Frames.checksum(out.toBytes())) + 1;
    }

    static Placement read(FieldReader in) {
        return new Placement(in.int64(), in.int64(),
                in.list(HOSTS_MAX, () -> HostAddress.read(in)));
    }

    void write(FieldWriter out) {
        out.int64(leader).int64(stamp).list(hosts, host -> host.write(out));
    }
}
