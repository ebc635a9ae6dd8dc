// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.grpc.BindableService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.jangada.mvcc.WatchHub;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.auth.AccessGuard;
import io.jangada.server.auth.AuthStore;
import io.jangada.server.auth.CertificateUser;
import io.jangada.server.auth.Passwords;
import io.jangada.server.auth.Tokens;
import io.jangada.server.auth.internal.ConsoleCertificate;
import io.jangada.server.backup.SnapshotStreams;
import io.jangada.server.calls.internal.LazyMember;
import io.jangada.server.calls.internal.ReaderGuard;
import io.jangada.server.concurrency.ElectionService;
import io.jangada.server.concurrency.LockService;
import io.jangada.server.concurrency.QueueAccess;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.corruption.CorruptionChecker;
import io.jangada.server.grpc.ApiVersionGuard;
import io.jangada.server.grpc.AuthService;
import io.jangada.server.grpc.Authentication;
import io.jangada.server.grpc.ClusterService;
import io.jangada.server.grpc.CorruptGuard;
import io.jangada.server.grpc.HealthService;
import io.jangada.server.grpc.KvService;
import io.jangada.server.grpc.LeaderGuard;
import io.jangada.server.grpc.LearnerGuard;
import io.jangada.server.grpc.LeaseService;
import io.jangada.server.grpc.LongRanges;
import io.jangada.server.grpc.MaintenanceService;
import io.jangada.server.grpc.Quota;
import io.jangada.server.grpc.SlowRequests;
import io.jangada.server.grpc.TraceService;
import io.jangada.server.internal.health.ReportService;
import io.jangada.server.internal.lifecycle.Guards.Guard;
import io.jangada.server.internal.space.SpaceService;
import io.jangada.server.internal.standby.StandbyGuard;
import io.jangada.server.internal.standby.StandbyService;
import io.jangada.server.leader.LeaderCalls;
import io.jangada.server.member.LocalMember;
import io.jangada.server.trace.Sampler;
import io.jangada.server.trace.Timelines;
import io.jangada.server.trace.Traces;
import io.jangada.server.watch.WatchService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The services that clients can call on a member, and the interceptors that check each call. The starting thread creates them. */
final class ClientServices implements AutoCloseable {
    private final List<BindableService> services;
    private final Guards guards;
    private final AccessGuard access;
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
     * @param corrupt stops a member with a CORRUPT alarm from serving
     * @param standby refuses some calls while the cluster is a standby
     * @param corruption has the hashes of compacted history
     * @param peers asks the other members
     * @param traces the timelines of requests
     * @param timelines makes them
     * @param sampler chooses calls for distributed tracing
     * @param reports tells the member's judgement of its health
     * @param lazy learns of readers
     */
    record Parts(LocalMember member, AuthStore auth, Tokens tokens, LeaderCalls leader,
            CorruptGuard corrupt, StandbyGuard standby,
            CorruptionChecker corruption, LeaderCalls.Peers peers, Traces traces,
            Timelines timelines, Sampler sampler, ReportService reports, LazyMember lazy) {}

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
        LeaseService lease = new LeaseService(member, quota, platform.newRandom(),
                parts.leader());
        ranges = new LongRanges();
        space = SpaceService.start(member, platform.newRandom());
        access = new AccessGuard(auth, member.store(), parts.tokens(),
                member::readIndex,
                config.tls().users() == TlsConfig.CertificateUse.USER
                        ? call -> CertificateUser.of(call).or(ConsoleCertificate::current)
                        : call -> Optional.empty());
        KvService kv = new KvService(member, quota, ranges, access, threads.clientLoops());
        EventLoop watches = new RequestLoop(threads.watchLoop());
        watch = new WatchService(member, hub, watches, access);
        auth.onChange(watch::lookAgain);
        auth.onChange(() -> threads.serverLoop().execute(access::lookAgain));
        QueueAccess queues = new QueueAccess(member, hub, watches, kv, lease, access);
        services = List.of(kv, lease, watch,
                new AuthService(member, auth, passwords, authentication),
                new LockService(queues), new ElectionService(queues),
                new ClusterService(member, platform.wallClock(), parts.leader()),
                new MaintenanceService(member, snapshots,
                        parts.corruption()::hashBeforeCompaction),
                new HealthService(member), new StandbyService(member, auth),
                new TraceService(parts.traces(), access),
                parts.reports().service(access::isRoot, space),
                ProtoReflectionServiceV1.newInstance());
        parts.lazy().start(() -> watch.streamCount() > 0 || hub.figures().watchers() > 0);
        guards = newGuards(parts, access, threads);
    }

    private static Guards newGuards(Parts parts, AccessGuard access, ServerThreads threads) {
        LocalMember member = parts.member();
        BooleanSupplier hasLeader = () -> member.status().leader() != 0;
        var slow = new SlowRequests(member.config().limits().warningRequestDuration(),
                threads.clock()::nanos, parts.timelines(), parts.sampler());
        var leader = new LeaderGuard(threads.requestLoop(), hasLeader,
                Duration.ofMillis(member.config().electionTimeoutMillis()));
        var reader = new ReaderGuard(parts.lazy()::read, () -> parts.auth().state().enabled());
        return new Guards(List.of(
                Guard.always(slow),
                Guard.ifUnusual(leader),
                Guard.always(new ApiVersionGuard()),
                Guard.ifUnusual(new LearnerGuard(member::isLearner)),
                Guard.always(parts.standby()),
                Guard.ifUnusual(parts.corrupt()),
                new Guard(reader, ReaderGuard::isReader),
                Guard.always(access)),
                () -> hasLeader.getAsBoolean() && !member.isLearner() && !parts.corrupt().isSet());
    }

    List<BindableService> services() {
        return services;
    }

    Guards guards() {
        return guards;
    }

    /** Knows the users of calls. */
    AccessGuard access() {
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
