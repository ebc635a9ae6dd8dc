// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RecoveryPlan;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.util.List;

/** A {@link RecoveryPlan} as its host sends it. A later version may add fields at the end. Immutable. */
public record PlanSummary(long clusterId, long group, long member, int generation, long commit,
        EntryId last,
        List<Long> missing, List<Integer> abandonedGenerations) {

    public PlanSummary {
        missing = List.copyOf(missing);
        abandonedGenerations = List.copyOf(abandonedGenerations);
    }

    public static PlanSummary of(RaftHost host, RecoveryPlan plan) {
        return new PlanSummary(host.clusterId(), plan.group(), host.memberId(), plan.generation(),
                plan.commit(),
                plan.last(), plan.missing().stream().sorted().toList(),
                plan.abandonedGenerations());
    }

    public static PlanSummary read(FieldReader in) {
        return new PlanSummary(in.int64(), in.int64(), in.int64(), in.int32(), in.int64(),
                in.entryId(),
                in.list(AdminAnswers.COUNT_MAX, in::int64),
                in.list(AdminAnswers.COUNT_MAX, in::int32));
    }

    /** The host's answer: the plan's ID, which only the host computes, and then the fields for {@link #read}. */
    public Bytes answer() {
        return new FieldWriter().sizedBytes(Bytes.utf8(id().toString())).bytes(fields()).toBytes();
    }

    public PlanId id() {
        return new PlanId(member, generation, Frames.checksum(fields()));
    }

    private Bytes fields() {
        FieldWriter out = new FieldWriter().int64(clusterId).int64(group).int64(member)
                .int32(generation);
        return out.int64(commit).entryId(last).list(missing, out::int64)
                .list(abandonedGenerations, out::int32).toBytes();
    }
}
