// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.raft.RoleName;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.status.internal.Declaration;
import io.jangada.raftnode.status.internal.MemberDetails;
import io.jangada.raftnode.status.internal.StateChecksums;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Writes and reads the results of {@link AdminCall}s. A later version may add fields at the end of a result, and of each group's details. */
public final class AdminAnswers {
    /** A page with so many groups may have a successor. */
    public static final int PAGE_GROUPS_MAX = 200;
    static final int COUNT_MAX = 1 << 16;

    /**
     * Some groups of the host {@code memberId}, and where their members serve clients.
     *
     * @param rosters by group, where the members listen for peers; release 0.4.0 sends none
     */
    public record Page(long memberId, List<GroupDetails> groups, List<HostAddress> hosts,
            Map<Long, List<Member>> rosters) {}

    private AdminAnswers() {}

    public static Bytes encode(Page page) {
        FieldWriter out = new FieldWriter().int64(page.memberId());
        out.list(page.groups(), one -> out.sizedBytes(encode(one)))
                .list(page.hosts(), host -> host.write(out));
        if (!page.rosters().isEmpty()) {
            out.map(page.rosters(), roster -> out.list(roster, one -> AdminCall.write(one, out)));
        }
        return out.toBytes();
    }

    public static Bytes encode(ConfState members) {
        FieldWriter out = new FieldWriter();
        List.of(members.voters(), members.learners(), members.votersOutgoing(),
                members.learnersNext()).forEach(ids -> out.list(ids, out::int64));
        return out.flag(members.autoLeave()).toBytes();
    }

    public static Bytes encode(GroupExport export) {
        FieldWriter out = new FieldWriter().entryId(export.last()).int64(export.uncommittedCount());
        return (export.history() == 0 ? out : out.int64(export.history())).toBytes();
    }

    public static Bytes encode(StateComparison comparison) {
        FieldWriter out = new FieldWriter().int64(comparison.index());
        return out.map(comparison.checksums(), out::int64).set(comparison.missing(), out::int64)
                .toBytes();
    }

    public static Bytes encode(AppliedState snapshot) {
        return new FieldWriter().entryId(snapshot.last()).bytes(encode(snapshot.confState()))
                .toBytes();
    }

    public static Bytes encode(Declaration plan) {
        FieldWriter out = new FieldWriter().sizedBytes(Bytes.utf8(plan.id()))
                .int32(plan.generation());
        return out.list(plan.founders(), out::int64).list(plan.waiting(), out::int64)
                .list(plan.hosts(), out::int64).toBytes();
    }

    private static Bytes encode(GroupDetails details) {
        RaftStatus status = details.status();
        FieldWriter out = new FieldWriter().int64(details.group()).int32(details.generation())
                .int32(details.version());
        out.int64(status.memberId()).int64(status.leader()).int64(status.term())
                .sizedBytes(Bytes.utf8(status.role().name()));
        out.int64(status.commit()).int64(status.applied()).entryId(status.last())
                .int64(status.firstIndex()).bytes(encode(status.confState()));
        out.int32(status.pendingProposals()).int32(status.pendingReads()).flag(status.votes())
                .flag(status.stopped());
        out.list(details.followers(), one -> out.int64(one.memberId()).int64(one.match())
                .int64(one.lagEntries()).int64(one.sinceContact().toNanos()));
        return out.list(details.problems(), one -> out.sizedBytes(Bytes.utf8(one.kind()))
                .sizedBytes(Bytes.utf8(one.explanation()))).toBytes();
    }

    public static Page page(FieldReader in) {
        return new Page(in.int64(),
                in.list(PAGE_GROUPS_MAX, () -> details(new FieldReader(in.sizedBytes()))),
                in.list(COUNT_MAX, () -> HostAddress.read(in)),
                in.hasMore() ? in.map(PAGE_GROUPS_MAX, () -> roster(in)) : Map.of());
    }

    private static List<Member> roster(FieldReader in) {
        return in.list(COUNT_MAX, () -> AdminCall.member(in, COUNT_MAX));
    }

    public static ConfState members(FieldReader in) {
        return new ConfState(ids(in), ids(in), ids(in), ids(in), in.flag());
    }

    public static GroupExport export(FieldReader in) {
        return new GroupExport(in.entryId(), in.int64(), in.hasMore() ? in.int64() : 0);
    }

    public static StateComparison comparison(FieldReader in) {
        return new StateChecksums(in.int64(), in.map(COUNT_MAX, in::int64),
                in.set(COUNT_MAX, in::int64));
    }

    public static AppliedState snapshot(FieldReader in) {
        return new AppliedState(in.entryId(), members(in));
    }

    public static Declaration declaration(FieldReader in) {
        return new Declaration(in.sizedBytes().toUtf8(), in.int32(), ids(in), ids(in), ids(in));
    }

    private static GroupDetails details(FieldReader in) {
        return new MemberDetails(in.int64(), in.int32(), in.int32(),
                new RaftStatus(in.int64(), in.int64(), in.int64(),
                        RoleName.valueOf(in.sizedBytes().toUtf8()), in.int64(), in.int64(),
                        in.entryId(), in.int64(), members(in), in.int32(), in.int32(), in.flag(),
                        in.flag()),
                in.list(COUNT_MAX,
                        () -> new MemberDetails.Follower(in.int64(), in.int64(), in.int64(),
                                Duration.ofNanos(in.int64()))),
                in.list(COUNT_MAX, () -> new MemberDetails.Problem(in.sizedBytes().toUtf8(),
                        in.sizedBytes().toUtf8())));
    }

    private static List<Long> ids(FieldReader in) {
        return in.list(COUNT_MAX, in::int64);
    }
}
