// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

import java.util.List;

/**
 * The state of the store before the first operation. Immutable.
 *
 * @param revision the store's revision; an empty etcd store is at revision 1
 * @param kvs the store's keys
 */
public record InitialState(long revision, List<KeyValue> kvs) {
    /** An empty store. */
    public static final InitialState EMPTY = new InitialState(1, List.of());

    /**
     * Copies the list. Throws if the revision is negative or a key has a higher revision than the
     * store.
     */
    public InitialState {
        kvs = List.copyOf(kvs);
        if (revision < 0) {
            throw new IllegalArgumentException(
                    "the initial revision is " + revision + ", must not be negative");
        }
        for (KeyValue kv : kvs) {
            if (kv.modRevision() > revision || !kv.isPresent()) {
                throw new IllegalArgumentException(
                        "a key of the initial state has mod revision " + kv.modRevision()
                                + ", which is not valid for a store at revision " + revision);
            }
        }
    }
}
