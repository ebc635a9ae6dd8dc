// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import io.jangada.api.membership.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The IDs of a cluster's voters and learners, in no order, so that two sources can be compared. Immutable. */
record Roles(Set<Long> voters, Set<Long> learners) {
    Roles {
        voters = Set.copyOf(voters);
        learners = Set.copyOf(learners);
    }

    static Roles of(List<Member> members) {
        Set<Long> voters = new HashSet<>();
        Set<Long> learners = new HashSet<>();
        for (Member member : members) {
            (member.getRaftAttributes().getIsLearner() ? learners : voters).add(member.getID());
        }
        return new Roles(voters, learners);
    }

    boolean contains(long id) {
        return voters.contains(id) || learners.contains(id);
    }

    @Override
    public String toString() {
        return "voters " + hex(voters) + " and learners " + hex(learners);
    }

    private static List<String> hex(Set<Long> ids) {
        return ids.stream().sorted(Long::compareUnsigned).map(Long::toHexString).toList();
    }
}
