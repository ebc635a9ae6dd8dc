// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.cluster;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.VersionRaise;
import io.jangada.mvcc.ReadView;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.apply.Applier;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.duties.FirstVersion;
import io.jangada.server.member.LocalMember;
import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.function.LongToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the version of commands and state when all members know a newer one (etcd: the cluster version). The leader does this with a log
 * entry, so that all members change at the same point. The version never goes down: a member that does not know it stops at that entry.
 * Server loop.
 */
public final class ClusterVersion {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterVersion.class);
    /** From this version on, leaders answer the questions of other members. */
    private static final int QUESTIONS_VERSION = 2;
    private static final long TAKE_OVER_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private final LocalMember member;
    private final IntSupplier lowest;
    private final LongToIntFunction versionOf;
    /** The earliest time for the next attempt to take over the leadership. */
    private long takesOverNanos;

    /**
     * Manages the version on a member that never takes over the leadership from an older member.
     */
    public ClusterVersion(LocalMember member, IntSupplier lowest) {
        this(member, lowest, ignored -> 0);
    }

    /**
     * Manages the version on {@code member}.
     *
     * @param lowest the lowest version that any member knows, as far as this one has learned
     * @param versionOf the version that a member knows; 0 if this one has not learned it
     */
    public ClusterVersion(LocalMember member, IntSupplier lowest, LongToIntFunction versionOf) {
        this.member = member;
        this.lowest = lowest;
        this.versionOf = versionOf;
        this.takesOverNanos = member.nanos();
    }

    /** Starts; any thread. */
    public void start() {
        member.loop().schedule(this::check, CHECK_NANOS);
    }

    private void check() {
        if (member.status().stopped()) {
            return;
        }
        if (member.status().isLeader()) {
            int next = lowest.getAsInt();
            int present;
            try (ReadView view = member.store().view()) {
                present = Applier.version(view);
            }
            if (next > present) {
                raise(next);
            }
        } else {
            takeOverFromOlderLeader(member.status());
        }
        member.loop().schedule(this::check, CHECK_NANOS);
    }

    /* During a rolling upgrade, a leader of an older version cannot answer the questions of newer members, so their clients could not renew
     * leases. A newer member therefore takes over the leadership. It first reads the whole log, since the old leader accepts no commands
     * during the transfer. */
    private void takeOverFromOlderLeader(RaftStatus status) {
        int leaders = versionOf.applyAsInt(status.leader());
        if (leaders == 0 || leaders >= QUESTIONS_VERSION || !status.votes()
                || !status.confState().voters().contains(member.memberId())
                || member.nanos() - takesOverNanos < 0) {
            return;
        }
        takesOverNanos = member.nanos() + TAKE_OVER_PAUSE_NANOS;
        member.readIndex(() -> {
            LOGGER.info("taking over the leadership from a member of an older version leader={}",
                    Long.toHexString(status.leader()));
            var unusedEnd = member.node().transferLeadership(member.memberId());
        }, notYet -> {});
    }

    private void raise(int next) {
        member.propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setVersionRaise(VersionRaise.newBuilder().setVersion(next)).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        FirstVersion.logRaised(next);
                    }

                    @Override
                    public void failed(EtcdError error) {
                        LOGGER.debug("version not raised yet version={} reason={}", next, error);
                    }
                });
    }
}
