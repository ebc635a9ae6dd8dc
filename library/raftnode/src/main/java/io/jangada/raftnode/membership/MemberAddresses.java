// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The encoding of members and their addresses, for the context of a change of membership and the
 * data of a snapshot. It begins with a magic number, which includes the version, and the number of
 * members. Each member has its ID, the number of its addresses and, for each address, the length of
 * the host name, the host name and the port. In the second version, a note follows and fills the
 * rest.
 */
public final class MemberAddresses {
    private static final int MAGIC = 0x4a4d4101;
    private static final int MAGIC_WITH_NOTE = 0x4a4d4102;
    /** The smallest size of a member. */
    private static final int MEMBER_BYTES_MIN = Long.BYTES + Integer.BYTES;

    private MemberAddresses() {}

    public static Bytes encode(Collection<Member> members) {
        return encode(members, Bytes.EMPTY);
    }

    public static Bytes encode(Collection<Member> members, Bytes note) {
        int size = 2 * Integer.BYTES + note.size();
        for (Member member : members) {
            size += MEMBER_BYTES_MIN;
            for (HostPort address : member.addresses()) {
                size += 2 * Integer.BYTES
                        + address.host().getBytes(StandardCharsets.UTF_8).length;
            }
        }
        ByteBuffer target = ByteBuffer.allocate(size)
                .putInt(note.isEmpty() ? MAGIC : MAGIC_WITH_NOTE).putInt(members.size());
        for (Member member : members) {
            target.putLong(member.id()).putInt(member.addresses().size());
            for (HostPort address : member.addresses()) {
                byte[] host = address.host().getBytes(StandardCharsets.UTF_8);
                target.putInt(host.length).put(host).putInt(address.port());
            }
        }
        note.copyTo(target);
        return Bytes.copyOf(target.flip());
    }

    /**
     * Decodes the members; empty if {@link #encode} did not make {@code data}. All members decide
     * this alike.
     */
    public static List<Member> decode(Bytes data) {
        return read(data).members();
    }

    /** Decodes the note; empty if there is none. */
    public static Bytes note(Bytes data) {
        return read(data).note();
    }

    private record Content(List<Member> members, Bytes note) {
        static final Content NONE = new Content(List.of(), Bytes.EMPTY);
    }

    private static Content read(Bytes data) {
        ByteBuffer source = data.asByteBuffer();
        int magic = source.remaining() < 2 * Integer.BYTES ? 0 : source.getInt();
        if (magic != MAGIC && magic != MAGIC_WITH_NOTE) {
            return Content.NONE;
        }
        try {
            int count = count(source, MEMBER_BYTES_MIN);
            List<Member> members = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                members.add(new Member(source.getLong(), addresses(source)));
            }
            return source.hasRemaining() == (magic == MAGIC)
                    ? Content.NONE
                    : new Content(members, Bytes.copyOf(source));
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            return Content.NONE;
        }
    }

    private static List<HostPort> addresses(ByteBuffer source) {
        int count = count(source, 2 * Integer.BYTES);
        List<HostPort> addresses = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte[] host = new byte[count(source, 1)];
            source.get(host);
            addresses.add(new HostPort(new String(host, StandardCharsets.UTF_8),
                    source.getInt()));
        }
        return addresses;
    }

    private static int count(ByteBuffer source, int bytesEach) {
        int count = source.getInt();
        if (count < 0 || count > source.remaining() / bytesEach) {
            throw new IllegalArgumentException("count is " + count + " with "
                    + source.remaining() + " bytes left");
        }
        return count;
    }
}
