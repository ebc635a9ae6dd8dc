// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import io.jangada.raft.DropReason;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.UnknownCause;
import io.jangada.server.internal.error.EtcdError;

/** Translates the failures of the Raft group into etcd's errors. Pure functions. */
final class GroupErrors {
    private GroupErrors() {}

    /** The error for a proposal or a read that the group has refused. */
    static EtcdError refused(DropReason reason) {
        return switch (reason) {
            case NO_LEADER, NO_ANSWER, LAGGING, TRANSFER_IN_PROGRESS, FORWARDING_DISABLED,
                    CLOCK_AHEAD ->
                EtcdError.TIMEOUT;
            case LEADER_CHANGED -> EtcdError.LEADER_CHANGED;
            case BAD_TRANSFER_TARGET -> EtcdError.BAD_LEADER_TRANSFEREE;
            case MALFORMED, OLDER_VERSION -> EtcdError.NOT_CAPABLE;
            case OVERLOADED, UNCOMMITTED_LIMIT -> EtcdError.TOO_MANY_REQUESTS;
            case DISK_FULL -> EtcdError.NO_SPACE;
            case NOT_A_MEMBER, ANOTHER_LOG, STOPPED -> EtcdError.STOPPED;
        };
    }

    /** The error for an unknown outcome of a request that began in {@code term} (etcd: parseProposeCtxErr). */
    static EtcdError unknown(UnknownCause cause, long term, RaftStatus now) {
        if (cause == UnknownCause.STOPPED) {
            return EtcdError.STOPPED;
        }
        return now.leader() == 0 || now.term() != term
                ? EtcdError.TIMEOUT_LEADER_FAIL
                : EtcdError.TIMEOUT;
    }
}
