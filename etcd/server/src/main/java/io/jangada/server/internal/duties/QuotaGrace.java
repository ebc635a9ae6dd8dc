// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.duties;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.QuotaGraceSet;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.GraceRecord;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an upgrade from raising NOSPACE (ADR 18). Older releases count compressed bytes, so their databases may have more live bytes than
 * the quota. Once all members are upgraded, one of them puts a grace into the log: the database may grow to twice its size. The grace ends
 * for good when the quotas of all members leave that much room. Server loop.
 */
public final class QuotaGrace {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuotaGrace.class);
    private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();
    /** With periodic compactions, the history before a compaction is up to twice as long as after it. */
    private static final int GROWTH_FACTOR = 2;

    private final LocalMember member;
    private boolean hasWarned;

    /** Works for {@code member}. */
    public QuotaGrace(LocalMember member) {
        this.member = member;
    }

    /** The quota that {@code member} needs to end the grace; 0 if its quota suffices, or there is no grace. Any thread that may block. */
    public static long wantedBytes(LocalMember member, ReadView view) {
        long quotaBytes = member.config().quotaBackendBytes();
        long wantedBytes = GraceRecord.bytes(view).orElse(roomBytes(member));
        return quotaBytes > 0 && quotaBytes < Math.min(wantedBytes, roomBytes(member))
                && member.store().hasCountedBytes() ? wantedBytes : 0;
    }

    private static long roomBytes(LocalMember member) {
        return GROWTH_FACTOR * member.store().dbSizeInUseBytes();
    }

    /** Starts to check, until the grace has ended. Any thread. */
    public void start() {
        member.loop().schedule(this::check, CHECK_NANOS);
    }

    private void check() {
        if (member.status().stopped()) {
            return;
        }
        try (ReadView view = member.store().view()) {
            if (isAllUpgraded(view) && GraceRecord.bytes(view).equals(OptionalLong.of(0))) {
                return;
            }
            maybeWarn(view);
            if (nextBytes(view).isEmpty()) {
                start();
                return;
            }
        }
        // A member that lags would decide again what the log has decided.
        member.readIndex(RequestContext.NONE, member.loop(), this::propose, _ -> start());
    }

    private static boolean isAllUpgraded(ReadView view) {
        return Applier.version(view) >= GraceRecord.FIRST_VERSION;
    }

    private void maybeWarn(ReadView view) {
        long wantedBytes = hasWarned ? 0 : wantedBytes(member, view);
        if (wantedBytes > 0) {
            hasWarned = true;
            LOGGER.warn(
                    "the quota is too small for the uncompressed size of the database. Since the upgrade, the"
                            + " quota counts uncompressed bytes. Writes are still accepted for now. Raise"
                            + " --quota-backend-bytes on all members to the wanted-quota-bytes value."
                            + " Alternatively, compact the history until half of the quota is free."
                            + " quota-size-bytes={} db-size-in-use-bytes={} wanted-quota-bytes={}",
                    member.config().quotaBackendBytes(), member.store().dbSizeInUseBytes(),
                    wantedBytes);
        }
    }

    /** The grace that the log should set now; empty if it stays as it is. */
    private OptionalLong nextBytes(ReadView view) {
        if (!isAllUpgraded(view) || !member.store().hasCountedBytes()) {
            return OptionalLong.empty();
        }
        OptionalLong present = GraceRecord.bytes(view);
        long roomBytes = roomBytes(member);
        long graceBytes = present.orElse(roomBytes);
        OptionalLong next = OptionalLong
                .of(smallestQuotaBytes(view) >= Math.min(graceBytes, roomBytes) ? 0 : graceBytes);
        return next.equals(present) ? OptionalLong.empty() : next;
    }

    /* A member that has not published its quota has 0, and so keeps the grace. */
    private static long smallestQuotaBytes(ReadView view) {
        return Members.all(view).stream()
                .mapToLong(one -> one.getMemberAttributes().getQuotaBytes())
                .filter(bytes -> bytes >= 0).min().orElse(Long.MAX_VALUE);
    }

    private void propose() {
        OptionalLong next;
        try (ReadView view = member.store().view()) {
            next = nextBytes(view);
        }
        if (next.isEmpty()) {
            start();
            return;
        }
        member.propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setQuotaGraceSet(QuotaGraceSet.newBuilder().setBytes(next.getAsLong())).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        LOGGER.info(
                                "the quota counts uncompressed bytes from now on. The database"
                                        + " may temporarily exceed the quota, so that writes can continue. The"
                                        + " temporary limit is grace-bytes={}",
                                next.getAsLong());
                        start();
                    }

                    @Override
                    public void failed(EtcdError error) {
                        LOGGER.debug(
                                "failed to update the temporary quota that applies after an upgrade,"
                                        + " retrying reason={}",
                                error);
                        start();
                    }
                });
    }
}
