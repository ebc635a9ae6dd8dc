// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import java.util.Set;

/**
 * The voters of a group. Immutable.
 *
 * @param index the index of the last applied entry when the group had these voters
 * @param voters in a joint configuration, the voters of both parts
 */
public record Electorate(long index, Set<Long> voters) {
    public Electorate {
        voters = Set.copyOf(voters);
    }
}
