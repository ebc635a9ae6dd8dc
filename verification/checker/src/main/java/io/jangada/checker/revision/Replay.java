// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.revision;

import io.jangada.checker.Figures;
import io.jangada.checker.Verdict;
import io.jangada.checker.Verdict.Violated;
import io.jangada.checker.ViolationKind;
import io.jangada.checker.etcd.EventLog;
import io.jangada.checker.etcd.Execution;
import io.jangada.checker.etcd.KeySpace;
import io.jangada.checker.history.Event;
import io.jangada.checker.history.History;
import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.checker.history.Watch;
import io.jangada.checker.history.WatchResponse;
import io.jangada.checker.watch.WatchChecker;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replays the writes in order of their revisions and compares each response with the state. If no
 * response acknowledged a revision, it tries the possible causes one after the other. When a later
 * response contradicts a choice, it backtracks and tries the next cause. Belongs to one thread.
 */
final class Replay {
    /** Examining this many revisions of a watcher counts as one step. */
    private static final int REVISIONS_A_STEP = 64;

    private final Ledger ledger;
    private final Compactions compactions;
    private final Leases leases;
    private final KeySpace keys;
    private final Fillers fillers;
    private final EventLog log;
    private final long stepsMax;
    private final Deque<Choice> choices = new ArrayDeque<>();
    private long steps;
    private @Nullable Violated furthest;
    private long furthestRevision = -1;

    /** An unacknowledged revision, with its possible causes that have not been tried. */
    private record Choice(long revision, Deque<Filler> remaining) {}

    /**
     * Creates the replay of a whole history.
     *
     * @param stepsMax the maximum number of steps; beyond it the result is undecided
     * @param least the least evidence that the cause of an unacknowledged revision must agree
     *     with
     */
    Replay(Ledger ledger, Compactions compactions, long stepsMax, Fillers.Standard least) {
        History history = ledger.history();
        this.ledger = ledger;
        this.compactions = compactions;
        this.stepsMax = stepsMax;
        leases = new Leases(history);
        keys = new KeySpace(history.initial().kvs());
        fillers = new Fillers(ledger, new Evidence(ledger), leases, keys, least);
        log = new EventLog(ledger.base());
    }

    Verdict run() {
        boolean agrees = readsAgree(ledger.base());
        while (true) {
            while (!agrees) {
                Choice choice = choices.peek();
                if (choice == null) {
                    return Objects.requireNonNull(furthest);
                }
                agrees = takeNext(choice);
            }
            if (steps + fillers.tries() > stepsMax) {
                return new Verdict.Undecided("the check exceeded its limit of " + stepsMax
                        + " steps: too many revisions have no acknowledged write");
            }
            boolean isEnd = log.last() == ledger.last();
            agrees = isEnd ? watchesAgree() : step(log.last() + 1);
            if (agrees && isEnd) {
                return passed();
            }
        }
    }

    private Verdict passed() {
        long events = 0;
        for (Watch watch : ledger.history().watches()) {
            for (WatchResponse response : watch.responses()) {
                events += response instanceof WatchResponse.Events told ? told.events().size() : 0;
            }
        }
        return new Verdict.Passed(new Figures(ledger.history().operations().size(),
                ledger.writeCount(), ledger.readCount(), ledger.last() - ledger.base(),
                ledger.holeCount(), ledger.history().watches().size(), events));
    }

    /**
     * Records a contradiction and returns false. Different choices lead to different
     * contradictions; this keeps the one at the highest revision, which is the most informative. It
     * calls {@code how} only for a contradiction that it keeps, because the description takes
     * longer than the search.
     */
    private boolean contradicted(Supplier<Violated> how) {
        if (furthest == null || log.last() > furthestRevision) {
            furthest = how.get();
            furthestRevision = log.last();
        }
        return false;
    }

    /**
     * Replays the next revision. Returns whether the responses agree with it, for at least one of
     * its possible causes.
     */
    private boolean step(long revision) {
        steps++;
        int place = ledger.claim(revision);
        if (place == Ledger.OMITTED) {
            log.append(List.of());
            return readsAgree(revision);
        }
        if (place != Ledger.HOLE) {
            return writeAgrees(ledger.operation(place), revision) && readsAgree(revision);
        }
        Fillers.Found found = fillers.find(revision);
        if (found.fitting().isEmpty()) {
            return contradicted(() -> fillers.unexplained(revision, found));
        }
        Choice choice = new Choice(revision, new ArrayDeque<>(found.fitting()));
        choices.push(choice);
        return takeNext(choice);
    }

    /** Backtracks to {@code choice}, which must be the latest one, and tries its next cause. */
    private boolean takeNext(Choice choice) {
        while (log.last() >= choice.revision()) {
            undo(log.removeLast());
        }
        fillers.freeFrom(choice.revision());
        Filler filler = choice.remaining().poll();
        if (choice.remaining().isEmpty()) {
            choices.pop();
        }
        if (filler == null) {
            throw new IllegalStateException(
                    "bug in the checker: backtracking found no remaining write or lease expiry to try for revision "
                            + choice.revision());
        }
        steps++;
        fillers.use(filler, choice.revision());
        log.append(Execution.run(keys, filler.request(), choice.revision(),
                new Response.Unknown()).events());
        return readsAgree(choice.revision());
    }

    private void undo(List<Event> events) {
        for (int i = events.size() - 1; i >= 0; i--) {
            keys.undo(events.get(i));
        }
    }

    private boolean writeAgrees(Operation operation, long revision) {
        Execution.Result result = Execution.run(keys, operation.request(), revision,
                operation.response());
        log.append(result.events());
        if (!result.response().equals(operation.response())) {
            return contradicted(() -> new Diagnosis(ledger, log, operation, revision)
                    .of(result.response(), operation.response()));
        }
        for (Event event : result.events()) {
            long lease = event.kv().lease();
            String objection = lease == 0 ? null : objection(lease, revision);
            if (objection != null) {
                return contradicted(() -> Violated.of(ViolationKind.DEAD_LEASE_USED, "operation "
                        + operation.id() + " attached " + event.kv().key() + " to " + objection,
                        operation));
            }
        }
        return true;
    }

    private @Nullable String objection(long lease, long revision) {
        return revision > fillers.endOf(lease)
                ? "lease " + lease + ", which had expired or been revoked at revision "
                        + fillers.endOf(lease)
                : leases.objection(lease, revision, ledger.knownByNanos(revision));
    }

    private boolean readsAgree(long revision) {
        for (int place = ledger.firstRead(revision); place != Ledger.END; place = ledger
                .nextRead(place)) {
            steps++;
            Operation operation = ledger.operation(place);
            boolean agrees = operation.request() instanceof Request.LeaseRevoke revoke
                    ? revokeAgrees(operation, revoke, revision)
                    : readAgrees(operation, revision);
            if (!agrees) {
                return false;
            }
        }
        return true;
    }

    private boolean readAgrees(Operation operation, long revision) {
        Response told = operation.response();
        Response expected;
        if (operation.request() instanceof Request.Range range) {
            expected = Execution.read(keys, range, told.revision());
        } else {
            Execution.Result result = Execution.run(keys, operation.request(), told.revision(),
                    told);
            undo(result.events());
            expected = result.response();
        }
        return expected.equals(told) || contradicted(
                () -> new Diagnosis(ledger, log, operation, revision).of(expected, told));
    }

    /** Checks a revocation that made no revision: its lease must have had no keys. */
    private boolean revokeAgrees(Operation operation, Request.LeaseRevoke revoke, long revision) {
        return fillers.revisionOf(operation) == revision || !keys.isAttached(revoke.lease())
                || contradicted(() -> Violated.of(ViolationKind.WRONG_RESPONSE, "operation "
                        + operation.id() + " revoked lease " + revoke.lease() + " at revision "
                        + revision
                        + ", but these keys were still attached to the lease at that revision: "
                        + keys.attachedTo(revoke.lease()),
                        operation));
    }

    private boolean watchesAgree() {
        for (Watch watch : ledger.history().watches()) {
            steps += (ledger.last() - ledger.base()) / REVISIONS_A_STEP;
            Optional<Violated> found = WatchChecker.check(log, compactions::mayHave, watch);
            if (found.isPresent()) {
                return contradicted(found::get);
            }
        }
        return true;
    }
}
