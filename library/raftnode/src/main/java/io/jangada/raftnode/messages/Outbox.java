// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.messages;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.group.GroupParts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends all messages of a group, and saves those that nobody waits for: see {@link CommitNotices} and {@link #respond}. Belongs to the node
 * loop.
 */
public final class Outbox {
    private final GroupParts parts;
    private final CommitNotices notices;
    private final Predicate<Message> isWithheld;
    /** The last acknowledgement that was sent since the leader's last heartbeat. */
    private Message.@Nullable AppendResponse acknowledged;

    /**
     * For one group.
     *
     * @param isLazy whether a peer has said that it is lazy
     * @param isWithheld whether a message is an acknowledgement that its receiver would wrongly count
     */
    public Outbox(GroupParts parts, LongPredicate isLazy, Predicate<Message> isWithheld) {
        this.parts = parts;
        this.isWithheld = isWithheld;
        notices = new CommitNotices(parts, isLazy);
    }

    /** Sends {@code messages}, except vote requests, which it returns. */
    public List<Message> send(List<Message> messages) {
        List<Message> voteRequests = new ArrayList<>();
        for (Message message : messages) {
            if (message instanceof Message.VoteRequest) {
                voteRequests.add(message);
            } else {
                send(message);
            }
        }
        return voteRequests;
    }

    private void send(Message message) {
        if (message instanceof Message.AppendRequest append) {
            notices.send(append);
            return;
        }
        if (message instanceof Message.ReadIndexResponse read) {
            notices.awaits(read.to(), read.index());
        } else if (message instanceof Message.HeartbeatResponse) {
            acknowledged = null;
        } else if (message instanceof Message.TimeoutNow) {
            // The future leader then knows and applies all committed entries, so it can accept a
            // change of membership at once.
            notices.flush();
        }
        if (!isWithheld.test(message)) {
            parts.send(message);
        }
    }

    /**
     * Sends a message that has waited for the disk. Drops an acknowledgement that only repeats the last one, such as the answer to a commit
     * notice. If the first one was lost, the leader asks again after its next heartbeat, and gets the answer then.
     */
    public void respond(Message response) {
        if (isWithheld.test(response)) {
            return;
        }
        // Index 0 acknowledges nothing: it tells an outdated leader the new term, in place of the answer to its heartbeat.
        if (response instanceof Message.AppendResponse next && next.index() > 0) {
            Message.AppendResponse last = acknowledged;
            if (last != null && last.index() == next.index() && last.term() == next.term()
                    && last.to() == next.to()) {
                return;
            }
            acknowledged = next;
        }
        parts.send(response);
    }

    /** Called at each tick. */
    public void tick() {
        notices.flush();
        notices.forgetRemoved();
    }
}
