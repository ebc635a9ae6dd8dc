// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

import io.jangada.raft.model.internal.FrozenList;
import java.util.List;

/**
 * A message between members; each kind is a record. Events of this process are {@code LocalEvent}s,
 * so that no peer can forge them. Immutable.
 *
 * <p>A member's ID is never 0. {@code term} is the sender's term, unless a record says otherwise; 0
 * marks a message without a term, which a member forwards for a client.
 */
public sealed interface Message {
    /** The sender's ID. */
    long from();

    /** The recipient's ID. */
    long to();

    /** The term; 0 for none. */
    long term();

    /**
     * A message of an election. It also has the ID of a committed entry. If the leader that
     * committed the entry has failed, the receiver may learn of it only in this way
     * (etcd-io/etcd#12359).
     */
    sealed interface Ballot {
        /** An entry that the sender knows to be committed; {@link EntryId#ZERO} for none. */
        EntryId committed();
    }

    /**
     * A proposal on its way to the leader (etcd raft: MsgProp).
     *
     * @param entries at least one, without term and index
     */
    record Propose(long from, long to, List<Entry> entries) implements Message {
        public Propose {
            entries = FrozenList.copyOf(entries);
        }

        @Override
        public long term() {
            return 0;
        }
    }

    /**
     * Entries for a follower, or only a new commit index (Raft thesis 3.5; etcd raft: MsgApp).
     *
     * @param previous the entry before the first one in the message
     * @param entries consecutive entries from {@code previous.index() + 1} on; may be empty
     * @param commit the leader's commit index
     */
    record AppendRequest(long from, long to, long term, EntryId previous, List<Entry> entries,
            long commit)
            implements
                Message {
        public AppendRequest {
            entries = FrozenList.copyOf(entries);
        }
    }

    /**
     * A follower's acknowledgement: its log matches the leader's up to {@code index}, durably (etcd
     * raft: MsgAppResp).
     *
     * @param index the last index known to match; 0 in the response to a leader of an earlier
     *     term
     */
    record AppendResponse(long from, long to, long term, long index) implements Message {}

    /**
     * A follower's refusal of an append, because it lacks the previous entry (etcd raft: MsgAppResp
     * with reject).
     *
     * @param index the index of the previous entry that the follower lacks
     * @param hint where the logs may match: the follower's last entry whose term is not above
     *     the refused one's
     */
    record AppendReject(long from, long to, long term, long index,
            EntryId hint) implements Message {}

    /**
     * A request for a vote (Raft thesis 3.4; etcd raft: MsgVote).
     *
     * @param term the candidate's new term
     * @param last the candidate's last entry
     * @param transfer whether the leader has asked for this election, so that the recipient
     *     ignores its lease (Raft thesis 4.2.3)
     * @param committed see {@link Ballot}
     */
    record VoteRequest(long from, long to, long term, EntryId last, boolean transfer,
            EntryId committed) implements Message, Ballot {
        /** Creates a request that names no committed entry. */
        public VoteRequest(long from, long to, long term, EntryId last, boolean transfer) {
            this(from, to, term, last, transfer, EntryId.ZERO);
        }
    }

    /**
     * The response to a vote request (etcd raft: MsgVoteResp).
     *
     * @param granted whether the sender votes for the candidate
     * @param committed see {@link Ballot}
     */
    record VoteResponse(long from, long to, long term, boolean granted,
            EntryId committed) implements Message, Ballot {
        /** Creates a response that names no committed entry. */
        public VoteResponse(long from, long to, long term, boolean granted) {
            this(from, to, term, granted, EntryId.ZERO);
        }
    }

    /**
     * A request for a pre-vote: would the recipient vote for the sender (Raft thesis 9.6; etcd
     * raft: MsgPreVote)?
     *
     * @param term the term of the possible campaign: the sender's own term plus one
     * @param last the sender's last entry
     * @param committed see {@link Ballot}
     */
    record PreVoteRequest(long from, long to, long term, EntryId last,
            EntryId committed) implements Message, Ballot {
        /** Creates a request that names no committed entry. */
        public PreVoteRequest(long from, long to, long term, EntryId last) {
            this(from, to, term, last, EntryId.ZERO);
        }
    }

    /**
     * The response to a pre-vote request (etcd raft: MsgPreVoteResp).
     *
     * @param term the term of the request if granted, otherwise the sender's own term
     * @param granted whether the sender would vote for the candidate
     * @param committed see {@link Ballot}
     */
    record PreVoteResponse(long from, long to, long term, boolean granted,
            EntryId committed) implements Message, Ballot {
        /** Creates a response that names no committed entry. */
        public PreVoteResponse(long from, long to, long term, boolean granted) {
            this(from, to, term, granted, EntryId.ZERO);
        }
    }

    /**
     * A snapshot for a follower whose next entry the leader's log has compacted (Raft thesis 5;
     * etcd raft: MsgSnap).
     */
    record InstallSnapshot(long from, long to, long term, Snapshot snapshot) implements Message {}

    /**
     * A sign of life from the leader (etcd raft: MsgHeartbeat).
     *
     * @param commit the leader's commit index, but not above the follower's acknowledged index
     * @param readPosition the number of reads that the leader has accepted in this leadership;
     *     0 if none waits for a quorum (etcd raft: the context)
     */
    record Heartbeat(long from, long to, long term, long commit,
            long readPosition) implements Message {}

    /** The response to a heartbeat; it echoes the read position (etcd raft: MsgHeartbeatResp). */
    record HeartbeatResponse(long from, long to, long term, long readPosition) implements Message {}

    /**
     * A read on its way to the leader (Raft thesis 6.4; etcd raft: MsgReadIndex).
     *
     * @param context identifies the read for the sender
     */
    record ReadIndexRequest(long from, long to, Bytes context) implements Message {
        @Override
        public long term() {
            return 0;
        }
    }

    /**
     * The leader's response to a forwarded read (etcd raft: MsgReadIndexResp).
     *
     * @param index the sender of the read may serve it once this index is applied
     * @param context the context of the request
     */
    record ReadIndexResponse(long from, long to, long term, long index,
            Bytes context) implements Message {}

    /**
     * A request to the leader to transfer leadership (Raft thesis 3.10; etcd raft:
     * MsgTransferLeader).
     *
     * @param from the ID of the future leader. As in etcd, this is not the sender
     */
    record TransferLeader(long from, long to, long term) implements Message {}

    /**
     * The leader's request to the target of a transfer to campaign at once (Raft thesis 3.10; etcd
     * raft: MsgTimeoutNow).
     */
    record TimeoutNow(long from, long to, long term) implements Message {}
}
