// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

/** The groups in which this member has lost data. They are stored durably. Thread-safe. */
public interface Losses {
    /** Whether this member has lost data of the group. */
    boolean has(long group);

    /** Whether the group has lost data, and its repair must wait until other groups are repaired. */
    boolean isQueued(long group);

    /** Whether the group has recovered in this run, and lost nothing since. */
    boolean hasRecovered(long group);

    /** Records a loss of data in the group, ahead of all later writes to the log. */
    void add(long group);

    /** Deletes the record of the loss; {@code then} runs on the node loop once that is durable. */
    void remove(long group, Runnable then);

    /** Records that the directory is no longer provisional, ahead of all later writes to the log. Node loop. */
    void votesBesidePeer();
}
