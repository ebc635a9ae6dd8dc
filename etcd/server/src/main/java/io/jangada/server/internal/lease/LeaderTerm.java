// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.member.LocalMember;

/**
 * One term in which a member leads. Immutable.
 *
 * @param loop the server loop
 * @param inheritedIndex no entry of an earlier term comes after this index
 */
record LeaderTerm(LocalMember member, EventLoop loop, long number, long inheritedIndex) {

    /** Whether the member still leads in this term, as far as {@code status} shows. */
    boolean lastsIn(RaftStatus status) {
        return status.isLeader() && !status.stopped() && status.term() == number;
    }

    /**
     * An entry that takes effect only in this term.
     *
     * @param grantIndexMax the entry spares leases that were granted after this index; 0 to spare none
     */
    InternalRaftRequest.Builder newEntry(long grantIndexMax) {
        return InternalRaftRequest.newBuilder()
                .setHeader(Caller.MEMBER.header().toBuilder().setTerm(number))
                .setGrantIndexMax(grantIndexMax);
    }
}
