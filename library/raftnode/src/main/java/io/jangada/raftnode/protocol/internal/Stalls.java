// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;

/**
 * The parts of a host that have work and make no progress. Immutable.
 *
 * @param disk whether the log's disk hangs
 * @param apply whether state machines block all apply threads, so that no group applies
 * @param groups otherwise, the groups that do not apply
 */
public record Stalls(boolean disk, boolean apply, GroupSet groups) {

    /** If more groups stall, all count as stalled. An introduction has no space for a full {@link GroupSet}. */
    static final int GROUPS_MAX = 100;
    public static final Stalls NONE = new Stalls(false, false, GroupSet.NONE);

    public Stalls {
        groups = groups.named().size() > GROUPS_MAX ? GroupSet.ANY : groups;
    }

    public boolean any() {
        return !equals(NONE);
    }

    /** Whether the host makes no progress in applying the entries of {@code group}. */
    public boolean holdsUp(long group) {
        return apply || groups.mayContain(group);
    }

    void write(FieldWriter out) {
        groups.write(out.flag(disk).flag(apply));
    }

    static Stalls read(FieldReader in) {
        return new Stalls(in.flag(), in.flag(), GroupSet.read(in));
    }
}
