// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

/**
 * A change of one key. Immutable.
 *
 * @param kind the kind of change
 * @param kv the new version; for a deletion only the key and the revision
 * @param prevKv the previous version; {@link KeyValue#NONE} if there was none or the store did
 *     not send it
 */
public record Event(Kind kind, KeyValue kv, KeyValue prevKv) {
    /** The kind of change. */
    public enum Kind {
        /** A write. */
        PUT,
        /** A deletion. */
        DELETE
    }

    /** The revision of the change. */
    public long revision() {
        return kv.modRevision();
    }

    /** Returns this event without the previous version. */
    public Event withoutPrevKv() {
        return prevKv.isPresent() ? new Event(kind, kv, KeyValue.NONE) : this;
    }
}
