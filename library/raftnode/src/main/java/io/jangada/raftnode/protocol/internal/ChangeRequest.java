// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.time.Duration;
import java.util.List;

/**
 * A call of {@code Membership}, as the leader gets it. Immutable.
 *
 * @param leaving the member that leaves; 0 for none
 * @param joining the member that is added, promoted or updated; 0 for none
 * @param addresses those of the joining member
 * @param within the time in which that member must catch up
 * @param attachment data for the state machine, if the verb has any
 */
public record ChangeRequest(Verb verb, long leaving, long joining, List<HostPort> addresses,
        Duration within, Bytes attachment) {
    /** The name of the call. A message has it as text. */
    public enum Verb {
        ADD_VOTER, PROMOTE, REMOVE, REPLACE, MOVE, ADD_LEARNER, UPDATE;

        /** Whether the call has an attachment. Such calls change no voter. */
        public boolean hasAttachment() {
            return this == ADD_LEARNER || this == UPDATE;
        }
    }

    public ChangeRequest {
        addresses = List.copyOf(addresses);
        if (verb == Verb.REPLACE && leaving == joining) {
            throw new IllegalArgumentException("member " + Long.toHexString(leaving)
                    + " cannot replace itself: the replacement needs a new member ID");
        }
        if (verb == Verb.MOVE && leaving == joining) {
            throw new IllegalArgumentException(
                    "member " + Long.toHexString(leaving)
                            + " cannot be moved to itself: the destination must have a different member ID");
        }
        if (joining == 0 && verb != Verb.PROMOTE && verb != Verb.REMOVE) {
            throw new IllegalArgumentException("member id 0 is reserved: use a non-zero ID");
        }
    }

    /** A call without an attachment. */
    public ChangeRequest(Verb verb, long leaving, long joining, List<HostPort> addresses,
            Duration within) {
        this(verb, leaving, joining, addresses, within, Bytes.EMPTY);
    }

    /** A call with an attachment. */
    public ChangeRequest(Verb verb, Member member, Bytes attachment) {
        this(verb, 0, member.id(), member.addresses(), Duration.ZERO, attachment);
    }

    public static ChangeRequest removal(long id) {
        return new ChangeRequest(Verb.REMOVE, id, 0, List.of(), Duration.ZERO);
    }

    public static ChangeRequest promotion(long id) {
        return new ChangeRequest(Verb.PROMOTE, 0, id, List.of(), Duration.ZERO);
    }

    /** The joining member. */
    public Member member() {
        return new Member(joining, addresses);
    }

    void write(FieldWriter out) {
        out.sizedBytes(Bytes.utf8(verb.name())).int64(leaving).int64(joining);
        MemberAddresses.writeAddresses(out, addresses);
        out.int64(within.toNanos());
        if (verb.hasAttachment()) {
            out.sizedBytes(attachment);
        }
    }

    static ChangeRequest read(FieldReader in) {
        try {
            Verb verb = Verb.valueOf(in.sizedBytes().toUtf8());
            return new ChangeRequest(verb, in.int64(), in.int64(),
                    MemberAddresses.readAddresses(in), Duration.ofNanos(in.int64()),
                    verb.hasAttachment() ? in.sizedBytes() : Bytes.EMPTY);
        } catch (IllegalArgumentException invalid) {
            throw new MalformedFieldException(
                    "an invalid membership change: " + invalid.getMessage());
        }
    }
}
