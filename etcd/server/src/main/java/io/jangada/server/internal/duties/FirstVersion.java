// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.duties;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.VersionRaise;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.ConfState;
import io.jangada.server.apply.Members;
import io.jangada.server.apply.internal.AppliedRecord;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.Loggers;
import io.jangada.server.member.LocalMember;
import java.time.Duration;
import java.util.List;
import java.util.function.LongToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a version into a log that has none (ADR 13). A new cluster gets it before its first client. A cluster that an older release has
 * begun gets it from a member that has applied the log from an empty state, once that member can tell a version that all members know.
 * Server loop.
 */
public final class FirstVersion {
    private static final Logger LOGGER = LoggerFactory.getLogger(FirstVersion.class);
    private static final long CHECK_NANOS = Duration.ofMillis(500).toNanos();

    private final LocalMember member;
    private final int own;
    private final LongToIntFunction versionOf;

    /**
     * Works for {@code member}.
     *
     * @param own the version that this member knows
     * @param versionOf the version that another member knows; 0 if this one has not heard from it
     */
    public FirstVersion(LocalMember member, int own, LongToIntFunction versionOf) {
        this.member = member;
        this.own = own;
        this.versionOf = versionOf;
    }

    /** Starts to check, until the state has a version. Any thread. */
    public void start() {
        member.loop().schedule(this::check, CHECK_NANOS);
    }

    private void check() {
        if (!isKnown() && !member.status().stopped()) {
            member.readIndex(member.loop(), () -> propose(this::start, this::start),
                    refusal -> start());
        }
    }

    /**
     * Runs {@code then} on the server loop when clients may write: at once, unless the cluster is new. The member must have caught up.
     *
     * @param again runs instead if the version was not stored; any thread
     */
    public void await(Runnable then, Runnable again) {
        if (isKnown() || !isNew()) {
            then.run();
        } else {
            propose(() -> member.loop().execute(then), again);
        }
    }

    private void propose(Runnable done, Runnable failed) {
        boolean isNew = isNew();
        int version = isKnown() ? 0 : commonVersion(isNew);
        if (version == 0) {
            done.run();
            return;
        }
        member.propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setVersionRaise(VersionRaise.newBuilder().setVersion(version)).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        if (!isNew && version > 1) {
                            logRaised(version);
                        }
                        done.run();
                    }

                    @Override
                    public void failed(EtcdError error) {
                        LOGGER.debug("version not stored yet version={} reason={}", version, error);
                        failed.run();
                    }
                });
    }

    /** Tells the operator that the cluster uses {@code version} from now on. */
    public static void logRaised(int version) {
        Loggers.named("cluster.ClusterVersion")
                .info("all members know a newer version, and the cluster uses it from now on:"
                        + " no member can be downgraded below it version={}", version);
    }

    /**
     * The newest version that all members know; 0 if this member cannot tell yet. A new cluster does not wait for a founder that has not
     * started, but expects it to know version 2.
     */
    private int commonVersion(boolean isNew) {
        ConfState conf = member.status().confState();
        int[] versions = Stream.of(conf.voters(), conf.learners(), conf.votersOutgoing())
                .flatMap(List::stream)
                .mapToInt(id -> id == member.memberId() ? own : versionOf.applyAsInt(id)).toArray();
        int lowest = IntStream.of(versions).filter(version -> version > 0).min().orElse(0);
        if (lowest == 1 || IntStream.of(versions).allMatch(version -> version > 0)) {
            return lowest;
        }
        return isNew ? Math.min(lowest, AppliedRecord.DEFAULT_VERSION) : 0;
    }

    private boolean isKnown() {
        try (ReadView view = member.store().view()) {
            return AppliedRecord.version(view) != AppliedRecord.UNKNOWN_VERSION;
        }
    }

    /* Members of all releases publish their names when they begin to serve. */
    private boolean isNew() {
        try (ReadView view = member.store().view()) {
            return Members.all(view).stream().noneMatch(Member::hasMemberAttributes);
        }
    }
}
