// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker;

/** The guarantee that a history breaks. */
public enum ViolationKind {
    /**
     * A read shows a state that is too old: older than one that was acknowledged before the read
     * began, or older than the read's own revision.
     */
    STALE_READ,
    /** A response shows a revision, or a version of a key, that did not exist yet. */
    READ_FROM_FUTURE,
    /** A read shows a version of a key that no write made at that revision. */
    WRONG_READ,
    /**
     * A write got a revision that is not higher than all revisions shown before the write began.
     */
    WRITE_BACK_IN_TIME,
    /** Two writes got the same revision. */
    DUPLICATE_REVISION,
    /** A revision exists that no write can have made. */
    UNEXPLAINED_REVISION,
    /**
     * The store acknowledged a write, but a read that must show it does not, and nobody else saw it
     * either.
     */
    LOST_WRITE,
    /** A read shows only a part of a transaction's changes. */
    PARTIAL_TXN,
    /** A transaction took the wrong branch. */
    WRONG_COMPARE,
    /** A response contains a wrong previous version of a key. */
    WRONG_PREV_KV,
    /** A response is wrong in another way. */
    WRONG_RESPONSE,
    /** The store refused a request for a reason that did not exist. */
    WRONG_REFUSAL,
    /** The store answered a read of a revision that was compacted before the read began. */
    COMPACTED_READ,
    /** A lease expired too early. */
    EARLY_LEASE_EXPIRY,
    /** A key was attached to a lease that did not exist at that time. */
    DEAD_LEASE_USED,
    /** A watcher received a later revision, but never an earlier one. */
    WATCH_GAP,
    /** A watcher received an event twice. */
    WATCH_DUPLICATE,
    /** A watcher received the events of one revision in two responses. */
    WATCH_SPLIT_REVISION,
    /** A watcher received an older revision after a newer one. */
    WATCH_ORDER,
    /** A watcher received an event that no write made. */
    WATCH_WRONG_EVENT,
    /** A watcher received an event with a wrong previous version. */
    WATCH_WRONG_PREV_KV,
    /** A watcher received an event that it had not asked for. */
    WATCH_FILTER,
    /**
     * A progress response says that the watcher has all events up to a revision, but one is
     * missing.
     */
    WATCH_PROGRESS,
    /** The store canceled a watcher because of a compaction that did not affect it. */
    WATCH_COMPACTED,
    /** Writes replace each other in a cycle. */
    CYCLE_G0,
    /** Operations form a cycle in which each replaces or reads what another one wrote. */
    CYCLE_G1C,
    /**
     * Operations form a cycle with exactly one read of a version that another operation replaced.
     */
    CYCLE_G_SINGLE,
    /** Operations form a cycle with several reads of versions that other operations replaced. */
    CYCLE_G2
}
