// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.grpc.BindableService;
import io.grpc.ServerStreamTracer;
import io.jangada.mvcc.WatchHub;
import io.jangada.network.Network;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.config.Versions;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.apply.MachineTimes;
import io.jangada.server.internal.audit.AuditLog;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Load;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The metrics of one member. Values that the member has anyway are read when the metrics are; the others are counted. Thread-safe. */
public final class ServerMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final GrpcMetrics grpc;
    private final Counter slowApplies = counter("etcd_server_slow_apply_total",
            "Batches of entries that took longer to apply than --warning-apply-duration.");
    private final Counter leaderChanges = counter("etcd_server_leader_changes_seen_total",
            "Observed leader changes.");
    private final Counter failedProposals = counter("etcd_server_proposals_failed_total",
            "Proposal attempts that were refused or whose outcome is unknown.");
    private final Counter snapshotsInstalled = counter(
            "jangada_server_snapshots_installed_total", "Snapshots installed from a leader.");
    private final Counter filteredMessages = Counter.builder()
            .name("jangada_server_peer_messages_filtered_total")
            .help("Raft messages from peers that this member dropped or rewrote, by reason.")
            .labelNames("reason").withoutExemplars().register(registry);
    /** Has etcd's buckets: they start at 1 ms and double. */
    private final Histogram walForces = Histogram.builder()
            .name("etcd_disk_wal_fsync_duration_seconds")
            .help("WAL write latency, including fsync.").classicOnly()
            .classicExponentialUpperBounds(0.001, 2, 14).withoutExemplars().register(registry);
    private final StoreMetrics store = new StoreMetrics(registry);
    private final ApplyMetrics machine = new ApplyMetrics(registry, slowApplies);
    private final Counter healthSuccesses = counter("etcd_server_health_success",
            "Successful /health checks.");
    private final Counter healthFailures = counter("etcd_server_health_failures",
            "Failed /health checks.");
    private final Gauge lastChecks = Gauge.builder().name("etcd_server_healthcheck")
            .help("1 if this /livez or /readyz check passed the last time it ran, otherwise 0.")
            .labelNames("type", "name").withoutExemplars().register(registry);
    private final Counter checks = Counter.builder().name("etcd_server_healthchecks_total")
            .help("/livez and /readyz checks, by status: success or error.")
            .labelNames("type", "name", "status")
            .withoutExemplars().register(registry);
    /** Written by the log's loop. */
    private final LongAdder walBytes = new LongAdder();
    private boolean hasProcessMetrics;
    /** The services whose series are not created yet. The server loop sets them, and must not wait for a scrape. */
    private final AtomicReference<List<BindableService>> services = new AtomicReference<>(
            List.of());

    /**
     * The metrics before there is a member; all counters are 0.
     *
     * @param areCallsTimed whether there is a histogram of the duration of calls
     */
    public ServerMetrics(boolean areCallsTimed) {
        grpc = new GrpcMetrics(registry, areCallsTimed);
        // These reasons show an ignored peer. An alert on their rate needs a series that starts at 0.
        Stream.of("refused-run", "unproven-log").forEach(filteredMessages::initLabelValues);
        Gauge.builder().name("etcd_server_version")
                .help("Always 1, labeled with the etcd API version.")
                .labelNames("server_version").withoutExemplars().register(registry)
                .labelValues(Versions.ETCD).set(1);
        Gauge.builder().name("etcd_cluster_version")
                .help("Always 1, labeled with the cluster's etcd version.")
                .labelNames("cluster_version")
                .withoutExemplars().register(registry)
                .labelValues(Versions.CLUSTER.substring(0, Versions.CLUSTER.lastIndexOf('.')))
                .set(1);
        total("etcd_mvcc_range_total", "Range requests received by this member.", grpc::ranges);
        gauge("etcd_disk_wal_write_bytes_total", "Bytes written to the WAL.", walBytes::sum);
    }

    /** Counts calls, for the gRPC server. */
    public ServerStreamTracer.Factory grpc() {
        return grpc;
    }

    /** The metrics of the store. */
    public StoreMetrics store() {
        return store;
    }

    /** Measures how long requests take to be applied. */
    public MachineTimes<ApplyResult> machine() {
        return machine;
    }

    /** Counts an answer of {@code /health}. */
    public void healthTold(boolean isHealthy) {
        (isHealthy ? healthSuccesses : healthFailures).inc();
    }

    /** Counts one {@code check} of the {@code probe} livez or readyz (etcd: recordMetrics). */
    public void checked(String probe, String check, boolean passed) {
        lastChecks.labelValues(probe, check).set(passed ? 1 : 0);
        checks.labelValues(probe, check, passed ? "success" : "error").inc();
    }

    /** Another member has become the leader. */
    public void leaderChanged() {
        leaderChanges.inc();
    }

    /** Counts events of the host; the host's loops call it. */
    public RaftMetrics raft() {
        return new RaftMetrics() {
            @Override
            public void proposalEnded(long group, ProposalEnd end, Duration latency) {
                if (end != ProposalEnd.APPLIED) {
                    failedProposals.inc();
                }
            }

            @Override
            public void walForced(Duration duration) {
                walForces.observe(duration.toNanos() / NANOS_PER_SECOND);
            }

            @Override
            public void walWritten(long bytes) {
                walBytes.add(bytes);
            }

            @Override
            public void snapshotInstalled(long group, long index) {
                snapshotsInstalled.inc();
            }

            @Override
            public void messageFiltered(long group, String reason) {
                filteredMessages.labelValues(reason).inc();
            }
        };
    }

    /** Adds the metrics of {@code member} and {@code network}. Call it once. */
    public void attach(LocalMember member, Network network) {
        Gauge.builder().name("etcd_server_id")
                .help("Always 1, labeled with the hexadecimal member ID.")
                .labelNames("server_id").withoutExemplars().register(registry)
                .labelValues(Long.toHexString(member.memberId())).set(1);
        raft(member);
        store(member);
        total("jangada_audit_lines_written_total", "Lines written to --audit-log.",
                () -> member.auditLog().map(AuditLog::writtenCount).orElse(0L));
        total("jangada_audit_lines_dropped_total",
                "Lines dropped because the output of --audit-log was too slow, or failed.",
                () -> member.auditLog().map(AuditLog::droppedCount).orElse(0L));
        disk("jangada_disk_available_bytes",
                "Usable free space on the data or WAL file system.",
                member,
                File::getUsableSpace);
        disk("jangada_disk_size_bytes", "Total size of the data or WAL file system.", member,
                File::getTotalSpace);
        new PeerMetrics(registry, network, Long.toHexString(member.memberId())).register();
    }

    /** Adds the metrics of leases, users and the store's keys. Call it once. */
    public void attach(LocalMember member, LeaseKeeper leases, AuthStore auth) {
        total("etcd_debugging_lease_renewed_total",
                "Lease renewals that this member handled as the leader.",
                leases::renewals);
        total("etcd_debugging_server_lease_expired_total",
                "Expired leases revoked by this member.", leases::expirations);
        gauge("etcd_debugging_auth_revision",
                "Current auth revision, which increases when users or roles change.",
                () -> auth.state().revision());
        GaugeWithCallback.builder()
                .name(ExpositionText.registered("etcd_debugging_mvcc_keys_total"))
                .help("Keys at the latest revision.")
                .callback(gauge -> member.store().keys()
                        .ifPresent(keys -> gauge.call((double) keys)))
                .register(registry);
        CorruptionConfig corruption = member.config().corruption();
        Gauge gates = Gauge.builder().name("etcd_server_feature_enabled")
                .help("1 if the feature gate is enabled, otherwise 0. Gates that have no effect in Jangada are not listed.")
                .labelNames("name", "stage").withoutExemplars().register(registry);
        gates.labelValues("CompactHashCheck", "ALPHA").set(corruption.compactHashCheck() ? 1 : 0);
        gates.labelValues("InitialCorruptCheck", "ALPHA").set(corruption.initialCheck() ? 1 : 0);
        gates.labelValues("LeaseCheckpoint", "ALPHA").set(leases.storesCheckpoints() ? 1 : 0);
    }

    /** Adds the methods of {@code served}, with the value 0. Call it once. */
    public void attach(List<BindableService> served) {
        services.set(served);
    }

    /** Adds the metrics of watchers and their streams. Call it once. */
    public void attach(WatchHub hub, IntSupplier streams) {
        gauge("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.",
                streams::getAsInt);
        gauge("etcd_debugging_mvcc_watcher_total",
                "Active watchers, including those that the Lock and Election services use internally.",
                () -> hub.figures().watchers());
        gauge("etcd_debugging_mvcc_slow_watcher_total",
                "Watchers that are replaying history or have a stalled client.",
                () -> hub.figures().slow());
        total("etcd_debugging_mvcc_events_total",
                "Watch events sent. An event counts once for each watcher that receives it.",
                () -> hub.figures().eventsTold());
        gauge("etcd_debugging_mvcc_pending_events_total",
                "Unsent watch events.", () -> hub.figures().eventsPending());
    }

    /** Adds a gauge with the level of each check of the member's health, by the check's name. Call it once. */
    public void attachHealth(Supplier<Map<String, Integer>> levels) {
        GaugeWithCallback.builder().name("jangada_server_health")
                .help("Health check result: 0 healthy, 1 warning, 2 problem.")
                .labelNames("check")
                .callback(gauge -> levels.get().forEach((check, level) -> gauge.call(level, check)))
                .register(registry);
    }

    /** Adds the cluster's ID and origin. Call it once. */
    public void attachOrigin(long clusterId, Supplier<Origin> current) {
        GaugeWithCallback.builder().name("jangada_server_origin")
                .help("Always 1, labeled with the hexadecimal cluster ID, how the cluster was created (for"
                        + " example by a restore), and the history ID if the member has one. Absent while the origin is unknown.")
                .labelNames("cluster_id", "origin", "history")
                .callback(gauge -> {
                    Origin origin = current.get();
                    if (!origin.isUndecided()) {
                        gauge.call(1, Long.toHexString(clusterId), origin.describeBeginning(),
                                origin.history() == 0 ? "" : Long.toHexString(origin.history()));
                    }
                })
                .register(registry);
    }

    /** Adds the lag of a standby, which is empty while it is unknown. Call it once. */
    public void attachStandby(Supplier<Optional<Duration>> lag) {
        GaugeWithCallback.builder().name("jangada_server_standby_lag_seconds")
                .help("Time since this standby cluster was last in sync with its source cluster. NaN if unknown,"
                        + " and 0 if the cluster is not a standby.")
                .callback(gauge -> gauge.call(
                        lag.get().map(known -> (double) known.toSeconds()).orElse(Double.NaN)))
                .register(registry);
    }

    /** Adds the metrics of the scheduler's lanes. Call it once. */
    public void attachLoad(Supplier<Load> load) {
        registry.register(new LaneMetrics(load));
    }

    private void raft(LocalMember member) {
        gauge("etcd_server_has_leader", "1 while a leader is known.",
                () -> member.status().leader() == 0 ? 0 : 1);
        gauge("etcd_server_is_leader", "1 while this member is the leader.",
                () -> member.status().isLeader() ? 1 : 0);
        gauge("etcd_server_is_learner", "1 while this member is a learner.", () -> member
                .status().confState().learners().contains(member.memberId()) ? 1 : 0);
        gauge("etcd_server_proposals_committed_total", "Last committed index.",
                () -> member.status().commit());
        gauge("etcd_server_proposals_applied_total", "Last applied index.",
                () -> member.status().applied());
        gauge("etcd_server_proposals_pending", "Pending proposals.",
                () -> member.status().pendingProposals());
        gauge("jangada_server_reads_pending", "Pending linearizable reads.",
                () -> member.status().pendingReads());
        total("etcd_server_read_indexes_failed_total",
                "Refused read index requests for linearizable reads.",
                member::readIndexFailures);
        total("etcd_server_slow_read_indexes_total",
                "Linearizable reads slower than 500 ms.",
                member::slowReadIndexes);
        gauge("jangada_server_raft_term", "Current Raft term.", () -> member.status().term());
    }

    private void store(LocalMember member) {
        gauge("etcd_server_quota_backend_bytes",
                "Database size limit, as set by --quota-backend-bytes.",
                () -> member.config().quotaBackendBytes());
        gauge("etcd_mvcc_db_total_size_in_bytes",
                "Largest in-use database size since the last startup, snapshot installation or defragmentation.",
                () -> member.store().dbSizeBytes());
        gauge("etcd_mvcc_db_total_size_in_use_in_bytes",
                "Uncompressed size of all stored key revisions and leases. The quota applies to this size.",
                () -> member.store().dbSizeInUseBytes());
        gauge("jangada_mvcc_db_size_needed_in_bytes",
                "Size in use that the member will not free by itself: with --auto-compaction-mode=size, the current keys and the leases, or 0 until the member has measured them; otherwise all of it.",
                () -> member.config().compactsBySize()
                        ? member.store().measuredCurrentBytes()
                        : member.store().dbSizeInUseBytes());
        gauge("jangada_mvcc_db_disk_size_in_bytes",
                "Compressed database size on disk, plus data that has not been flushed to disk yet.",
                () -> member.store().diskBytes());
        total("etcd_debugging_mvcc_db_compaction_keys_total",
                "Key revisions deleted by compaction.",
                () -> member.store().compactedRows());
        gauge("etcd_debugging_mvcc_current_revision", "Current revision.",
                () -> member.store().revision());
        gauge("etcd_debugging_mvcc_compact_revision", "Last compaction revision.",
                () -> member.store().compactRevision());
    }

    private void disk(String name, String help, LocalMember member, ToDoubleFunction<File> bytes) {
        GaugeWithCallback.builder().name(name).help(help).labelNames("directory")
                .callback(gauge -> {
                    gauge.call(bytes.applyAsDouble(member.config().dataDir().toFile()), "data");
                    gauge.call(bytes.applyAsDouble(member.config().walDir().toFile()), "wal");
                }).register(registry);
    }

    private Counter counter(String name, String help) {
        return Counter.builder().name(name).help(help).withoutExemplars().register(registry);
    }

    private void gauge(String name, String help, Figure figure) {
        GaugeWithCallback.builder().name(ExpositionText.registered(name)).help(help)
                .callback(gauge -> gauge.call((double) figure.now())).register(registry);
    }

    private void total(String name, String help, Figure figure) {
        CounterWithCallback.builder().name(name).help(help)
                .callback(counter -> counter.call((double) figure.now())).register(registry);
    }

    /** A value at this moment. */
    @FunctionalInterface
    private interface Figure {
        long now();
    }

    /** The figures whose names {@code isWanted} accepts. */
    public MetricSnapshots some(Predicate<String> isWanted) {
        return registry.scrape(isWanted);
    }

    /** All metrics in Prometheus' text format, version 0.0.4. */
    public synchronized byte[] text() {
        if (!hasProcessMetrics) {
            // Only registered at the first request, since this takes longer than the rest of a start.
            hasProcessMetrics = true;
            RuntimeMetrics.register(registry);
            ProcessMetrics.register(registry);
        }
        grpc.begin(services.getAndSet(List.of()).stream().flatMap(
                one -> one.bindService().getServiceDescriptor().getMethods().stream()));
        return ExpositionText.of(registry.scrape()).getBytes(StandardCharsets.UTF_8);
    }
}
