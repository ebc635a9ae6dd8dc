// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.micrometer;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.FollowerDetails;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** The gauges for the {@link GroupDetails} of one node. Those of the followers come and go with the members. Thread-safe: one lock. */
final class DetailGauges implements RaftObserver {
    private static final String PROBLEM = "jangada.problem";
    private static final String LAG = "jangada.follower.lag";
    private static final String CONTACT = "jangada.follower.contact";
    private static final List<String> KINDS = List.of(GroupProblem.FAILED, GroupProblem.STOPPED,
            GroupProblem.REMOVED, GroupProblem.NO_STATE, GroupProblem.NO_LEADER,
            GroupProblem.LOST_DATA, GroupProblem.DISK_FULL, GroupProblem.DISK_HANGS,
            GroupProblem.LOG_UNREADABLE, GroupProblem.DISK_LOW, GroupProblem.SAVE_FAILED,
            GroupProblem.OUTNUMBERED, GroupProblem.NO_PROGRESS, GroupProblem.OLDER_PEER,
            GroupProblem.APPLY_HANGS, GroupProblem.APPLY_BLOCKED, GroupProblem.MEMBERS_DIFFER,
            GroupProblem.FOUNDER_MISSING, GroupProblem.OTHER_HISTORY);

    private final MeterRegistry registry;
    private final Tags tags;
    private final RaftNode<?> node;
    private final List<Meter> ofFollowers = new ArrayList<>();
    private boolean leads;

    DetailGauges(MeterRegistry registry, Tags tags, RaftNode<?> node) {
        this.registry = registry;
        this.tags = tags;
        this.node = node;
    }

    /** Replaces the gauges of the group's former node. This does not open a prepared host. */
    void register() {
        registry.find(PROBLEM).tags(tags).gauges().forEach(registry::remove);
        for (String kind : KINDS) {
            Gauge.builder(PROBLEM, node,
                    one -> one.details().problems().stream()
                            .anyMatch(problem -> problem.kind().equals(kind)) ? 1 : 0)
                    .tags(tags.and("kind", kind)).description("Whether the member has this problem")
                    .register(registry);
        }
        node.addObserver(this);
    }

    @Override
    public void leadershipBegan(long term) {
        follow(node.members());
    }

    @Override
    public void leadershipEnded(long term) {
        follow(List.of());
    }

    @Override
    public synchronized void membershipChanged(ConfState confState, Optional<ConfChange> change) {
        if (leads) {
            follow(node.members());
        }
    }

    private synchronized void follow(List<Member> members) {
        leads = !members.isEmpty();
        ofFollowers.forEach(registry::remove);
        ofFollowers.clear();
        members.stream().map(Member::id).filter(id -> id != node.status().memberId())
                .forEach(id -> {
                    ofFollowers.add(gauge(LAG, id, follower -> (double) follower.lagEntries())
                            .description("Follower lag, in entries").register(registry));
                    ofFollowers.add(
                            gauge(CONTACT, id, follower -> follower.sinceContact().toMillis() / 1e3)
                                    .baseUnit("seconds")
                                    .description(
                                            "Time since the leader last heard from the follower")
                                    .register(registry));
                });
    }

    private Gauge.Builder<RaftNode<?>> gauge(String name, long member,
            ToDoubleFunction<FollowerDetails> value) {
        return Gauge
                .<RaftNode<?>>builder(name, node,
                        one -> one.details().followers().stream()
                                .filter(follower -> follower.memberId() == member)
                                .mapToDouble(value).findFirst().orElse(Double.NaN))
                .tags(tags.and("follower", Long.toHexString(member)));
    }
}
