// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/** The receiver of a watcher's events. Called on the hub's loop; must neither block nor throw. */
public interface WatchListener {
    /**
     * Takes a batch or declines it.
     *
     * @return whether the batch was taken. If not, the hub keeps nothing for this watcher, and
     *     calls it again only after {@link Watch#resume}. It then reads the missed events from
     *     history.
     */
    boolean offer(WatchBatch batch);

    /**
     * Takes the first revisions of a batch, and declines the rest. The hub calls this method. By default, {@link #offer} takes all or
     * nothing.
     *
     * @return the number of events taken; they must be whole revisions
     */
    default int offerDivisible(WatchBatch batch) {
        return offer(batch) ? batch.events().size() : 0;
    }

    /**
     * Called if the history that the watcher needs is compacted. The watcher has ended, and no more
     * calls follow.
     */
    void compacted(long compactRevision);
}
