// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

import java.util.List;

/** A request of a client to the store. Immutable. */
public sealed interface Request {
    /** A request that a transaction can contain. */
    sealed interface Op extends Request {}

    /**
     * Writes a key.
     *
     * @param key the key
     * @param value its new value
     * @param lease the lease to attach the key to; 0 for none
     * @param prevKv whether the response must contain the previous version
     */
    record Put(Bytes key, Bytes value, long lease, boolean prevKv) implements Op {
        /** Creates a write without a lease that does not ask for the previous version. */
        public Put(Bytes key, Bytes value) {
            this(key, value, 0, false);
        }
    }

    /**
     * Reads keys in ascending order.
     *
     * @param range the keys
     * @param revision the revision to read at; 0 for the latest
     * @param limit the maximum number of keys in the response; 0 for no limit
     * @param content what the response contains
     * @param consistency how new the data must be
     */
    record Range(KeyRange range, long revision, long limit, Content content,
            Consistency consistency) implements Op {
        /** Creates a linearizable read of one key. */
        public Range(Bytes key) {
            this(KeyRange.of(key));
        }

        /** Creates a linearizable read of a range. */
        public Range(KeyRange range) {
            this(range, 0, 0, Content.KEYS_AND_VALUES, Consistency.LINEARIZABLE);
        }
    }

    /** What the response to a range request contains. */
    enum Content {
        /** The versions and the number of keys. */
        KEYS_AND_VALUES,
        /** Only the number of keys. */
        COUNT
    }

    /** How new the data of a read must be. */
    enum Consistency {
        /** At least as new as everything that was shown before the read began. */
        LINEARIZABLE,
        /** Any state that the store once had. */
        SERIALIZABLE
    }

    /**
     * Removes keys.
     *
     * @param range the keys
     * @param prevKv whether the response must contain the previous versions
     */
    record DeleteRange(KeyRange range, boolean prevKv) implements Op {
        /** Creates a deletion of one key that does not ask for the previous version. */
        public DeleteRange(Bytes key) {
            this(KeyRange.of(key), false);
        }
    }

    /**
     * Carries out one of two lists of operations, at one revision. The store evaluates all
     * conditions, also those of nested transactions, before it changes anything.
     *
     * @param compares the conditions
     * @param success the operations for the case that all conditions hold
     * @param failure the operations for the other case
     */
    record Txn(List<Compare> compares, List<Op> success, List<Op> failure) implements Op {
        /** Copies the lists. */
        public Txn {
            compares = List.copyOf(compares);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }
    }

    /**
     * Deletes old versions.
     *
     * @param revision the oldest revision that clients can still read afterwards
     */
    record Compact(long revision) implements Request {}

    /**
     * Grants a lease.
     *
     * @param lease the lease's ID
     * @param ttlSeconds the time until it expires, unless a client keeps it alive
     */
    record LeaseGrant(long lease, long ttlSeconds) implements Request {}

    /**
     * Revokes a lease and removes its keys at one revision.
     *
     * @param lease the lease's ID
     */
    record LeaseRevoke(long lease) implements Request {}

    /**
     * Renews a lease for its full time to live.
     *
     * @param lease the lease's ID
     */
    record LeaseKeepAlive(long lease) implements Request {}
}
