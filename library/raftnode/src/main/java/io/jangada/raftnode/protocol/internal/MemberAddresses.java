// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.util.Collection;
import java.util.List;

/**
 * The encoding of members and their addresses, for the context of a change of membership and the
 * data of a snapshot. It begins with a magic number, which includes the version, and the number of
 * members. Each member has its ID, the number of its addresses and, for each address, the length of
 * the host name, the host name and the port. In the second version, an attachment follows and fills the
 * rest.
 */
public final class MemberAddresses {
    /** Begins an encoded {@code Roster}, and includes its version. */
    public static final int ROSTER_MAGIC = 0x4a524f01;
    private static final int MAGIC = 0x4a4d4101;
    private static final int MAGIC_WITH_ATTACHMENT = 0x4a4d4102;
    /** Only the size of the data limits the members and their addresses. */
    private static final int COUNT_MAX = Integer.MAX_VALUE;

    private MemberAddresses() {}

    public static Bytes encode(Collection<Member> members) {
        return encode(members, Bytes.EMPTY);
    }

    public static Bytes encode(Collection<Member> members, Bytes attachment) {
        FieldWriter out = new FieldWriter()
                .int32(attachment.isEmpty() ? MAGIC : MAGIC_WITH_ATTACHMENT);
        out.list(members, member -> writeAddresses(out.int64(member.id()), member.addresses()));
        return out.bytes(attachment).toBytes();
    }

    /**
     * Decodes the members; empty if {@link #encode} did not make {@code data}. All members decide
     * this alike.
     */
    public static List<Member> decode(Bytes data) {
        return read(data).members();
    }

    /** Decodes the attachment; empty if there is none. */
    public static Bytes attachment(Bytes data) {
        return read(data).attachment();
    }

    /** Encodes a {@code Roster}. */
    public static Bytes encodeRoster(long clusterId, List<Member> members) {
        return new FieldWriter().int32(ROSTER_MAGIC).int64(clusterId)
                .bytes(encode(members)).toBytes();
    }

    private record Content(List<Member> members, Bytes attachment) {
        static final Content NONE = new Content(List.of(), Bytes.EMPTY);
    }

    private static Content read(Bytes data) {
        FieldReader in = new FieldReader(data);
        int magic = data.size() < Integer.BYTES ? 0 : in.int32();
        if (magic != MAGIC && magic != MAGIC_WITH_ATTACHMENT) {
            return Content.NONE;
        }
        try {
            List<Member> members = in.list(COUNT_MAX, () -> readMember(in));
            return in.hasMore() == (magic == MAGIC_WITH_ATTACHMENT)
                    ? new Content(members, in.rest())
                    : Content.NONE;
        } catch (IllegalArgumentException | MalformedFieldException _) {
            return Content.NONE;
        }
    }

    private static Member readMember(FieldReader in) {
        return new Member(in.int64(), readAddresses(in));
    }

    static void writeAddresses(FieldWriter out, List<HostPort> addresses) {
        out.list(addresses,
                address -> out.sizedBytes(Bytes.utf8(address.host())).int32(address.port()));
    }

    static List<HostPort> readAddresses(FieldReader in) {
        return in.list(COUNT_MAX, () -> new HostPort(in.sizedBytes().toUtf8(), in.int32()));
    }
}
