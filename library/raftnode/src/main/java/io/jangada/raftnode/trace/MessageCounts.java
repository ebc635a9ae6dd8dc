// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.trace.internal.MessageCount;
import io.jangada.raftnode.trace.internal.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/** Counts a group's messages by peer and type. Thread-safe: the counts are atomic, and a new peer replaces the list. */
@SuppressWarnings("EnumOrdinal") // The ordinals never leave this class.
final class MessageCounts {
    /** Members come and go, and a forwarded message may name any sender. So the oldest peer makes room for a new one. */
    static final int PEERS_MAX = 32;
    private static final List<MessageType> TYPES = List.of(MessageType.values());

    /** Written under the lock by any thread that meets a new peer; read by all. */
    private volatile List<Peer> peers = List.of();

    private record Peer(long id, AtomicLongArray sent, AtomicLongArray received) {}

    void sent(Message message) {
        peer(message.to()).sent().incrementAndGet(MessageType.of(message).ordinal());
    }

    void received(Message message) {
        peer(message.from()).received().incrementAndGet(MessageType.of(message).ordinal());
    }

    private Peer peer(long id) {
        Peer known = find(id);
        return known != null ? known : add(id);
    }

    private @Nullable Peer find(long id) {
        List<Peer> known = peers;
        for (int i = 0; i < known.size(); i++) {
            if (known.get(i).id() == id) {
                return known.get(i);
            }
        }
        return null;
    }

    private synchronized Peer add(long id) {
        Peer peer = find(id);
        if (peer == null) {
            peer = new Peer(id, new AtomicLongArray(TYPES.size()),
                    new AtomicLongArray(TYPES.size()));
            List<Peer> more = new ArrayList<>(
                    peers.subList(peers.size() < PEERS_MAX ? 0 : 1, peers.size()));
            more.add(peer);
            peers = List.copyOf(more);
        }
        return peer;
    }

    /** The counts that are not both zero. */
    List<MessageCount> all() {
        List<MessageCount> all = new ArrayList<>();
        for (Peer peer : peers) {
            for (int i = 0; i < TYPES.size(); i++) {
                long sent = peer.sent().get(i);
                long received = peer.received().get(i);
                if (sent + received > 0) {
                    all.add(new MessageCount(peer.id(), TYPES.get(i), sent, received));
                }
            }
        }
        return all;
    }
}
