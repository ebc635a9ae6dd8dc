// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace.internal;

import io.jangada.raft.Status;
import io.jangada.raft.node.Channels;
import java.util.List;

/**
 * The inside of a group on one member, at one moment. Immutable.
 *
 * @param channels Node's queues
 * @param readyc the Readys that Node has handed out. One waits if the core has work that Node has not taken yet
 * @param readys the last ones that had more than heartbeats, newest first
 * @param openAppendCount the appends that the log writer has not finished
 * @param elections the last steps of elections, oldest first
 */
public record Inside(Status status, Channels channels, Channels.Channel readyc,
        List<ReadySummary> readys, List<MessageCount> messages, int openAppendCount,
        LogOutline log, List<ElectionStep> elections) {

    /** Copies the lists. */
    public Inside {
        readys = List.copyOf(readys);
        messages = List.copyOf(messages);
        elections = List.copyOf(elections);
    }
}
