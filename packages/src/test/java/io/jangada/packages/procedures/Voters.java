// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides which volumes a cluster can do without. The real voters include all intact members, and are among the listed members. So an
 * intact majority of the listed members is also a majority of the real voters.
 *
 * @param members the cluster's member list, by ordinal
 * @param intact the members that were seen to vote, and have kept their volumes since
 */
record Voters(List<String> members, List<String> intact) {
    Voters {
        members = List.copyOf(members);
        intact = List.copyOf(intact);
    }

    Voters without(int ordinal) {
        return new Voters(members,
                intact.stream().filter(name -> !name.equals("jangada-" + ordinal)).toList());
    }

    /** Whether a majority is intact, and stays so while a job removes all but {@code wantedCount} members. */
    boolean keepMajority(int wantedCount) {
        return IntStream.rangeClosed(Math.min(wantedCount, members.size()), members.size())
                .allMatch(count -> intactCount(members.subList(0, count)) > count / 2);
    }

    /** The number of intact members among {@code pods}. */
    long intactCount(List<String> pods) {
        return pods.stream().filter(members::contains).filter(intact::contains).count();
    }
}
