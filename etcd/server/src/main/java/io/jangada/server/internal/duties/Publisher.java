// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.duties;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.ClusterMemberAttrSetRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.apply.EntryMemory;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.time.TimerGrid;
import java.time.Duration;

/**
 * Publishes this member's name, client URLs, quota and {@link EntryMemory} through the log. It does so again whenever the state has other
 * values: the log may still get a proposal of an earlier run, which had a larger heap. Server loop.
 */
public final class Publisher {
    private static final long CHECK_NANOS = Duration.ofMillis(500).toNanos();

    private final LocalMember member;
    private final Attributes attributes;
    private final Runnable published;
    private boolean hasPublished;
    /** The applied index at which the state last had these attributes. Only a later entry can change them. */
    private long currentIndex = -1;

    /**
     * Works for {@code member}.
     *
     * @param entryBytesMax the memory that this member has for one entry
     * @param published runs once, when this run's first entry is applied; it must not block
     */
    public Publisher(LocalMember member, long entryBytesMax, Runnable published) {
        this.member = member;
        long quotaBytes = member.config().quotaBackendBytes();
        this.attributes = Attributes.newBuilder().setName(member.config().name())
                .addAllClientUrls(member.config().advertiseClientUrls().stream()
                        .map(ServerUrl::text).toList())
                .setEntryBytesMax(entryBytesMax)
                .setQuotaBytes(quotaBytes > 0 ? quotaBytes : -1).build();
        this.published = published;
    }

    /** Starts; any thread. */
    public void start() {
        member.loop().execute(this::check);
    }

    private void check() {
        RaftStatus status = member.status();
        if (status.stopped()) {
            return;
        }
        if (hasPublished && (status.applied() == currentIndex || isCurrent())) {
            currentIndex = status.applied();
            checkLater();
            return;
        }
        member.propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setClusterMemberAttrSet(ClusterMemberAttrSetRequest.newBuilder()
                        .setMemberID(member.memberId()).setMemberAttributes(attributes))
                .build(), new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        member.loop().execute(Publisher.this::applied);
                    }

                    @Override
                    public void failed(EtcdError error) {
                        checkLater();
                    }
                });
    }

    private void applied() {
        if (!hasPublished) {
            hasPublished = true;
            published.run();
        }
        checkLater();
    }

    private void checkLater() {
        member.loop().schedule(this::check, TimerGrid.delayNanos(member.nanos(), CHECK_NANOS));
    }

    /* A member that was removed has nothing to publish. */
    private boolean isCurrent() {
        try (ReadView view = member.store().view()) {
            return Members.find(view, member.memberId())
                    .map(own -> own.getMemberAttributes().equals(attributes)).orElse(true);
        }
    }
}
