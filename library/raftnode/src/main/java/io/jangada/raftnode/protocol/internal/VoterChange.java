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
 * A call of {@code Membership} that only the leader can run. Immutable.
 *
 * @param leaving the member that leaves; 0 for none
 * @param joining the member that gets a vote; 0 for none
 * @param addresses those of the joining member
 * @param within the time in which that member must catch up
 */
public record VoterChange(Verb verb, long leaving, long joining, List<HostPort> addresses,
        Duration within) {
    /** The name of the call. A message has it as text. */
    public enum Verb {
        ADD_VOTER, PROMOTE, REMOVE, REPLACE, MOVE
    }

    public VoterChange {
        addresses = List.copyOf(addresses);
        if (verb == Verb.REPLACE && leaving == joining) {
            throw new IllegalArgumentException("member " + Long.toHexString(leaving)
                    + " cannot replace itself: a member that lost its data needs a new id");
        }
        if (verb == Verb.MOVE && leaving == joining) {
            throw new IllegalArgumentException(
                    "member " + Long.toHexString(leaving) + " cannot move to itself");
        }
        if (joining == 0 && verb != Verb.PROMOTE && verb != Verb.REMOVE) {
            throw new IllegalArgumentException("member id 0 means nobody");
        }
    }

    /** The joining member. */
    public Member member() {
        return new Member(joining, addresses);
    }

    void write(FieldWriter out) {
        out.sizedBytes(Bytes.utf8(verb.name())).int64(leaving).int64(joining);
        MemberAddresses.writeAddresses(out, addresses);
        out.int64(within.toNanos());
    }

    static VoterChange read(FieldReader in) {
        try {
            return new VoterChange(Verb.valueOf(in.sizedBytes().toUtf8()), in.int64(), in.int64(),
                    MemberAddresses.readAddresses(in), Duration.ofNanos(in.int64()));
        } catch (IllegalArgumentException invalid) {
            throw new MalformedFieldException("an invalid change: " + invalid.getMessage());
        }
    }
}
