// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.doctor.Survey.Seen;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds members that follow different leaders. It needs only etcd's API. Used by one thread; blocks.
 *
 * <p>Two statuses prove nothing: an election may lie between them, and a deposed leader may not know of its successor. But after a
 * linearizable read, a member knows every leader and every commit from before that read (Raft thesis 6.4). If it still trails an earlier
 * status of another member, then a second quorum has confirmed its read.
 *
 * @param calls reaches the members
 */
record LeaderComparison(Calls calls) {
    /** A status is not atomic, and may be published just after the read. So a contradiction counts only if it recurs. */
    private static final int ROUNDS = 2;
    private static final Comparator<StatusResponse> BY_PROGRESS = Comparator
            .comparingLong(StatusResponse::getRaftTerm)
            .thenComparingLong(StatusResponse::getRaftIndex);

    /** The calls to a member, at its endpoint. */
    interface Calls {
        /** The member with a new status; empty if it does not answer. */
        Optional<Seen> again(Seen member);

        /** Whether a quorum has confirmed a linearizable read of the member. */
        boolean reads(Seen member);
    }

    /** Compares each member that names a leader with the one that is furthest ahead. Members that agree cost no call. */
    List<Dispute> disputes(List<Seen> members) {
        List<Seen> led = members.stream().filter(one -> one.status().getLeader() != 0).toList();
        return led.stream().max(Comparator.comparing(Seen::status, BY_PROGRESS)).stream()
                .flatMap(ahead -> led.stream().filter(one -> trails(one, ahead))
                        .flatMap(one -> examine(one, ahead).stream()))
                .toList();
    }

    private Optional<Dispute> examine(Seen suspect, Seen reference) {
        Seen behind = suspect;
        Seen ahead = reference;
        for (int round = 0; round < ROUNDS; round++) {
            ahead = calls.again(ahead).orElse(ahead);
            boolean hasRead = calls.reads(behind);
            Optional<Seen> afterRead = calls.again(behind);
            behind = afterRead.orElse(behind);
            if (!trails(behind, ahead)) {
                return Optional.empty();
            }
            if (!hasRead || afterRead.isEmpty()) {
                return behind.status().getLeader() == ahead.status().getLeader()
                        ? Optional.empty()
                        : Optional.of(new Dispute(behind, ahead, false));
            }
        }
        return Optional.of(new Dispute(behind, ahead, true));
    }

    /** Whether both name a leader, and {@code member} lacks the term, the leader or a commit of {@code other}. */
    private static boolean trails(Seen member, Seen other) {
        StatusResponse own = member.status();
        StatusResponse theirs = other.status();
        boolean sharesTermButNotLeader = own.getRaftTerm() == theirs.getRaftTerm()
                && own.getLeader() != theirs.getLeader();
        return own.getLeader() != 0 && theirs.getLeader() != 0
                && (sharesTermButNotLeader || BY_PROGRESS.compare(own, theirs) < 0);
    }
}
