// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.linear;

import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.Compare;
import io.jangada.checker.history.KeyValue;

/** One step of an operation on one key. Immutable. */
public sealed interface KeyStep {
    /**
     * Writes the key.
     *
     * @param value the value
     * @param lease the lease, or 0
     */
    record Write(Bytes value, long lease) implements KeyStep {}

    /** Removes the key if it exists. */
    record Remove() implements KeyStep {}

    /**
     * Removes the key if it is attached to a lease.
     *
     * @param lease the lease
     */
    record RemoveLeased(long lease) implements KeyStep {}

    /**
     * Shows the key to the client. The model ignores the revisions.
     *
     * @param kv the version that the client saw; {@link KeyValue#NONE} if the key did not exist
     */
    record Show(KeyValue kv) implements KeyStep {}

    /**
     * Requires that a condition holds for the key.
     *
     * @param compare the condition; never one on revisions
     */
    record Held(Compare compare) implements KeyStep {}
}
