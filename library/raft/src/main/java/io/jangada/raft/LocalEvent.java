// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.internal.FrozenList;
import java.util.List;

/**
 * An event that only this process may report to its core. It is not a {@code Message}, so that the
 * core cannot take a network message for an event. Immutable.
 */
public sealed interface LocalEvent {

    /**
     * A response of a {@link StorageAppend} to this member itself, after the append has become
     * durable: its vote for itself, or a leader's acknowledgement of its own log. The core accepts
     * it only as an event. If peers could send it as a message, a leader could count entries that
     * its own disk does not have.
     *
     * @param response a message from this member to itself
     */
    record Released(Message response) implements LocalEvent {}

    /**
     * A {@link StorageAppend} is durable (etcd raft: MsgStorageAppendResp).
     *
     * @param term the member's term when the core issued the append
     * @param last the last entry of the log at that time; {@link EntryId#ZERO} if no entry was
     *     unstable
     * @param snapshot the ID of the written snapshot; {@link EntryId#ZERO} if there was none
     */
    record StorageAppended(long term, EntryId last, EntryId snapshot) implements LocalEvent {}

    /**
     * The entries of a {@link StorageApply} are applied (etcd raft: MsgStorageApplyResp).
     *
     * @param entries the entries of the {@code StorageApply}
     */
    record StorageApplied(List<Entry> entries) implements LocalEvent {
        public StorageApplied {
            entries = FrozenList.copyOf(entries);
        }
    }

    /** Messages do not reach {@code peer} (etcd raft: MsgUnreachable). */
    record Unreachable(long peer) implements LocalEvent {}

    /**
     * The transfer of a snapshot to {@code peer} has ended (etcd raft: MsgSnapStatus).
     *
     * @param delivered whether the peer has received it
     */
    record SnapshotReport(long peer, boolean delivered) implements LocalEvent {}

    /** The application asks for a campaign (etcd raft: MsgHup). */
    record Campaign() implements LocalEvent {}

    /**
     * This member may not vote, or may vote again. A member that has lost part of its stored
     * promises must not vote, for example if its disk was wiped, damaged, or restored from an old
     * copy. Its vote could elect a member that lacks a committed entry, or a second leader in one
     * term. Such a member still follows, and acknowledges new entries. It neither votes nor
     * campaigns, and if it leads, it steps down.
     *
     * @param abstains whether it may not vote; this lasts until the next such event
     */
    record Abstain(boolean abstains) implements LocalEvent {}

    /**
     * {@code peer} has lost entries that it had acknowledged. A leader then probes the peer's log
     * from the beginning. Otherwise it would ignore the peer's refusals as outdated
     * (Progress.maybeDecreaseTo).
     */
    record PeerForgot(long peer) implements LocalEvent {}

    /**
     * The disk of {@code peer} is full, or has room again. While it is full, the leader sends the
     * peer no entries and no snapshot, so that it keeps its remaining room for votes. A new leader
     * starts without this information.
     */
    record PeerFull(long peer, boolean full) implements LocalEvent {}

    /**
     * The application asks the core to forget the leader, so that this member can vote (etcd raft:
     * MsgForgetLeader).
     */
    record ForgetLeader() implements LocalEvent {}
}
