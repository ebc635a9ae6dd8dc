// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.creation;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.StoredGroup;
import java.util.Arrays;

/**
 * What the log keeps of a group whose data the application has given up, beside its term and vote. A tombstone is a mark at index 0, so it
 * becomes durable in one batch with the removal of the entries. Earlier releases take it for the mark of an empty log.
 */
public enum Tombstone {
    /** The group has no tombstone. */
    NONE(0), DISCARDED(1),
    /** The group is destroyed, and may still have files. */
    DESTROYING(2), DESTROYED(3);

    /** The term of the mark. */
    private final long code;

    Tombstone(long code) {
        this.code = code;
    }

    public static Tombstone of(StoredGroup group) {
        return Arrays.stream(values()).filter(one -> one.mark().equals(group.mark())).findFirst()
                .orElse(NONE);
    }

    SnapshotMark mark() {
        return new SnapshotMark(new EntryId(code, 0), ConfState.EMPTY);
    }
}
