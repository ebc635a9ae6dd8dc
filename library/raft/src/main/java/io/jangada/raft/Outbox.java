// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;
import io.jangada.raft.model.Invariant;
import io.jangada.raft.model.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * The core's outgoing messages. Some may leave at once. Others must wait until the current writes
 * are durable, because they promise something (etcd raft: msgs and msgsAfterAppend). Belongs to the
 * core's thread.
 *
 * <p>Every vote and every response to an append waits, including refusals. Only waiting messages
 * may be addressed to this member itself: a leader counts its own disk like that of any other
 * voter.
 */
final class Outbox {
    private final long self;
    private final List<Message> immediate = new ArrayList<>();
    private final List<Message> afterAppend = new ArrayList<>();

    Outbox(long self) {
        this.self = self;
    }

    /** Queues a message that may leave at once. */
    void send(Message message) {
        Invariant.check(message.to() != self,
                "member %s sent a message to itself in term %s without waiting for storage",
                self,
                message.term());
        immediate.add(message);
    }

    /** Queues a message that may leave once everything that is now unstable is durable. */
    void sendAfterAppend(Message message) {
        afterAppend.add(message);
    }

    boolean isEmpty() {
        return immediate.isEmpty() && afterAppend.isEmpty();
    }

    /**
     * Releases the waiting messages, for a caller that saves before it sends. Messages to other
     * members follow the immediate ones; messages to this member go into {@code own}.
     */
    void release(List<Message> own) {
        for (int i = 0; i < afterAppend.size(); i++) {
            Message message = afterAppend.get(i);
            (message.to() == self ? own : immediate).add(message);
        }
        afterAppend.clear();
    }

    List<Message> takeImmediate() {
        return take(immediate);
    }

    List<Message> takeAfterAppend() {
        return take(afterAppend);
    }

    private static List<Message> take(List<Message> messages) {
        List<Message> taken = List.copyOf(messages);
        messages.clear();
        return taken;
    }
}
