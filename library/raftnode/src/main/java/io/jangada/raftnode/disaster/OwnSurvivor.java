// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.disaster;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.SupersededException;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.reads.Reads;
import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.util.function.Supplier;

/**
 * This host's member of a group, as a candidate for a disaster recovery. It may have stopped. Thread-safe.
 *
 * @param leftOut the end of the stored log, if the member's start has left that log out
 */
public record OwnSurvivor(Group group, Supplier<RaftStatus> status, GroupStorage storage,
        Reads reads, Snapshots snapshots, VotingRight votingRight, EntryId leftOut) {

    /** The answer to the {@link PeerMessage.LogEndWanted} of {@code survivor}. */
    public Bytes logEnd(long survivor) {
        GroupStatus own = group.status();
        if (group.isStopped() && (!isFenced() || own.isRemoved())) {
            return Bytes.EMPTY;
        }
        FieldWriter out = new FieldWriter().entryId(status.get().last())
                .flag(own.isRemoved() && !own.membership().lacks(survivor))
                .int64(status.get().commit()).flag(hasLoss());
        group.history().id().write(out);
        return out.entryId(unusedEnd()).toBytes();
    }

    /** Where the log ends that this member keeps, but cannot use without its state; index 0 if there is none. */
    EntryId unusedEnd() {
        return votingRight.keepsUnusedLog() ? leftOut : EntryId.ZERO;
    }

    boolean hasLoss() {
        return votingRight.hasLoss();
    }

    /** Whether the {@code Fence} has stopped the group. */
    boolean isFenced() {
        return group.status().failure().filter(SupersededException.class::isInstance).isPresent();
    }
}
