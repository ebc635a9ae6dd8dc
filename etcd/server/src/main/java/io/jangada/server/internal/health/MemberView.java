// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import com.google.gson.Gson;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.cluster.Origin;
import java.util.List;
import java.util.stream.Stream;

/**
 * What one member knows of its cluster, without asking anybody. The components are the JSON fields of {@link #PATH}. IDs are hexadecimal.
 *
 * @param origin how the cluster began (ADR 14)
 * @param leader empty if the member knows none
 * @param members the voters and learners, sorted
 * @param lastTerm of the log's last entry
 */
public record MemberView(String name, String id, String cluster, String origin, String leader,
        List<String> members, long lastTerm, long lastIndex) {

    /** The route, on the client and metrics ports. */
    public static final String PATH = "/health/member";

    /** Copies the list. */
    public MemberView {
        members = List.copyOf(members);
    }

    /** A single member meets no peer, so its origin stays undecided. That counts as plain. */
    public static MemberView of(String name, long clusterId, Origin origin, RaftStatus status) {
        ConfState membership = status.confState();
        List<String> members = Stream
                .of(membership.voters(), membership.votersOutgoing(), membership.learners())
                .flatMap(List::stream).map(Long::toHexString).distinct().sorted().toList();
        return new MemberView(name, Long.toHexString(status.memberId()),
                Long.toHexString(clusterId),
                (origin.isUndecided() ? Origin.PLAIN : origin).toString(),
                status.leader() == 0 ? "" : Long.toHexString(status.leader()), members,
                status.last().term(), status.last().index());
    }

    /** Whether the log has an entry of a leader. Term 1 has no election (ADR 38). */
    public boolean hasEntries() {
        return lastTerm > 1;
    }

    /** The response's body. */
    public String json() {
        return new Gson().toJson(this) + "\n";
    }
}
