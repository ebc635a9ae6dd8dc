// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.jangada.api.etcd.Member;
import io.jangada.toolclient.reader.MemberList;
import io.jangada.toolclient.reader.Side;
import java.util.HashMap;
import java.util.Map;

/** Decides whether all voters of the source are down. The endpoints may name only some of them, or a load balancer. For one thread. */
final class SourceVoters {
    private final Side source;
    /** The member that last responded at each endpoint. */
    private final Map<String, Long> idByEndpoint = new HashMap<>();
    private boolean hasSeenAll;

    SourceVoters(Side source) {
        this.source = source;
    }

    /** Compares the endpoints with the member list. The source must be connected. */
    void update() {
        idByEndpoint.putAll(source.memberIds());
        hasSeenAll = MemberList.of(source).members().stream()
                .filter(member -> !member.getIsLearner()).map(Member::getID)
                .allMatch(idByEndpoint::containsValue);
    }

    /** Whether each voter has responded at an endpoint of its own. */
    boolean hasSeenAll() {
        return hasSeenAll;
    }

    /** Only a refused connection counts. A member that is just cut off from this command may still have clients. */
    boolean areAllDown() {
        return hasSeenAll && source.client().unreachable().stream()
                .filter(reason -> reason.contains("refused"))
                .count() == source.client().endpoints().size();
    }
}
