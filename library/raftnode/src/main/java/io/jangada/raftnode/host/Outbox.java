// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.Network;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.repair.Fence;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.trace.Timeline;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends all messages of a group, and saves those that nobody waits for: see {@link CommitNotices} and {@link #respond}. Belongs to the node
 * loop.
 */
final class Outbox implements GroupPart {
    private final Group group;
    private final Network network;
    private final Fence fence;
    private final Snapshots snapshots;
    private final Timeline timeline;
    private final CommitNotices notices;
    private final Predicate<Message> isWithheld;
    /** The last acknowledgement that was sent since the leader's last heartbeat. */
    private Message.@Nullable AppendResponse acknowledged;

    /** @param isWithheld whether a message is an acknowledgement that its receiver would wrongly count */
    Outbox(Group group, Inbox inbox, Network network, Snapshots snapshots, Fence fence,
            Timeline timeline, Predicate<Message> isWithheld) {
        this.group = group;
        this.network = network;
        this.fence = fence;
        this.snapshots = snapshots;
        this.timeline = timeline;
        this.isWithheld = isWithheld;
        notices = new CommitNotices(group, inbox, this::transmit);
    }

    /** Sends {@code messages}, except vote requests, which it returns. */
    List<Message> send(List<Message> messages) {
        boolean hasVoteRequests = false;
        for (int i = 0; i < messages.size(); i++) {
            if (messages.get(i) instanceof Message.VoteRequest) {
                hasVoteRequests = true;
            } else {
                send(messages.get(i));
            }
        }
        return hasVoteRequests
                ? messages.stream().filter(Message.VoteRequest.class::isInstance).toList()
                : List.of();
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
            transmit(message);
        }
    }

    /**
     * Sends a message that has waited for the disk. Drops an acknowledgement that only repeats the last one, such as the answer to a commit
     * notice. If the first one was lost, the leader asks again after its next heartbeat, and gets the answer then.
     */
    void respond(Message response) {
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
        transmit(response);
    }

    private void transmit(Message message) {
        timeline.sent(message);
        if (message instanceof Message.InstallSnapshot install) {
            snapshots.send(install);
        } else {
            network.send(group.id(), fence.outgoing(message));
        }
    }

    @Override
    public void tick(long nowTick) {
        notices.flush();
        notices.forgetRemoved();
    }
}
