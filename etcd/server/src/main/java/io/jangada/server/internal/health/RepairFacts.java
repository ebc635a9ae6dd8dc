// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.raftnode.GroupProblem;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What keeps a repair from going on, on the member that has lost data or on its leader. Immutable.
 *
 * @param hasLoss whether this member waits for its own repair
 * @param problems those of the member's Raft group
 */
record RepairFacts(boolean hasLoss, List<GroupProblem> problems) {
    static final RepairFacts NONE = new RepairFacts(false, List.of());
    private static final Set<String> OBSTACLES = Set.of(GroupProblem.DISK_LOW,
            GroupProblem.SAVE_FAILED, GroupProblem.NO_PROGRESS);

    List<Finding> judge(String name) {
        return problems.stream().flatMap(problem -> judge(name, problem).stream()).toList();
    }

    private Optional<Finding> judge(String name, GroupProblem problem) {
        if (hasLoss && OBSTACLES.contains(problem.kind())) {
            return Optional.of(Finding.warning(Check.VOTE,
                    name + " is not repaired yet: " + problem.explanation(),
                    "Keep the other members running. The repair continues automatically once the cause is gone."));
        }
        return problem.kind().equals(GroupProblem.SAVE_FAILED)
                ? Optional.of(Finding.warning(Check.LAG,
                        name + " cannot write a snapshot: " + problem.explanation(),
                        "Check the disk and its free space, or move the leadership with etcdctl move-leader."))
                : Optional.empty();
    }
}
