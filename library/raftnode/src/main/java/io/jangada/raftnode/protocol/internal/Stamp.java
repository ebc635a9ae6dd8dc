// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * What a program must know to apply a command or a snapshot (ADR 33). A stamp is encoded as a reserved member ID: a tag of 31 bits, the
 * form in 2, and the version in 31. It takes the place of the proposer in an {@link Envelope}, and follows the members in the offer of a
 * snapshot. Earlier releases ignore an unknown ID in both places. Immutable.
 *
 * @param version see {@code RaftHostBuilder.version}
 */
public record Stamp(CommandForm form, int version) {
    private static final List<CommandForm> FORMS = List.of(CommandForm.values());
    private static final int VERSION_BITS = 31;
    public static final long FIRST_ID = 0xf74a_4e46_0000_0000L;
    public static final long LAST_ID = FIRST_ID + (3L << VERSION_BITS) - 1;

    public static boolean isStamp(long id) {
        return id >= FIRST_ID && id <= LAST_ID;
    }

    /** The inverse of {@link #id}; empty for the ID of a member. */
    public static Optional<Stamp> decode(long id) {
        return isStamp(id)
                ? Optional.of(new Stamp(FORMS.get((int) ((id - FIRST_ID) >>> VERSION_BITS)),
                        (int) id & Integer.MAX_VALUE))
                : Optional.empty();
    }

    /** The stamp among the {@link MemberAddresses} of a snapshot. */
    public static Optional<Stamp> ofSnapshot(Bytes data) {
        return MemberAddresses.decode(data).stream().flatMap(one -> decode(one.id()).stream())
                .findFirst();
    }

    public long id() {
        return FIRST_ID + ((long) FORMS.indexOf(form) << VERSION_BITS) + version;
    }
}
