// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.revision;

import io.jangada.checker.history.History;
import io.jangada.checker.history.InitialState;
import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The lifetimes of leases, as far as the operations show them. The checker does not judge a lease
 * that was granted more than once. In a store that was in use before the history, it does not judge
 * a lease before its grant either. Immutable once made.
 */
final class Leases {
    private static final long NANOS_A_SECOND = 1_000_000_000;

    private final Map<Long, Life> lives = new HashMap<>();
    /** Whether the store may have had leases before the history. */
    private final boolean wasInUse;

    /** The lifetime of one lease. */
    private static final class Life {
        private int grants;
        /** The lease exists after this revision; 0 if that is unknown. */
        private long grantRevision;
        private long grantCallNanos = Long.MAX_VALUE;
        /** The lease does not expire before this time. */
        private long deadlineNanos = Long.MIN_VALUE;
        /** The lease does not exist after this revision. */
        private long revokeRevision = Long.MAX_VALUE;
    }

    Leases(History history) {
        InitialState initial = history.initial();
        wasInUse = initial.revision() > InitialState.EMPTY.revision() || !initial.kvs().isEmpty();
        for (Operation operation : history.operations()) {
            if (!(operation.response() instanceof Response.Refused)) {
                note(operation);
            }
        }
    }

    private void note(Operation operation) {
        switch (operation.request()) {
            case Request.LeaseGrant grant -> {
                long number = operation.response() instanceof Response.LeaseGrant told
                        ? told.lease()
                        : grant.lease();
                Life life = life(number);
                life.grants++;
                life.grantCallNanos = operation.callNanos();
                if (operation.response() instanceof Response.LeaseGrant told) {
                    life.grantRevision = told.revision();
                    extend(life, operation, told.ttlSeconds());
                }
            }
            case Request.LeaseKeepAlive keepAlive -> {
                if (operation.response() instanceof Response.LeaseKeepAlive told
                        && told.ttlSeconds() > 0) {
                    extend(life(keepAlive.lease()), operation, told.ttlSeconds());
                }
            }
            case Request.LeaseRevoke revoke -> {
                if (operation.response() instanceof Response.LeaseRevoke told) {
                    life(revoke.lease()).revokeRevision = told.revision();
                }
            }
            case Request.Put _ -> {
            }
            case Request.Range _ -> {
            }
            case Request.DeleteRange _ -> {
            }
            case Request.Txn _ -> {
            }
            case Request.Compact _ -> {
            }
        }
    }

    private static void extend(Life life, Operation operation, long ttlSeconds) {
        life.deadlineNanos = Math.max(life.deadlineNanos,
                operation.callNanos() + ttlSeconds * NANOS_A_SECOND);
    }

    private Life life(long lease) {
        return lives.computeIfAbsent(lease, _ -> new Life());
    }

    /**
     * Returns the reason why no key can be attached to {@code lease} at {@code revision}, or null.
     * The revision existed by {@code knownByNanos}.
     */
    @Nullable
    String objection(long lease, long revision, long knownByNanos) {
        Life life = lives.get(lease);
        if (!wasInUse && (life == null || life.grants == 0)) {
            return "lease " + lease + ", which was never granted";
        }
        if (life == null || life.grants > 1) {
            return null;
        }
        if (!wasInUse
                && (revision <= life.grantRevision || life.grantCallNanos > knownByNanos)) {
            return "lease " + lease + ", which was granted later, at revision "
                    + life.grantRevision;
        }
        return revision > life.revokeRevision && !mayBeginAfter(lease, life.revokeRevision)
                ? "lease " + lease + ", which was revoked at revision " + life.revokeRevision
                : null;
    }

    /**
     * Whether {@code lease} may have been granted again after a lease with the same ID had ended at
     * {@code revision}.
     */
    boolean mayBeginAfter(long lease, long revision) {
        Life life = lives.get(lease);
        return life != null && (life.grants > 1 || (wasInUse && life.grants == 1
                && (life.grantRevision == 0 || revision <= life.grantRevision)));
    }

    /**
     * Whether {@code lease} may have expired at {@code revision}, which existed by {@code nanos}.
     */
    boolean mayHaveExpired(long lease, long revision, long nanos) {
        Life life = lives.get(lease);
        return life == null || life.deadlineNanos <= nanos || mayBeginAfter(lease, revision);
    }
}
