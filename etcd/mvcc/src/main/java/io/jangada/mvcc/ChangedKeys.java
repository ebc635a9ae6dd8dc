// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The keys that were created, changed or deleted after a revision. When it is full, it forgets the oldest changes, and that revision
 * rises. Its owner guards it.
 */
final class ChangedKeys {
    private static final int CHANGE_OBJECTS_BYTES = 72;

    private final ArrayDeque<Change> changes = new ArrayDeque<>(0);
    private final long bytesMax;
    private long sinceRevision;
    private long heapBytes;

    /** @param revision the last one of the change's batch */
    private record Change(ByteString key, long revision) {
        long heapBytes() {
            return CHANGE_OBJECTS_BYTES + (long) key.size();
        }
    }

    ChangedKeys(long sinceRevision, long bytesMax) {
        this.sinceRevision = sinceRevision;
        this.bytesMax = bytesMax;
    }

    /** Whether this has all changes after {@code revision}. */
    boolean reachesBackTo(long revision) {
        return sinceRevision <= revision;
    }

    /** An estimate of the memory that the changes take. */
    long heapBytes() {
        return heapBytes;
    }

    /** Adds the newest change. Keeps {@code key}, which should not be a slice. */
    void add(ByteString key, long revision) {
        Change added = new Change(key, revision);
        changes.add(added);
        heapBytes += added.heapBytes();
        while (heapBytes > bytesMax) {
            Change oldest = changes.remove();
            heapBytes -= oldest.heapBytes();
            sinceRevision = oldest.revision;
        }
    }

    /** The keys that may have changed after {@code revision}, in no order, and with repetitions. */
    List<ByteString> after(long revision) {
        List<ByteString> keys = new ArrayList<>();
        for (Iterator<Change> older = changes.descendingIterator(); older.hasNext();) {
            Change change = older.next();
            if (change.revision <= revision) {
                break;
            }
            keys.add(change.key);
        }
        return keys;
    }

    /** A copy with only the changes in {@code range} after its revision. It may grow to {@code copyBytesMax}. */
    ChangedKeys copyFor(CachedRange range, long copyBytesMax) {
        ChangedKeys copy = new ChangedKeys(Math.max(sinceRevision, range.revision()), copyBytesMax);
        for (Change change : changes) {
            if (change.revision > range.revision()
                    && ByteOrder.isWithin(change.key, range.from(), range.to())) {
                copy.add(change.key, change.revision);
            }
        }
        return copy;
    }
}
