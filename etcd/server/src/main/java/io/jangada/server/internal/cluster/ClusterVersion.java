// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.VersionRaise;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.apply.AppliedRecord;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.time.TimerGrid;
import java.time.Duration;
import java.util.List;
import java.util.function.LongToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the version of commands and state to the newest that all members know (ADR 11, ADR 13). It does so with a log entry, so that all
 * members change at the same point. The version never goes down: a member that does not know it stops at that entry. Server loop.
 *
 * @param startNanos when the member has started
 */
public record ClusterVersion(LocalMember member, LongToIntFunction versionOf, long startNanos) {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterVersion.class);
    private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();
    /** So long after its own start, a member waits for those that have never served. Founders that start together may differ in release. */
    private static final long FOUNDERS_NANOS = Duration.ofSeconds(3).toNanos();
    private static final int UNDECIDED = 0;

    /**
     * Manages the version on {@code member}. A member that has never served, and is silent, does not hold the version back.
     *
     * @param own the version that this member knows
     * @param versionOf the version that another member knows; 0 if this one has not learned it
     */
    public static ClusterVersion of(LocalMember member, int own, LongToIntFunction versionOf) {
        return new ClusterVersion(member,
                id -> id == member.memberId() ? own : versionOf.applyAsInt(id), member.nanos());
    }

    private int lowest() {
        boolean awaitsFounders = member.nanos() - startNanos < FOUNDERS_NANOS;
        ConfState conf = member.status().confState();
        int[] versions;
        try (ReadView view = member.store().view()) {
            // Just after a snapshot, the status may still have an earlier configuration.
            List<Long> stored = Members.all(view).stream().map(Member::getID).toList();
            versions = Stream.of(conf.voters(), conf.learners(), conf.votersOutgoing(), stored)
                    .flatMap(List::stream)
                    .filter(id -> awaitsFounders || versionOf.applyAsInt(id) > 0
                            || Members.find(view, id).map(ClusterVersion::hasServed).orElse(true))
                    .mapToInt(versionOf::applyAsInt).toArray();
        }
        // No silent member can know less than version 1.
        return IntStream.of(versions).anyMatch(version -> version == 1)
                ? 1
                : IntStream.of(versions).min().orElse(UNDECIDED);
    }

    /* A name does not tell: a restore gives one to each member. */
    private static boolean hasServed(Member one) {
        return one.getMemberAttributes().getClientUrlsCount() > 0;
    }

    /** Starts; any thread. */
    public void start() {
        member.loop().schedule(this::check, TimerGrid.delayNanos(member.nanos(), CHECK_NANOS));
    }

    /**
     * Runs {@code then} on the server loop when clients may write: at once, unless the cluster is new and lacks its version. The member
     * must have caught up.
     *
     * @param again runs instead if the version is not stored yet; any thread
     */
    public void await(Runnable then, Runnable again) {
        if (isNew()) {
            maybeRaise(() -> member.loop().execute(then), again);
        } else {
            then.run();
        }
    }

    /* A member without a version proposes one itself: the leader's state may have a version that is in no entry. */
    private void check() {
        RaftStatus status = member.status();
        if (status.stopped()) {
            return;
        }
        int stored = stored();
        boolean decides = status.isLeader() || stored == AppliedRecord.UNKNOWN_VERSION;
        if (decides && stored < versionOf.applyAsInt(member.memberId()) && lowest() > stored) {
            member.readIndex(RequestContext.NONE, member.loop(),
                    () -> maybeRaise(this::start, this::start),
                    _ -> start());
        } else {
            start();
        }
    }

    private void maybeRaise(Runnable done, Runnable failed) {
        int next = lowest();
        if (next == UNDECIDED) {
            failed.run();
        } else if (next > stored()) {
            raise(next, done, failed);
        } else {
            done.run();
        }
    }

    private void raise(int next, Runnable done, Runnable failed) {
        // A log without a version may have had version 2 all along.
        boolean endsAnUpgrade = !isNew() && (stored() != AppliedRecord.UNKNOWN_VERSION
                || next > AppliedRecord.DEFAULT_VERSION);
        member.propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setVersionRaise(VersionRaise.newBuilder().setVersion(next)).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        if (endsAnUpgrade) {
                            LOGGER.info(
                                    "all members know a newer version, and the cluster uses it from now on: the"
                                            + " cluster has upgraded its data format. Members can no longer be"
                                            + " downgraded to a release that does not support the new format version={}",
                                    next);
                        }
                        done.run();
                    }

                    @Override
                    public void failed(EtcdError error) {
                        LOGGER.debug(
                                "failed to raise the cluster version, retrying version={} reason={}",
                                next, error);
                        failed.run();
                    }
                });
    }

    private int stored() {
        try (ReadView view = member.store().view()) {
            return AppliedRecord.version(view);
        }
    }

    private boolean isNew() {
        try (ReadView view = member.store().view()) {
            return Members.all(view).stream().noneMatch(ClusterVersion::hasServed);
        }
    }
}
