// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.CorruptStoreException;
import io.jangada.mvcc.HistoryImport;
import io.jangada.mvcc.ReadView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The members of the cluster, the removed members and the raised alarms, as the store has them. Stateless. */
public final class Members {
    private static final ByteString MEMBER = ByteString.copyFromUtf8("member/");
    private static final ByteString REMOVED = ByteString.copyFromUtf8("removed/");
    private static final ByteString ALARM = ByteString.copyFromUtf8("alarm/");

    private Members() {}

    /** All members, by ascending unsigned ID. */
    public static List<Member> all(ReadView view) {
        return view.metaByPrefix(MEMBER).values().stream().map(Members::decode).toList();
    }

    static List<Member> all(ApplyBatch batch) {
        return batch.metaByPrefix(MEMBER).values().stream().map(Members::decode).toList();
    }

    /** The member with this ID. */
    public static Optional<Member> find(ReadView view, long id) {
        return view.meta(memberName(id)).map(Members::decode);
    }

    /** The IDs of all removed members. A removed member can never return. */
    public static Set<Long> removed(ReadView view) {
        Set<Long> ids = new TreeSet<>();
        for (ByteString name : view.metaByPrefix(REMOVED).keySet()) {
            ids.add(Long.parseUnsignedLong(name.substring(REMOVED.size()).toStringUtf8(), 16));
        }
        return Collections.unmodifiableSet(ids);
    }

    /** All raised alarms. */
    public static List<AlarmMember> alarms(ReadView view) {
        return alarms(view.metaByPrefix(ALARM).values());
    }

    static List<AlarmMember> alarms(ApplyBatch batch) {
        return alarms(batch.metaByPrefix(ALARM).values());
    }

    private static List<AlarmMember> alarms(Collection<ByteString> stored) {
        List<AlarmMember> alarms = new ArrayList<>();
        for (ByteString one : stored) {
            try {
                alarms.add(AlarmMember.parseFrom(one));
            } catch (InvalidProtocolBufferException malformed) {
                throw new CorruptStoreException("cannot decode a stored alarm", malformed);
            }
        }
        return List.copyOf(alarms);
    }

    static void put(ApplyBatch batch, Member member) {
        batch.putMeta(memberName(member.getID()), member.toByteString());
    }

    /** Adds a new member. The group starts every new member as a learner, even if {@code member} is to become a voter. */
    static void add(ApplyBatch batch, Member member) {
        if (batch.meta(memberName(member.getID())).isEmpty()) {
            put(batch, member);
        }
    }

    /** Marks a learner as a voter. */
    static void promote(ApplyBatch batch, long id) {
        batch.meta(memberName(id)).map(Members::decode)
                .filter(member -> member.getRaftAttributes().getIsLearner())
                .ifPresent(member -> put(batch, member.toBuilder().setRaftAttributes(
                        member.getRaftAttributes().toBuilder().setIsLearner(false)).build()));
    }

    /** Replaces a member's peer URLs. */
    static void move(ApplyBatch batch, Member moved) {
        batch.meta(memberName(moved.getID())).map(Members::decode)
                .ifPresent(member -> put(batch, member.toBuilder()
                        .setRaftAttributes(member.getRaftAttributes().toBuilder().clearPeerUrls()
                                .addAllPeerUrls(moved.getRaftAttributes().getPeerUrlsList()))
                        .build()));
    }

    /** Removes a member, and stores its ID as removed. */
    static void remove(ApplyBatch batch, long id) {
        batch.deleteMeta(memberName(id));
        batch.putMeta(name(REMOVED, id), ByteString.EMPTY);
    }

    /** Lowers all alarms of a member. */
    static void lowerAll(ApplyBatch batch, long id) {
        alarms(batch).stream().filter(alarm -> alarm.getMemberID() == id)
                .forEach(alarm -> lower(batch, alarm));
    }

    static void publish(ApplyBatch batch, long id, Attributes attributes) {
        Optional<ByteString> stored = batch.meta(memberName(id));
        if (stored.isPresent()) {
            put(batch, decode(stored.get()).toBuilder().setMemberAttributes(attributes).build());
        }
    }

    static void raise(ApplyBatch batch, AlarmMember alarm) {
        batch.putMeta(alarmName(alarm), alarm.toByteString());
    }

    /** Raises an alarm in a store that is being restored from a backup. */
    public static void raise(HistoryImport into, AlarmMember alarm) {
        into.putMeta(alarmName(alarm), alarm.toByteString());
    }

    static void put(HistoryImport into, Member member) {
        into.putMeta(memberName(member.getID()), member.toByteString());
    }

    static void putRemoved(HistoryImport into, long id) {
        into.putMeta(name(REMOVED, id), ByteString.EMPTY);
    }

    static void lower(ApplyBatch batch, AlarmMember alarm) {
        batch.deleteMeta(alarmName(alarm));
    }

    private static Member decode(ByteString stored) {
        try {
            return Member.parseFrom(stored);
        } catch (InvalidProtocolBufferException malformed) {
            throw new CorruptStoreException("cannot decode a stored member record", malformed);
        }
    }

    private static ByteString memberName(long id) {
        return name(MEMBER, id);
    }

    private static ByteString name(ByteString prefix, long id) {
        return prefix.concat(ByteString.copyFromUtf8(HexFormat.of().toHexDigits(id)));
    }

    private static ByteString alarmName(AlarmMember alarm) {
        return ALARM.concat(ByteString.copyFromUtf8(
                String.format(Locale.ROOT, "%d/%016x", alarm.getAlarmValue(),
                        alarm.getMemberID())));
    }
}
