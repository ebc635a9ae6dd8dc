// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupHeader;

/** The figures of a running backup, for its metrics. Thread-safe: one lock. */
public final class BackupStatus {
    private BackupHeader stored = BackupHeader.getDefaultInstance();
    private BackupHeader snapshot = BackupHeader.getDefaultInstance();
    private BackupHeader restorable = BackupHeader.getDefaultInstance();
    private long failureCount;
    private long gapCount;
    private long oldestMillis;
    private long keepMillis;
    private long incompleteChainCount;

    /** The destination has this segment, which ends a round. */
    synchronized void stored(BackupHeader segment) {
        stored = segment;
        if (snapshot.getChain() == stored.getChain()) {
            restorable = stored;
        }
    }

    /** The destination has this snapshot, and all segments after it. */
    synchronized void hasSnapshot(BackupHeader newest) {
        snapshot = newest;
        stored(stored);
    }

    /** No snapshot reaches the end of this chain. */
    synchronized void lacksSnapshot(long chain) {
        if (snapshot.getChain() == chain) {
            snapshot = BackupHeader.getDefaultInstance();
            restorable = snapshot;
        }
    }

    synchronized void hasHistory(long oldestMillis, long keepMillis, long incompleteChainCount) {
        this.oldestMillis = oldestMillis;
        this.keepMillis = keepMillis;
        this.incompleteChainCount = incompleteChainCount;
    }

    synchronized void failed() {
        failureCount++;
    }

    synchronized void leftGap() {
        gapCount++;
    }

    /** The chain, revision and time of the newest moment that is known to be restorable; all 0 if there is none. */
    public synchronized BackupHeader restorable() {
        return restorable;
    }

    /** The end of the newest stored round, even if its chain has no snapshot yet; all 0 if there is none. */
    public synchronized BackupHeader lastSegment() {
        return stored;
    }

    /** The time of the newest snapshot; 0 if none is known. */
    public synchronized long snapshotMillis() {
        return snapshot.getTimeMillis();
    }

    /** The oldest restorable time; 0 if none is known. */
    public synchronized long oldestMillis() {
        return oldestMillis;
    }

    /** The retention period that applies; 0 if none is known. */
    public synchronized long keepMillis() {
        return keepMillis;
    }

    /** How many chains lack history that has not expired. */
    public synchronized long incompleteChainCount() {
        return incompleteChainCount;
    }

    /** How often the source or the destination has failed. */
    public synchronized long failureCount() {
        return failureCount;
    }

    /** How often this command could not continue a chain, and began a new one. */
    public synchronized long gapCount() {
        return gapCount;
    }
}
