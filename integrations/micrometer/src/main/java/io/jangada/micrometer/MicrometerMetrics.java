// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.micrometer;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.HostStatus;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records a host's measurements in a {@link MeterRegistry}. Pass it to
 * {@link io.jangada.raftnode.RaftHostBuilder#metrics}, and {@linkplain #watch(RaftHost) watch the host}.
 *
 * <p>The first ten groups have timers and counters of their own, and so has each group that you {@linkplain #watch(long, RaftNode) watch}.
 * All others share those with the tag {@code group=other}. So the number of time series does not grow with the number of groups.
 *
 * <p>Thread-safe: meters are, and a concurrent map holds those of the groups.
 */
public final class MicrometerMetrics implements RaftMetrics {
    private static final int UNWATCHED_GROUPS_MAX = 10;

    private final MeterRegistry registry;
    private final Tags tags;
    private final Timer forces;
    private final Counter written;
    private final Map<Long, GroupMeters> groups = new ConcurrentHashMap<>();
    /** Written once under this object's lock, read by any thread. */
    private volatile @Nullable GroupMeters others;

    private record GroupMeters(Map<ProposalEnd, Timer> proposals, Counter leaderChanges,
            Counter taken, Counter failed, Counter installed) {}

    /** Meters without further tags, for the only host of {@code registry}. */
    public MicrometerMetrics(MeterRegistry registry) {
        this(registry, Tags.empty());
    }

    /** Meters with {@code tags}, which tell hosts apart that share {@code registry}. */
    public MicrometerMetrics(MeterRegistry registry, Tags tags) {
        this.registry = requireNonNull(registry, "registry");
        this.tags = requireNonNull(tags, "tags");
        this.forces = Timer.builder("jangada.wal.forces").tags(tags)
                .description("WAL write latency, including fsync").register(registry);
        this.written = Counter.builder("jangada.wal.written").tags(tags).baseUnit("bytes")
                .description("Bytes written to the log").register(registry);
    }

    /** Adds gauges that count the groups of {@code host}. They replace those of a former host. */
    public void watch(RaftHost host) {
        requireNonNull(host, "host");
        count("jangada.groups.running", host, HostStatus::groups);
        count("jangada.groups.leading", host, HostStatus::leaders);
        count("jangada.groups.leaderless", host, HostStatus::leaderless);
        count("jangada.groups.awake", host, HostStatus::awake);
        count("jangada.groups.abstaining", host, HostStatus::abstaining);
        count("jangada.groups.failed", host, HostStatus::failed);
        count("jangada.groups.hung", host, HostStatus::hung);
        count("jangada.groups.differing", host, HostStatus::differing);
    }

    /** Gives {@code group} meters of its own, and gauges for the status of {@code node}. They replace those of the group's former node. */
    public void watch(long group, RaftNode<?> node) {
        requireNonNull(node, "node");
        GroupMeters _ = ownMeters(group);
        gauge("jangada.leader.known", group, node,
                status -> !status.stopped() && status.leader() != 0 ? 1 : 0);
        gauge("jangada.leading", group, node,
                status -> !status.stopped() && status.isLeader() ? 1 : 0);
        gauge("jangada.stopped", group, node, status -> status.stopped() ? 1 : 0);
        gauge("jangada.term", group, node, status -> (double) status.term());
        gauge("jangada.index.committed", group, node, status -> (double) status.commit());
        gauge("jangada.index.applied", group, node, status -> (double) status.applied());
        gauge("jangada.pending.proposals", group, node, RaftStatus::pendingProposals);
        gauge("jangada.pending.reads", group, node, RaftStatus::pendingReads);
        new DetailGauges(registry, tags(group), node).register();
    }

    private void count(String name, RaftHost host, ToDoubleFunction<HostStatus> value) {
        registry.find(name).tags(tags).gauges().forEach(registry::remove);
        Gauge.builder(name, host, one -> value.applyAsDouble(one.status())).tags(tags)
                .register(registry);
    }

    private void gauge(String name, long group, RaftNode<?> node,
            ToDoubleFunction<RaftStatus> value) {
        registry.find(name).tags(tags(group)).gauges().forEach(registry::remove);
        Gauge.builder(name, node, one -> value.applyAsDouble(one.status())).tags(tags(group))
                .register(registry);
    }

    @Override
    public void proposalEnded(long group, ProposalEnd end, Duration latency) {
        requireNonNull(meters(group).proposals().get(end)).record(latency);
    }

    @Override
    public void walForced(Duration duration) {
        forces.record(duration);
    }

    @Override
    public void walWritten(long bytes) {
        written.increment((double) bytes);
    }

    @Override
    public void leaderChanged(long group, long leader, long term) {
        if (leader != 0) {
            meters(group).leaderChanges().increment();
        }
    }

    @Override
    public void snapshotTaken(long group, long index) {
        meters(group).taken().increment();
    }

    @Override
    public void snapshotFailed(long group) {
        meters(group).failed().increment();
    }

    @Override
    public void snapshotInstalled(long group, long index) {
        meters(group).installed().increment();
    }

    @Override
    public void messageFiltered(long group, String reason) {
        registry.counter("jangada.messages.filtered", tags.and("reason", reason)).increment();
    }

    private GroupMeters meters(long group) {
        GroupMeters known = groups.get(group);
        if (known != null) {
            return known;
        }
        GroupMeters shared = others;
        return shared != null ? shared : firstMeters(group);
    }

    private synchronized GroupMeters firstMeters(long group) {
        if (groups.size() < UNWATCHED_GROUPS_MAX || groups.containsKey(group)) {
            return ownMeters(group);
        }
        if (others == null) {
            others = register(tags.and("group", "other"));
        }
        return others;
    }

    private GroupMeters ownMeters(long group) {
        return groups.computeIfAbsent(group, _ -> register(tags(group)));
    }

    private GroupMeters register(Tags own) {
        Map<ProposalEnd, Timer> proposals = new EnumMap<>(ProposalEnd.class);
        for (ProposalEnd end : ProposalEnd.values()) {
            proposals.put(end, Timer.builder("jangada.proposals")
                    .tags(own.and("result", end.name().toLowerCase(Locale.ROOT)))
                    .description("Proposal latency").register(registry));
        }
        return new GroupMeters(proposals, registry.counter("jangada.leader.changes", own),
                registry.counter("jangada.snapshots", own.and("result", "taken")),
                registry.counter("jangada.snapshots", own.and("result", "failed")),
                registry.counter("jangada.snapshots", own.and("result", "installed")));
    }

    private Tags tags(long group) {
        return tags.and("group", Long.toString(group));
    }
}
