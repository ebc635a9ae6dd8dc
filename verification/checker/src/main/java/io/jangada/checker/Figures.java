// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker;

/**
 * Statistics of a passed check: how much it examined. Immutable.
 *
 * @param operations number of all operations
 * @param writes number of operations that made a revision
 * @param reads number of operations that the checker compared with the state at a revision
 * @param revisions number of revisions
 * @param holes number of revisions that no response acknowledged; operations of unknown outcome
 *     and expired leases made them
 * @param watches number of watchers
 * @param events number of events that the watchers received
 */
public record Figures(long operations, long writes, long reads, long revisions, long holes,
        long watches, long events) {
    @Override
    public String toString() {
        return operations + " operations (" + writes + " writes, " + reads + " reads checked), "
                + revisions + " revisions (" + holes + " unacknowledged), " + watches
                + " watches with " + events + " events";
    }
}
