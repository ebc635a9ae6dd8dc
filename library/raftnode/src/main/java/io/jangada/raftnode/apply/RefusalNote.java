// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.gossip.HostNote;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A message from a leader to a member that has forwarded proposals: the leader has not accepted
 * these, and will not. If the message is lost, the proposals end when they time out. Immutable.
 *
 * @param group the group
 * @param reason why
 * @param sequences the proposer's sequence numbers for these proposals; at most
 *     {@link #SEQUENCES_MAX}
 */
public record RefusalNote(long group, Reason reason, List<Long> sequences) {

    public static final int SEQUENCES_MAX = 4_000;

    /** The reason for the refusal. */
    public enum Reason {
        /** The leader's disk has no room for commands. */
        DISK_FULL,
        /** A change of membership must wait until an earlier one has ended. */
        CHANGE_PENDING,
        /** A change of membership does not fit the current configuration. */
        CHANGE_IMPOSSIBLE,
        /** The leader is transferring leadership, and accepts no proposals meanwhile. */
        TRANSFER_IN_PROGRESS,
        /** The leader has too many uncommitted commands. */
        UNCOMMITTED_LIMIT,
        /** This member does not lead, and knows no leader. */
        NO_LEADER
    }

    public RefusalNote {
        sequences = List.copyOf(sequences);
    }

    /**
     * Encodes this note. Its first byte differs from those of {@link HostNote}. Earlier versions
     * sent other notes with 3, 4 and 5.
     */
    public Bytes encode() {
        ByteBuffer target = ByteBuffer.allocate(14 + 8 * sequences.size());
        target.put((byte) 6).putLong(group).put(code(reason)).putInt(sequences.size());
        sequences.forEach(target::putLong);
        return Bytes.copyOf(target.flip());
    }

    /** Decodes {@code bytes}; empty if they are another kind of note. */
    public static Optional<RefusalNote> decode(Bytes bytes) {
        ByteBuffer source = bytes.asByteBuffer();
        try {
            if (source.get() != 6) {
                return Optional.empty();
            }
            long group = source.getLong();
            Reason reason = reason(source);
            int count = source.getInt();
            List<Long> sequences = new ArrayList<>();
            for (int i = 0; i < Math.min(count, SEQUENCES_MAX); i++) {
                sequences.add(source.getLong());
            }
            return count != sequences.size() // A later version has another format here.
                    ? Optional.empty()
                    : Optional.of(new RefusalNote(group, reason, sequences));
        } catch (BufferUnderflowException malformed) {
            return Optional.empty();
        }
    }

    private static byte code(Reason reason) {
        return switch (reason) {
            case DISK_FULL -> 0;
            case CHANGE_PENDING -> 1;
            case CHANGE_IMPOSSIBLE -> 2;
            case TRANSFER_IN_PROGRESS -> 3;
            case UNCOMMITTED_LIMIT -> 4;
            case NO_LEADER -> 5;
        };
    }

    private static Reason reason(ByteBuffer source) {
        return switch (source.get()) {
            case 0 -> Reason.DISK_FULL;
            case 1 -> Reason.CHANGE_PENDING;
            case 2 -> Reason.CHANGE_IMPOSSIBLE;
            case 3 -> Reason.TRANSFER_IN_PROGRESS;
            case 4 -> Reason.UNCOMMITTED_LIMIT;
            case 5 -> Reason.NO_LEADER;
            default -> throw new BufferUnderflowException();
        };
    }
}
