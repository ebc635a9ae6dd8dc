// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmResponse;
import io.jangada.api.etcd.DefragmentRequest;
import io.jangada.api.etcd.DefragmentResponse;
import io.jangada.api.etcd.DowngradeInfo;
import io.jangada.api.etcd.DowngradeRequest;
import io.jangada.api.etcd.DowngradeRequest.DowngradeAction;
import io.jangada.api.etcd.DowngradeResponse;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.HashRequest;
import io.jangada.api.etcd.HashResponse;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.MoveLeaderRequest;
import io.jangada.api.etcd.MoveLeaderResponse;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.mvcc.KvHash;
import io.jangada.mvcc.MvccException;
import io.jangada.mvcc.ReadView;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.TransferResult;
import io.jangada.server.config.Versions;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.etcdfiles.SnapshotStreams;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.turns.ReaderTurn;
import io.jangada.server.internal.turns.ScheduledCall;
import io.jangada.server.internal.turns.Unary;
import io.jangada.server.internal.turns.Unexpected;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** The Maintenance service. */
public final class MaintenanceService {
    private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+(\\.\\d+)?");
    private static final int DEFRAGMENTS_WAITING_MAX = 16;

    private final LocalMember member;
    private final SnapshotStreams snapshots;
    private final LongFunction<Optional<CompletableFuture<KvHash>>> hashes;
    /** Runs one defragmentation at a time, apart from the readers. Its thread exists only while it is needed. */
    private final ThreadPoolExecutor defragmenter = new ThreadPoolExecutor(1, 1, 1,
            TimeUnit.SECONDS, new ArrayBlockingQueue<>(DEFRAGMENTS_WAITING_MAX),
            Thread.ofPlatform().daemon().name("defragment").factory());

    /**
     * Serves {@code member}.
     *
     * @param snapshots sends the whole state as a file
     * @param hashes the hash that HashKV gave before the history was compacted at a revision
     */
    public MaintenanceService(LocalMember member, SnapshotStreams snapshots,
            LongFunction<Optional<CompletableFuture<KvHash>>> hashes) {
        this.member = member;
        this.snapshots = snapshots;
        this.hashes = hashes;
        defragmenter.allowCoreThreadTimeOut(true);
    }

    public void status(RequestContext context, StatusRequest request,
            StreamObserver<StatusResponse> out) {
        RaftStatus status = member.status();
        long inUseBytes = member.store().dbSizeInUseBytes(); // Read first, so that it does not exceed the total size.
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(member.header(member.store().revision())).setVersion(Versions.ETCD)
                .setStorageVersion(Versions.STORAGE).setDbSize(member.store().dbSizeBytes())
                .setDbSizeInUse(inUseBytes)
                .setDbSizeQuota(Math.max(0, member.config().quotaBackendBytes()))
                .setLeader(status.leader()).setRaftIndex(status.commit())
                .setRaftTerm(status.term()).setRaftAppliedIndex(status.applied())
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
                .setIsLearner(member.isLearner());
        if (status.leader() == 0) {
            response.addErrors("etcdserver: no leader");
        }
        try (ReadView view = member.store().view()) {
            for (AlarmMember alarm : Members.alarms(view)) {
                response.addErrors(
                        "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:"
                                + alarm.getAlarm() + " ");
            }
        }
        out.onNext(response.build());
        out.onCompleted();
    }

    /** Frees the space of compacted revisions, and then answers. Other requests are served meanwhile. */
    public void defragment(RequestContext context, DefragmentRequest request,
            StreamObserver<DefragmentResponse> out) {
        run(defragmenter, out, () -> {
            member.store().defragment();
            out.onNext(DefragmentResponse.getDefaultInstance());
            out.onCompleted();
        });
    }

    public void hash(RequestContext context, HashRequest request,
            StreamObserver<HashResponse> out) {
        ReaderTurn.ask(ScheduledCall.of(member, context, out), Lane.LONG_READS,
                _ -> hashAll(out));
    }

    private void hashAll(StreamObserver<HashResponse> out) {
        CRC32C crc = new CRC32C();
        HashResponse.Builder response = HashResponse.newBuilder();
        try (ReadView view = member.store().view();
                OutputStream hashing = new CheckedOutputStream(OutputStream.nullOutputStream(),
                        crc)) {
            view.writeTo(hashing);
            response.setHeader(member.header(view.revision()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        out.onNext(response.setHash((int) crc.getValue()).build());
        out.onCompleted();
    }

    private static void run(Executor on, StreamObserver<?> out, Runnable task) {
        try {
            on.execute(Unexpected.guarded(task, out));
        } catch (RejectedExecutionException _) {
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
        }
    }

    /** The whole state, as a file for etcd's tools. */
    public void snapshot(RequestContext context, SnapshotRequest request,
            ServerCallStreamObserver<SnapshotResponse> out) {
        snapshots.start(context, out);
    }

    public void hashKV(RequestContext context, HashKVRequest request,
            StreamObserver<HashKVResponse> out) {
        ScheduledCall<HashKVResponse> call = ScheduledCall.of(member, context, out);
        var _ = hashes.apply(request.getRevision())
                .orElseGet(() -> CompletableFuture.failedFuture(new NoSuchElementException()))
                .whenComplete((hash, unknown) -> {
                    if (unknown == null) {
                        answer(hash, member.store().revision(), out);
                    } else {
                        ReaderTurn.ask(call, Lane.LONG_READS, _ -> hash(request, out));
                    }
                });
    }

    private void hash(HashKVRequest request, StreamObserver<HashKVResponse> out) {
        KvHash hash;
        try (ReadView view = member.store().view()) {
            hash = view.hashKv(request.getRevision());
        } catch (MvccException refused) {
            out.onError(Applier.error(refused).exception());
            return;
        }
        answer(hash, hash.currentRevision(), out);
    }

    private void answer(KvHash hash, long revision, StreamObserver<HashKVResponse> out) {
        out.onNext(HashKVResponse.newBuilder().setHeader(member.header(revision))
                .setHash((int) hash.hash()).setCompactRevision(hash.compactRevision())
                .setHashRevision(hash.hashRevision()).build());
        out.onCompleted();
    }

    public void alarm(RequestContext context, AlarmRequest request,
            StreamObserver<AlarmResponse> out) {
        member.propose(context,
                InternalRaftRequest.newBuilder().setAlarm(request).build(),
                new Unary<>(out, (applied, revision) -> {
                    AlarmResponse response = (AlarmResponse) applied;
                    return response.toBuilder().setHeader(member.header(revision)).build();
                }));
    }

    /**
     * Refuses every downgrade, as etcd refuses invalid ones: no older version of this server can read the data, so no target is valid. As
     * in etcd, the client may cancel a downgrade that never began.
     */
    public void downgrade(RequestContext context, DowngradeRequest request,
            StreamObserver<DowngradeResponse> out) {
        if (request.getAction() == DowngradeAction.CANCEL) {
            out.onNext(DowngradeResponse.newBuilder()
                    .setHeader(member.header(member.store().revision())).setVersion(Versions.API)
                    .build());
            out.onCompleted();
            return;
        }
        out.onError((VERSION.matcher(request.getVersion()).matches()
                ? EtcdError.INVALID_DOWNGRADE_TARGET
                : EtcdError.WRONG_DOWNGRADE_FORMAT).exception());
    }

    public void moveLeader(RequestContext context, MoveLeaderRequest request,
            StreamObserver<MoveLeaderResponse> out) {
        RaftStatus status = member.status();
        if (!status.isLeader()) {
            out.onError(EtcdError.NOT_LEADER.exception());
            return;
        }
        if (request.getTargetID() == member.memberId()) {
            out.onNext(MoveLeaderResponse.getDefaultInstance());
            out.onCompleted();
            return;
        }
        if (!status.confState().voters().contains(request.getTargetID())) {
            out.onError(EtcdError.BAD_LEADER_TRANSFEREE.exception());
            return;
        }
        var _ = member.node().transferLeadership(request.getTargetID())
                .whenComplete((result, _) -> {
                    if (result instanceof TransferResult.Transferred) {
                        out.onNext(MoveLeaderResponse.getDefaultInstance());
                        out.onCompleted();
                    } else {
                        out.onError(EtcdError.TIMEOUT.exception());
                    }
                });
    }
}
