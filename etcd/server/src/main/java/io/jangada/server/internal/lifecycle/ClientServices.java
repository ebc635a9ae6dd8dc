// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.jangada.mvcc.WatchHub;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.internal.admission.CallPermit;
import io.jangada.server.internal.admission.FrontDoor;
import io.jangada.server.internal.admission.OpenStreams;
import io.jangada.server.internal.admission.RequestTimer;
import io.jangada.server.internal.admission.Restrictions;
import io.jangada.server.internal.admission.ServingMember;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.CertificateUser;
import io.jangada.server.internal.auth.ConsoleCertificate;
import io.jangada.server.internal.auth.Passwords;
import io.jangada.server.internal.auth.Tokens;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.corruption.CorruptionChecker;
import io.jangada.server.internal.duties.LazyMember;
import io.jangada.server.internal.etcdfiles.SnapshotStreams;
import io.jangada.server.internal.health.ReportService;
import io.jangada.server.internal.kv.LongRanges;
import io.jangada.server.internal.kv.Quota;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.locks.ElectionService;
import io.jangada.server.internal.locks.LockService;
import io.jangada.server.internal.locks.QueueAccess;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.rpc.AuthService;
import io.jangada.server.internal.rpc.Authentication;
import io.jangada.server.internal.rpc.ClusterService;
import io.jangada.server.internal.rpc.HealthService;
import io.jangada.server.internal.rpc.KvService;
import io.jangada.server.internal.rpc.LeaseService;
import io.jangada.server.internal.rpc.MaintenanceService;
import io.jangada.server.internal.rpc.SpaceService;
import io.jangada.server.internal.rpc.StandbyService;
import io.jangada.server.internal.rpc.TraceService;
import io.jangada.server.internal.trace.Sampler;
import io.jangada.server.internal.trace.Timelines;
import io.jangada.server.internal.trace.TraceStore;
import io.jangada.server.internal.watch.WatchService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The services that clients can call on a member, behind its front door. The starting thread creates them. */
final class ClientServices implements AutoCloseable {
    private final List<ServerServiceDefinition> services;
    private final AccessControl access;
    private final Passwords passwords;
    private final SnapshotStreams snapshots;
    private final WatchService watch;
    private final LongRanges ranges;
    private final SpaceService space;

    /**
     * The objects that a member's services share.
     *
     * @param member the member that is served
     * @param auth users and roles
     * @param tokens authenticate the callers
     * @param leader answers questions that only the leader can answer
     * @param restrictions stop a corrupt member or a standby from serving some methods
     * @param corruption has the hashes of compacted history
     * @param peers asks the other members
     * @param traces the timelines of requests
     * @param timelines makes them
     * @param sampler chooses calls for distributed tracing
     * @param reports tells the member's judgement of its health
     * @param lazy learns of readers
     * @param origin how the cluster began
     */
    record Parts(LocalMember member, AuthStore auth, Tokens tokens, LeaderCalls leader,
            Restrictions restrictions,
            CorruptionChecker corruption, LeaderCalls.Peers peers, TraceStore traces,
            Timelines timelines, Sampler sampler, ReportService reports, LazyMember lazy,
            Supplier<Origin> origin) {}

    /** The services of a member. {@code hub} runs on the watch loop. */
    ClientServices(Parts parts, WatchHub hub, ServerThreads threads, Platform platform) {
        LocalMember member = parts.member();
        AuthStore auth = parts.auth();
        ServerConfig config = member.config();
        passwords = platform.workers().newPasswords(config.auth().bcryptCost());
        snapshots = new SnapshotStreams(member);
        Authentication authentication = new Authentication(member, auth, passwords,
                parts.tokens());
        Quota quota = new Quota(member);
        quota.start();
        LeaseService lease = new LeaseService(member, quota, platform.newRandom(),
                parts.leader());
        ranges = new LongRanges();
        space = SpaceService.start(member, platform.newRandom());
        access = new AccessControl(auth, member.store(), parts.tokens(), member::readIndex);
        KvService kv = new KvService(member, quota, ranges, access, threads.clientLoops());
        EventLoop watches = new RequestLoop(threads.watchLoop());
        watch = new WatchService(member, hub, watches, access);
        auth.onChange(watch::lookAgain);
        auth.onChange(
                () -> threads.serverLoop().execute(parts.restrictions().streams()::endUnpermitted));
        QueueAccess queues = new QueueAccess(member, hub, watches, kv, lease);
        services = Stream.of(Handlers.of(kv),
                Handlers.of(lease),
                Handlers.of(watch),
                Handlers.of(new AuthService(member, auth, passwords, authentication)),
                Handlers.of(new LockService(queues)),
                Handlers.of(new ElectionService(queues)),
                Handlers.of(new ClusterService(member, platform.wallClock(), parts.leader())),
                Handlers.of(new MaintenanceService(member, snapshots,
                        parts.corruption()::hashBeforeCompaction)),
                new HealthService(member).bindService(),
                Handlers.of(new StandbyService(member, auth, parts.origin(), platform.newRandom())),
                new TraceService(parts.traces(), access).bindService(),
                parts.reports().service(access::isRoot, space),
                ProtoReflectionServiceV1.newInstance().bindService())
                .map(newDoor(parts, access)::guard).toList();
        parts.lazy().start(() -> watch.streamCount() > 0 || hub.figures().watchers() > 0);
    }

    private static FrontDoor newDoor(Parts parts, AccessControl access) {
        LocalMember member = parts.member();
        var state = new ServingMember(member, parts.restrictions(), parts.auth(), parts.lazy());
        var timer = new RequestTimer(member.config().limits().warningRequestDuration(),
                member::nanos, parts.timelines(), parts.sampler());
        OpenStreams streams = parts.restrictions().streams();
        streams.monitorLeader(member.loop(), state::hasLeader,
                Duration.ofMillis(member.config().electionTimeoutMillis()));
        Permit.Source permits = CallPermit.source(access,
                timing -> (caughtUp, failed) -> member
                        .readIndex(RequestContext.timedBy(timing), caughtUp, failed),
                commonName(member.config()));
        return new FrontDoor(state, permits, timer,
                member.auditLog().<Audit.Source>map(log -> log).orElse(Audit.Source.OFF), streams);
    }

    private static Function<ServerCall<?, ?>, Optional<String>> commonName(ServerConfig config) {
        return config.tls().users() == TlsConfig.CertificateUse.USER
                ? call -> CertificateUser.of(call).or(() -> ConsoleCertificate.of(call))
                : _ -> Optional.empty();
    }

    List<ServerServiceDefinition> services() {
        return services;
    }

    /** Knows the users of calls. */
    AccessControl access() {
        return access;
    }

    /** The number of open watch streams. Any thread. */
    int watchStreamCount() {
        return watch.streamCount();
    }

    @Override
    public void close() {
        snapshots.close();
        ranges.close();
        space.close();
        passwords.close();
    }
}
