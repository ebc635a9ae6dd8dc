// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyQuery;
import io.jangada.api.internal.StandbyState;
import io.jangada.api.internal.Users;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.internal.apply.StoredStandby;
import io.jangada.server.internal.auth.AuthState;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The Standby service. Thread-safe. */
public final class StandbyService {
    private static final long COMPACTION_POLL_NANOS = Duration.ofMillis(5).toNanos();

    private final LocalMember member;
    private final AuthStore auth;
    private final Supplier<Origin> origin;
    private final long run;

    /** Serves {@code member}. */
    public StandbyService(LocalMember member, AuthStore auth, Supplier<Origin> origin,
            RandomGenerator random) {
        this.member = member;
        this.auth = auth;
        this.origin = origin;
        run = random.nextLong();
    }

    public void get(RequestContext context, StandbyQuery query, StreamObserver<StandbyState> out) {
        member.readIndex(context, () -> {
            out.onNext(state(query));
            out.onCompleted();
        }, error -> out.onError(error.exception()));
    }

    private StandbyState state(StandbyQuery query) {
        AuthState now = auth.state();
        Users.Builder users = Users.newBuilder().setEnabled(now.enabled())
                .setRevision(now.revision());
        if (query.getWithUsers()) {
            users.addAllUsers(now.users().values()).addAllRoles(now.roles().values());
        }
        return StandbyState.newBuilder().setRecord(StoredStandby.of(member.store()))
                .setRevision(member.store().revision())
                .setRun(run).setUsers(users).setRequestBytesMax(member.config().maxRequestBytes())
                .setOrigin(ByteString.copyFrom(origin.get().encode().asByteBuffer()))
                .setIgnoresCertificateUsers(
                        member.config().tls().users() != TlsConfig.CertificateUse.USER)
                .build();
    }

    public void change(RequestContext context, StandbyChange change,
            StreamObserver<StandbyState> out) {
        // Read this before the size: the size is final only if no compaction was running.
        boolean isCompacting = member.store().finishedCompactRevision() < member.store()
                .compactRevision();
        if (exceedsQuota(change)) {
            if (isCompacting && !context.lifetime().isCancelled() && !member.status().stopped()) {
                member.loop().schedule(() -> change(context, change, out), COMPACTION_POLL_NANOS);
                return;
            }
            out.onError(EtcdError.NO_SPACE.exception()); // No alarm is needed: a standby has no other writers.
            return;
        }
        member.propose(context,
                InternalRaftRequest.newBuilder().setStandby(change).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        out.onNext((StandbyState) response);
                        out.onCompleted();
                    }

                    @Override
                    public void failed(EtcdError error) {
                        out.onError(error.exception());
                    }
                });
    }

    private boolean exceedsQuota(StandbyChange change) {
        long quotaBytes = member.config().quotaBackendBytes();
        return (change.hasReplay() || change.getFill().getRowsCount() > 0) && quotaBytes > 0
                && member.store().dbSizeInUseBytes() + change.getSerializedSize() > quotaBytes;
    }
}
