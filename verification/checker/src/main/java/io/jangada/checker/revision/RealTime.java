// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.revision;

import io.jangada.checker.Verdict.Violated;
import io.jangada.checker.ViolationKind;
import io.jangada.checker.etcd.Effects;
import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the revisions against real-time order. For a store that numbers its writes,
 * linearizability needs only the following rule about time. Suppose that one operation returned
 * before another was called. Then the first must not show a higher revision, nor an equal one if
 * the second made it.
 */
final class RealTime {
    private final Ledger ledger;
    private final Observations observations;

    private RealTime(Ledger ledger) {
        this.ledger = ledger;
        this.observations = ledger.observations();
    }

    /** Returns the first contradiction, or null. */
    static @Nullable Violated check(Ledger ledger) {
        return new RealTime(ledger).check();
    }

    private @Nullable Violated check() {
        for (Operation operation : ledger.history().operations()) {
            if (operation.response() instanceof Response.Done done) {
                Violated found = check(operation, done);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private @Nullable Violated check(Operation operation, Response.Done done) {
        if (done.revision() == 0 && ledger.base() > 0
                && !(done instanceof Response.LeaseKeepAlive)) {
            return Violated.of(ViolationKind.WRONG_RESPONSE, "a response is missing its revision",
                    operation);
        }
        if (operation.request() instanceof Request.Range range
                && range.revision() > done.revision()) {
            return Violated.of(ViolationKind.READ_FROM_FUTURE, "a read at revision "
                    + range.revision() + " succeeded, although the store was only at revision "
                    + done.revision(),
                    operation);
        }
        if (!Effects.isLinearizable(operation)) {
            return null;
        }
        boolean isWrite = Effects.madeRevision(done);
        if (!isWrite && done.revision() < ledger.base()) {
            return Violated.of(ViolationKind.STALE_READ,
                    "an operation returned revision " + done.revision()
                            + ", but the history started with the store already at revision "
                            + ledger.base(),
                    operation);
        }
        int before = observations.highestBefore(operation.callNanos());
        if (before == Observations.NONE) {
            return null;
        }
        long shown = observations.revision(before);
        if (isWrite ? done.revision() > shown : done.revision() >= shown) {
            return null;
        }
        return isWrite
                ? earlyWrite(operation, done.revision(), before)
                : staleRead(operation, done.revision(), before);
    }

    private Violated staleRead(Operation operation, long revision, int before) {
        return withSource(ViolationKind.STALE_READ,
                "an operation returned revision " + revision
                        + ", although a client had seen revision " + observations.revision(before)
                        + " before the operation started",
                operation,
                before);
    }

    private Violated earlyWrite(Operation operation, long revision, int before) {
        int source = observations.source(before);
        boolean seenByWrite = source >= 0
                && Effects.madeRevision(ledger.operation(source).response());
        return withSource(
                seenByWrite ? ViolationKind.WRITE_BACK_IN_TIME : ViolationKind.READ_FROM_FUTURE,
                "a write created revision " + revision + ", although a client had seen revision "
                        + observations.revision(before) + " before the write started",
                operation, before);
    }

    private Violated withSource(ViolationKind kind, String what, Operation operation, int before) {
        int source = observations.source(before);
        return source >= 0
                ? Violated.of(kind, what, operation, ledger.operation(source))
                : new Violated(kind, what, List.of(operation),
                        List.of(ledger.history().watches().get(~source)));
    }
}
