// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.GraceRecord;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The limit for the live bytes of this member's database (ADR 18). It estimates the space of a request as etcd does. If a request would
 * exceed the quota, the member raises an alarm through the log. Then all members refuse writes until an operator disarms the alarm.
 * With {@code --auto-compaction-mode=size}, such a request waits for the {@link SizeCompactor} instead. Thread-safe.
 */
public final class Quota {
    /** The estimated space for a lease. */
    public static final long LEASE_BYTES = 64;

    private static final Logger LOGGER = LoggerFactory.getLogger(Quota.class);
    private static final long KEY_VALUE_BYTES = 256;
    /** How long the member may admit requests by its cached grace. Before it refuses a request, it reads the grace again. */
    private static final long GRACE_AGE_NANOS = Duration.ofMillis(100).toNanos();

    private final LocalMember member;
    /** Null unless the member compacts by size. */
    private final @Nullable SizeCompactor compactor;
    private final AtomicBoolean raising = new AtomicBoolean();
    /** Null until the database is above its quota. Any thread writes and reads it. */
    private volatile @Nullable Grace grace;

    /** The {@link GraceRecord} at one moment. */
    private record Grace(OptionalLong bytes, long readNanos) {}

    /** The quota of {@code member}. */
    public Quota(LocalMember member) {
        this.member = member;
        this.compactor = member.config().compactsBySize() ? new SizeCompactor(member) : null;
    }

    /** Starts the background work of {@code --auto-compaction-mode=size}, if the member has that mode. */
    public void start() {
        if (compactor != null) {
            compactor.start();
        }
    }

    /** The estimated space for a put: the key, the value, and a constant for the rest. */
    public static long bytes(PutRequest put) {
        return KEY_VALUE_BYTES + put.getKey().size() + put.getValue().size();
    }

    /** The estimated space for a transaction: the larger of its two branches, with nested transactions. */
    public static long bytes(TxnRequest txn) {
        return Math.max(bytes(txn.getSuccessList()), bytes(txn.getFailureList()));
    }

    private static long bytes(List<RequestOp> ops) {
        long bytes = 0;
        for (RequestOp op : ops) {
            if (op.hasRequestPut()) {
                bytes += bytes(op.getRequestPut());
            } else if (op.hasRequestTxn()) {
                bytes += bytes(op.getRequestTxn());
            }
        }
        return bytes;
    }

    private static long bytes(InternalRaftRequest request) {
        if (request.hasPut()) {
            return bytes(request.getPut());
        }
        return request.hasLeaseGrant() ? LEASE_BYTES : bytes(request.getTxn());
    }

    /** The claim with which {@code request} must ask for space; null if it needs none, or if {@link #check} decides. */
    SpaceQueue.@Nullable Claim maybeClaim(InternalRaftRequest request) {
        if (compactor == null) {
            return null;
        }
        long bytes = bytes(request);
        // No history must go for a request that the member will refuse as too large.
        return bytes == 0 || request.getSerializedSize() > member.config().maxRequestBytes()
                ? null
                : compactor.queue().newClaim(bytes);
    }

    /** Whether writes wait for space that the store is about to free. */
    boolean isMakingRoom() {
        return compactor != null && compactor.isMakingRoom();
    }

    /** The live bytes that {@code member} must stay below: its quota, or more if {@link #isSpared} would allow more. */
    static long limitBytes(LocalMember member, ReadView view) {
        long quotaBytes = member.config().quotaBackendBytes();
        return Math.max(quotaBytes, GraceRecord.bytes(view).orElseGet(
                () -> quotaBytes + member.store().dbSizeInUseBytes() - member.store().diskBytes()));
    }

    /**
     * Refuses a request that needs {@code bytes} beyond the quota. A request for 0 bytes always passes. If the member compacts by size, all
     * requests pass, and {@link #maybeClaim claim} their space later.
     *
     * @throws RequestRejected if the database would exceed the quota
     */
    public void check(long bytes) {
        long quotaBytes = member.config().quotaBackendBytes();
        if (bytes <= 0 || quotaBytes <= 0 || compactor != null) {
            return;
        }
        // Read this before the size: the size is final only if no compaction was running.
        long finishedRevision = member.store().finishedCompactRevision();
        long neededBytes = member.store().dbSizeInUseBytes() + bytes;
        if (neededBytes < quotaBytes || isSpared(neededBytes, bytes)) {
            return;
        }
        // An unfinished compaction may free enough. It may be one that the other members have finished long ago.
        if (finishedRevision == member.store().compactRevision() && !isRaised()) {
            raise();
        }
        throw new RequestRejected(EtcdError.NO_SPACE);
    }

    /** Whether the grace after an upgrade admits a request for {@code bytes}, with which the database has {@code neededBytes}. */
    private boolean isSpared(long neededBytes, long bytes) {
        Grace known = grace;
        if (known != null && member.nanos() - known.readNanos < GRACE_AGE_NANOS
                && admits(known, neededBytes, bytes)) {
            return true;
        }
        try (ReadView view = member.store().view()) {
            known = new Grace(GraceRecord.bytes(view), member.nanos());
        }
        grace = known;
        if (known.bytes.isEmpty()) {
            member.store().measure(); // The known size may be from before a merge that has freed space.
        }
        return admits(known, neededBytes, bytes);
    }

    /* Until the log sets the grace, a request passes if an older release would let it pass. */
    private boolean admits(Grace known, long neededBytes, long bytes) {
        return known.bytes.isPresent()
                ? neededBytes < known.bytes.getAsLong()
                : member.store().diskBytes() + bytes < member.config().quotaBackendBytes();
    }

    private void raise() {
        if (!raising.compareAndSet(false, true)) {
            return;
        }
        LOGGER.warn(
                "database exceeds its quota quota-size-bytes={} db-size-bytes={} hint=\"{}\"",
                member.config().quotaBackendBytes(), member.store().dbSizeInUseBytes(),
                "the NOSPACE alarm blocks"
                        + " writes: compact the history or raise --quota-backend-bytes, then run etcdctl alarm disarm."
                        + " With --auto-compaction-mode=size, members compact by themselves");
        AlarmRequest alarm = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(member.memberId()).setAlarm(AlarmType.NOSPACE).build();
        member.propose(Caller.MEMBER, InternalRaftRequest.newBuilder().setAlarm(alarm).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        raising.set(false);
                    }

                    @Override
                    public void failed(EtcdError error) {
                        raising.set(false);
                    }
                });
    }

    private boolean isRaised() {
        AlarmMember own = AlarmMember.newBuilder().setMemberID(member.memberId())
                .setAlarm(AlarmType.NOSPACE).build();
        try (ReadView view = member.store().view()) {
            return Members.alarms(view).contains(own);
        }
    }
}
