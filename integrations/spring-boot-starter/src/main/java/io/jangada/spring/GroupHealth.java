// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.HostStatus;
import io.jangada.raftnode.RaftStatus;
import java.util.Map;

/**
 * The health of a member, in the words that Spring Boot 3 and 4 share. Immutable.
 *
 * @param code the code of Spring Boot's {@code Status}
 */
record GroupHealth(String code, Map<String, Object> details) {
    static GroupHealth of(RaftStatus status) {
        return new GroupHealth(code(status),
                Map.of("member", status.memberId(), "leader", status.leader(), "role",
                        status.role(), "term", status.term(), "committed", status.commit(),
                        "applied", status.applied()));
    }

    static GroupHealth of(HostStatus status) {
        return new GroupHealth(code(status),
                Map.of("groups", status.groups(), "leaders", status.leaders(), "leaderless",
                        status.leaderless(), "awake", status.awake(), "abstaining",
                        status.abstaining(), "failed", status.failed()));
    }

    /* One group without a leader looks the same on all its hosts, and must not take them all out of service. */
    private static String code(HostStatus status) {
        if (status.failed() > 0) {
            return "DOWN";
        }
        boolean isCutOff = status.groups() > 0 && status.leaderless() == status.groups();
        return isCutOff || status.abstaining() > 0 ? "OUT_OF_SERVICE" : "UP";
    }

    private static String code(RaftStatus status) {
        if (status.stopped()) {
            return "DOWN";
        }
        // A rolling restart stops the next member once this one is up.
        return status.leader() == 0 || !status.votes() ? "OUT_OF_SERVICE" : "UP";
    }
}
