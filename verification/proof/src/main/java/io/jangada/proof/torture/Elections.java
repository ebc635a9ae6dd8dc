// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import io.jangada.api.etcd.StatusResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the terms in which a leader was seen. It cannot detect two leaders in one term: a member reads its term and its leader at
 * different moments. Thread-safe: a concurrent set.
 */
final class Elections {
    private final Set<Long> terms = ConcurrentHashMap.newKeySet();

    /** Asks every member once for its term and leader. */
    void look(List<Member> members) {
        for (Member member : members) {
            member.status().ifPresent(this::observe);
        }
    }

    /** Records a member's answer. */
    void observe(StatusResponse status) {
        if (status.getLeader() != 0) {
            terms.add(status.getRaftTerm());
        }
    }

    /** The number of terms with a leader. */
    int count() {
        return terms.size();
    }
}
