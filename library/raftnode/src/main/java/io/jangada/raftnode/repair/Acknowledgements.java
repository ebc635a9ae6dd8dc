// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Collects what the peers have promised in a group, by their votes and acknowledgements. Thread-safe: a concurrent map. */
public final class Acknowledgements {
    /** By peer, the highest term and index in its votes and acknowledgements since {@link #takePromise}. */
    private final Map<Long, EntryId> promised = new ConcurrentHashMap<>(2);

    /** Takes a message that counts. Records it as a promise if it grants a vote or acknowledges entries. */
    public void record(Message message) {
        if (message instanceof Message.AppendResponse answer) {
            promised.merge(answer.from(), new EntryId(answer.term(), answer.index()),
                    Acknowledgements::later);
        } else if (message instanceof Message.VoteResponse vote && vote.granted()) {
            promised.merge(vote.from(), new EntryId(vote.term(), 0), Acknowledgements::later);
        }
    }

    /** Returns and clears the highest promise of {@code peer}; {@link EntryId#ZERO} if it made none since the last call. */
    EntryId takePromise(long peer) {
        EntryId taken = promised.remove(peer);
        return taken == null ? EntryId.ZERO : taken;
    }

    static EntryId later(EntryId one, EntryId other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
