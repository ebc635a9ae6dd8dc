// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

/**
 * A version of a key, with the same fields as in etcd. Immutable.
 *
 * @param key the key
 * @param value its value
 * @param createRevision the revision that created the key; 0 in a deletion
 * @param modRevision the revision that wrote this version; 0 only in {@link #NONE}
 * @param version the number of writes since the key's creation; 0 in a deletion
 * @param lease the lease that the key is attached to; 0 for none
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version,
        long lease) {

    /** Stands for a missing key, or for a version that the store did not send. */
    public static final KeyValue NONE = new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, 0, 0, 0);

    /** Returns the {@code kv} of the event for the deletion of {@code key} at {@code revision}. */
    public static KeyValue deleted(Bytes key, long revision) {
        return new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0);
    }

    /** Whether this is a version and not {@link #NONE}. */
    public boolean isPresent() {
        return modRevision != 0;
    }

    /** Returns {@code key=value} with the revisions and the version. */
    @Override
    public String toString() {
        if (!isPresent()) {
            return "nothing";
        }
        if (version == 0) {
            return key + " deleted at " + modRevision;
        }
        return key + "=" + value + " (create " + createRevision + ", mod " + modRevision
                + ", version "
                + version + (lease == 0 ? ")" : ", lease " + lease + ")");
    }
}
