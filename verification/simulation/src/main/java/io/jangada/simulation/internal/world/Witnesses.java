// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.internal.TestHooks;
import io.jangada.raftnode.repair.MemberRecord;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.wal.SlotFile;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds out whether a member's peers would notice that it has lost its disk. A voter that has never heard of the member would not, and the
 * two could form a majority that knows none of the member's promises (recovery.md).
 */
public final class Witnesses {
    private Witnesses() {}

    /** Whether each of the other {@code voters} has a run of {@code member} on its disk. */
    public static boolean allKnow(World world, List<Long> voters, long member) {
        return world.present().stream()
                .filter(seat -> seat.id() != member && voters.contains(seat.id()))
                .allMatch(
                        seat -> recordShows(seat, stored -> MemberRecord.hasRunOf(member, stored)));
    }

    /**
     * Whether {@code node} has recovered from a loss at the applied index {@code index}. A member votes as soon as a majority has answered
     * it. A slower voter may still reveal the loss, and only then does the repair begin.
     */
    static boolean hasRecovered(RaftNode<?> node, long index) {
        RaftStatus status = node.status();
        List<Long> voters = status.confState().voters();
        return status.votes() && status.applied() >= index && voters.contains(status.memberId())
                && voters.stream().filter(voter -> voter != status.memberId())
                        .allMatch(voter -> TestHooks.hasAnswerOf(node, voter));
    }

    /** Whether the disk of {@code seat} itself tells of a loss, so that it needs no witness. */
    public static boolean isLossStored(Seat seat) {
        return recordShows(seat, stored -> MemberRecord.hasLossIn(MemberFiles.GROUP, stored));
    }

    private static boolean recordShows(Seat seat, Predicate<Bytes> fact) {
        try (SlotFile file = SlotFile.open(seat.disk().afterCrash(),
                HostFile.MEMBER.in(MemberFiles.LOG), MemberRecord.VERSION,
                MemberRecord.SLOT_BYTES)) {
            return file.content().filter(fact).isPresent();
        } catch (IOException _) {
            return false;
        }
    }
}
