// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.time.Duration;
import java.util.List;

/**
 * What an operator asks of one host, for the group of the request. Immutable.
 *
 * @param leaving the member that a move or a removal takes out; otherwise 0
 * @param members the member that is added or updated, or that gets the leadership; otherwise empty
 * @param name the name of an export, or the ID of a confirmed plan; otherwise empty
 * @param within how long the host may wait for other members
 */
public record AdminCall(Verb verb, long leaving, List<Member> members, String name,
        Duration within) {

    private static final int ADDRESSES_MAX = 64;
    private static final long WITHIN_MILLIS_MAX = Duration.ofDays(365).toMillis();

    /** The protocol carries the names. {@code LIST} describes a page of groups, from the request's on. */
    public enum Verb {
        LIST, SHOW, ADD_VOTER, ADD_LEARNER, REMOVE, MOVE, TRANSFER, SNAPSHOT, EXPORT, COMPARE, UPDATE, PLAN_RECOVERY, RECOVER, PLAN_DECLARATION, DECLARE_NEW
    }

    public AdminCall {
        members = List.copyOf(members);
    }

    /** A call without arguments. */
    public AdminCall(Verb verb, Duration within) {
        this(verb, 0, List.of(), "", within);
    }

    public Operation operation() {
        FieldWriter out = new FieldWriter().sizedBytes(Bytes.utf8(verb.name())).int64(leaving);
        out.list(members, member -> write(member, out));
        return new Operation.Admin(
                out.sizedBytes(Bytes.utf8(name)).int64(within.toMillis()).toBytes());
    }

    /** Throws a runtime exception if the call is malformed, or is one of a later release. */
    public static AdminCall of(Operation.Admin operation) {
        FieldReader in = new FieldReader(operation.body());
        return new AdminCall(Verb.valueOf(in.sizedBytes().toUtf8()), in.int64(),
                in.list(1, () -> member(in, ADDRESSES_MAX)),
                in.sizedBytes().toUtf8(),
                Duration.ofMillis(Math.clamp(in.int64(), 1, WITHIN_MILLIS_MAX)));
    }

    static void write(Member member, FieldWriter out) {
        out.int64(member.id()).list(member.addresses(),
                address -> out.sizedBytes(Bytes.utf8(address.host())).int32(address.port()));
    }

    static Member member(FieldReader in, int addressesMax) {
        return new Member(in.int64(),
                in.list(addressesMax, () -> new HostPort(in.sizedBytes().toUtf8(), in.int32())));
    }
}
