// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

import java.util.List;

/** The response that a client received. Immutable. */
public sealed interface Response {
    /**
     * The store's revision in the response's header. 0 if there is none: in the parts of a
     * transaction's response, for refusals, and for unknown outcomes.
     */
    long revision();

    /** The store carried out the request. */
    sealed interface Done extends Response {}

    /**
     * It is unknown whether the store carried out the request or will still do it: the request
     * timed out, its connection broke, or it has not ended.
     */
    record Unknown() implements Response {
        @Override
        public long revision() {
            return 0;
        }
    }

    /**
     * The store certainly did not carry out the request.
     *
     * @param reason the reason of the refusal
     */
    record Refused(Reason reason) implements Response {
        @Override
        public long revision() {
            return 0;
        }
    }

    /** The reason why the store refused a request. */
    enum Reason {
        /** The requested revision is compacted. */
        COMPACTED,
        /** The requested revision does not exist yet. */
        FUTURE_REVISION,
        /** The lease does not exist. */
        LEASE_NOT_FOUND,
        /** A lease with this ID exists already. */
        LEASE_EXISTS,
        /** Any other reason. */
        OTHER
    }

    /**
     * The store wrote a key.
     *
     * @param revision the revision of the write
     * @param prevKv the previous version, if the client asked for it and there was one
     */
    record Put(long revision, KeyValue prevKv) implements Done {
        /** Creates a response without a previous version. */
        public Put(long revision) {
            this(revision, KeyValue.NONE);
        }
    }

    /**
     * The store read keys.
     *
     * @param revision the store's revision at that time, even if the client asked for an older
     *     one
     * @param kvs the versions, by ascending key
     * @param count the number of keys in the range, regardless of the limit
     * @param more whether the limit cut off some keys
     */
    record Range(long revision, List<KeyValue> kvs, long count, boolean more) implements Done {
        /** Copies the list. */
        public Range {
            kvs = List.copyOf(kvs);
        }

        /** Creates a response that contains all keys of the range. */
        public Range(long revision, List<KeyValue> kvs) {
            this(revision, kvs, kvs.size(), false);
        }
    }

    /**
     * The store removed keys.
     *
     * @param revision the revision of the deletion; the store's revision if there was no such
     *     key
     * @param deleted the number of removed keys
     * @param prevKvs the previous versions by ascending key, if the client asked for them
     */
    record DeleteRange(long revision, long deleted, List<KeyValue> prevKvs) implements Done {
        /** Copies the list. */
        public DeleteRange {
            prevKvs = List.copyOf(prevKvs);
        }
    }

    /**
     * The store carried out a transaction.
     *
     * @param revision the revision of the transaction; the store's revision if the transaction
     *     changed nothing
     * @param succeeded whether all conditions held
     * @param responses one response for each operation of the branch that the store carried out
     */
    record Txn(long revision, boolean succeeded, List<Done> responses) implements Done {
        /** Copies the list. */
        public Txn {
            responses = List.copyOf(responses);
        }
    }

    /**
     * The store deleted old versions.
     *
     * @param revision the store's revision
     */
    record Compact(long revision) implements Done {}

    /**
     * The store granted a lease.
     *
     * @param revision the store's revision
     * @param lease the lease's ID
     * @param ttlSeconds the lease's time to live
     */
    record LeaseGrant(long revision, long lease, long ttlSeconds) implements Done {}

    /**
     * The store revoked a lease.
     *
     * @param revision the revision that removed the lease's keys; the store's revision if the
     *     lease had none
     */
    record LeaseRevoke(long revision) implements Done {}

    /**
     * The store renewed a lease.
     *
     * @param revision the store's revision
     * @param ttlSeconds the remaining time to live; 0 if there is no such lease
     */
    record LeaseKeepAlive(long revision, long ttlSeconds) implements Done {}
}
