// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.status.internal;

import java.util.List;

/**
 * The plan to declare a group new. Immutable.
 *
 * @param id a checksum of the group, its generation and the runs of all hosts, so the plan is void after a restart or a further loss
 * @param waiting the founders that would vote without a repair
 * @param hosts all known hosts; each has answered, and has no evidence of a leader
 */
public record Declaration(String id, int generation, List<Long> founders, List<Long> waiting,
        List<Long> hosts) {

    public Declaration {
        founders = List.copyOf(founders);
        waiting = List.copyOf(waiting);
        hosts = List.copyOf(hosts);
    }
}
