// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.jangada.api.mvcc.KeyValue;
import java.util.Set;

/** How a key of the past relates to the cluster now. */
enum Verdict {
    /** Nobody has written it since. */
    UNTOUCHED,
    /** It was written again with the old value and lease, perhaps by an earlier undo. */
    BACK,
    /** Its owner is gone. A revived lock or registration would be false, and would never expire. */
    LEASE_ENDED,
    /** It does not exist. */
    DELETED,
    /** It exists with another value or lease. */
    CHANGED;

    /** The verdict, given the {@code leases} that exist. If the key is missing, {@code now} has the mod revision 0. */
    static Verdict of(KeyValue then, KeyValue now, Set<Long> leases) {
        boolean exists = now.getModRevision() != 0;
        if (exists && now.getValue().equals(then.getValue()) && now.getLease() == then.getLease()) {
            return now.getModRevision() == then.getModRevision() ? UNTOUCHED : BACK;
        }
        if (then.getLease() != 0 && !leases.contains(then.getLease())) {
            return LEASE_ENDED;
        }
        return exists ? CHANGED : DELETED;
    }
}
