// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

/** A point in a cluster's past, as the user names it with {@code --at}. */
public sealed interface Moment {
    /** The state after this revision. */
    record AtRevision(long revision) implements Moment {}

    /**
     * The state at a time.
     *
     * @param isRelative whether the same text means another time in the next call
     */
    record AtTime(long millis, boolean isRelative) implements Moment {}

    /** The newest state of a backup. */
    record Latest() implements Moment {}
}
