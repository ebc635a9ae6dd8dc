// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.revision;

import io.jangada.checker.Verdict.Violated;
import io.jangada.checker.ViolationKind;
import io.jangada.checker.etcd.Execution;
import io.jangada.checker.etcd.KeySpace;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.Event;
import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the possible causes of revisions that no response acknowledged. It remembers which
 * operations and leases the replay has already assigned to a revision, because each can cause only
 * one. Belongs to one thread.
 */
final class Fillers {
    /** Examining this many operations and watchers counts as one try. */
    private static final int OPERATIONS_A_TRY = 8;

    private final Ledger ledger;
    private final Evidence evidence;
    private final Reserved reserved;
    private final Leases leases;
    private final KeySpace keys;
    private final Standard least;
    /** The assigned operations of unknown outcome, each with its revision. */
    private final IdentityHashMap<Operation, Long> used = new IdentityHashMap<>();
    /** The ended leases, each with the revision that ended it. */
    private final Map<Long, Long> ended = new HashMap<>();
    private long tries;

    /** The evidence that a cause must agree with. */
    enum Standard {
        /** The times of calls and returns, and everything that clients saw. */
        ALL_SEEN,
        /**
         * Only the times. It is used if no cause agrees with everything. The replay can then go on
         * until it finds a contradiction that has a more precise kind.
         */
        CLOCK
    }

    /**
     * The result of a search for causes.
     *
     * @param fitting the causes that agree with everything that clients saw. If there is none
     *     and the standard allows it, those that agree with the times only
     * @param early leases that would be a cause if they had not ended too early
     */
    record Found(List<Filler> fitting, List<Long> early) {
        Found {
            fitting = List.copyOf(fitting);
            early = List.copyOf(early);
        }
    }

    /**
     * Creates a search for the unacknowledged revisions of {@code ledger}.
     *
     * @param keys the key space of the replay; at each search it must be at the revision before
     * @param least the least evidence that a cause must agree with
     */
    Fillers(Ledger ledger, Evidence evidence, Leases leases, KeySpace keys, Standard least) {
        this.ledger = ledger;
        this.evidence = evidence;
        reserved = new Reserved(ledger, evidence);
        this.leases = leases;
        this.keys = keys;
        this.least = least;
    }

    /** The number of tries so far, for the limit of work. */
    long tries() {
        return tries;
    }

    /**
     * Returns the revision that ended {@code lease} for good; {@code Long.MAX_VALUE} if there is
     * none.
     */
    long endOf(long lease) {
        long end = ended.getOrDefault(lease, Long.MAX_VALUE);
        return leases.mayBeginAfter(lease, end) ? Long.MAX_VALUE : end;
    }

    /** Returns the revision assigned to {@code operation}, or 0. */
    long revisionOf(Operation operation) {
        return used.getOrDefault(operation, 0L);
    }

    /** Assigns {@code filler} to {@code revision}. */
    void use(Filler filler, long revision) {
        switch (filler) {
            case Filler.Done(Operation operation) -> {
                used.put(operation, revision);
                if (operation.request() instanceof Request.LeaseRevoke revoke) {
                    ended.put(revoke.lease(), revision);
                }
            }
            case Filler.Expired(long lease) -> ended.put(lease, revision);
        }
    }

    /** Removes the assignments to {@code revision} and later ones. */
    void freeFrom(long revision) {
        used.values().removeIf(each -> each >= revision);
        ended.values().removeIf(each -> each >= revision);
    }

    /**
     * Finds the possible causes of {@code revision}. The key space must be at the revision before.
     */
    Found find(long revision) {
        List<Filler> fitting = fitting(revision, Standard.ALL_SEEN);
        if (!fitting.isEmpty()) {
            return new Found(fitting, List.of());
        }
        List<Long> early = early(revision);
        return new Found(early.isEmpty() && least == Standard.CLOCK
                ? fitting(revision, Standard.CLOCK)
                : List.of(), early);
    }

    /** Returns the violation for a {@code revision} without a possible cause. */
    Violated unexplained(long revision, Found found) {
        if (found.early().isEmpty()) {
            return claimed(ViolationKind.UNEXPLAINED_REVISION,
                    "no recorded write or lease expiry can have created revision "
                            + revision,
                    revision);
        }
        return claimed(ViolationKind.EARLY_LEASE_EXPIRY, "revision " + revision
                + " looks like the expiry of lease " + found.early().getFirst()
                + ", whose TTL had not elapsed yet", revision);
    }

    /** Returns a violation with the operation or watcher that saw the revision first. */
    private Violated claimed(ViolationKind kind, String what, long revision) {
        Observations observations = ledger.observations();
        for (int i = 0; i < observations.count(); i++) {
            if (observations.revision(i) >= revision) {
                int source = observations.source(i);
                return source >= 0
                        ? Violated.of(kind, what, ledger.operation(source))
                        : Violated.of(kind, what, ledger.history().watches().get(~source));
            }
        }
        return Violated.of(kind, what);
    }

    /**
     * Returns the operations that may have made {@code revision}, the latest calls first, because
     * most operations take effect soon. Of operations with equal requests it returns only one,
     * because they have the same effect.
     */
    private List<Filler> candidates(long revision, Standard standard) {
        long knownByNanos = ledger.knownByNanos(revision);
        List<Filler> candidates = new ArrayList<>();
        Set<Request> asked = new HashSet<>();
        tries += (ledger.unknowns().size() + ledger.history().watches().size())
                / OPERATIONS_A_TRY;
        for (int i = ledger.unknowns().size() - 1; i >= 0; i--) {
            Operation each = ledger.unknowns().get(i);
            boolean isFree = each.callNanos() <= knownByNanos && !used.containsKey(each)
                    && (standard == Standard.CLOCK || (!reserved.isElsewhere(each, revision)
                            && evidence.mayFit(revision, each.request())));
            if (isFree && asked.add(each.request())) {
                candidates.add(new Filler.Done(each));
            }
        }
        for (Operation each : ledger.revokes()) {
            if (each.response().revision() == revision && each.callNanos() <= knownByNanos) {
                candidates.add(new Filler.Done(each));
            }
        }
        return candidates;
    }

    private Collection<Long> expirable(long revision) {
        List<Bytes> deleted = evidence.deletedKeys(revision);
        if (deleted.isEmpty()) {
            return keys.leases();
        }
        long lease = keys.get(deleted.getFirst()).lease();
        return lease == 0 ? List.of() : List.of(lease);
    }

    private List<Filler> fitting(long revision, Standard standard) {
        List<Filler> candidates = candidates(revision, standard);
        for (long lease : expirable(revision)) {
            if (leases.mayHaveExpired(lease, revision, ledger.knownByNanos(revision))) {
                candidates.add(new Filler.Expired(lease));
            }
        }
        candidates.removeIf(each -> !fits(each, revision, standard));
        return candidates;
    }

    /**
     * Returns the leases that agree with everything that clients saw, except that they would have
     * ended too early.
     */
    private List<Long> early(long revision) {
        List<Long> early = new ArrayList<>();
        for (long lease : expirable(revision)) {
            if (fits(new Filler.Expired(lease), revision, Standard.ALL_SEEN)) {
                early.add(lease);
            }
        }
        return early;
    }

    private boolean fits(Filler filler, long revision, Standard standard) {
        tries++;
        List<Event> events = tryOut(filler, revision);
        return !events.isEmpty() && mayAttach(events, revision)
                && (standard == Standard.CLOCK || evidence.fits(revision, events));
    }

    private boolean mayAttach(List<Event> events, long revision) {
        for (Event event : events) {
            long lease = event.kv().lease();
            if (lease != 0 && (revision > endOf(lease) || leases.objection(lease, revision,
                    ledger.knownByNanos(revision)) != null)) {
                return false;
            }
        }
        return true;
    }

    private List<Event> tryOut(Filler filler, long revision) {
        List<Event> events = Execution
                .run(keys, filler.request(), revision, new Response.Unknown()).events();
        for (int i = events.size() - 1; i >= 0; i--) {
            keys.undo(events.get(i));
        }
        return events;
    }
}
