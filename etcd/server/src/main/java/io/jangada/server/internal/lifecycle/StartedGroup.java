// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchLimits;
import io.jangada.raftnode.RaftNode;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.apply.EntryMemory;
import io.jangada.server.internal.apply.TimedMachine;
import io.jangada.server.internal.audit.AuditLog;
import io.jangada.server.internal.cluster.ClusterVersion;
import io.jangada.server.internal.cluster.IntendedVoters;
import io.jangada.server.internal.corruption.CorruptionChecker;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.duties.AutoCompactor;
import io.jangada.server.internal.duties.QuotaGrace;
import io.jangada.server.internal.health.MissingFounders;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The third step of a start: the Raft group, and the work that a member does without clients. For the starting thread. */
record StartedGroup(OpenData data, LocalMember member, WatchHub hub, LeaseKeeper leases,
        CorruptionChecker corruption, ClusterVersion version) {

    /** Starts the group. The member applies entries from now on. */
    static StartedGroup start(SharedParts shared, OpenData data, LeaseKeeper leases,
            @Nullable AuditLog audit)
            throws StartException, IOException {
        ServerConfig config = shared.config();
        ServerThreads threads = shared.threads();
        MvccStore store = data.store();
        WatchHub hub = WatchHub.attach(store, threads.watchLoop(), WatchLimits.DEFAULT);
        store.listen(shared.metrics().store().counting(hub));
        CorruptionChecker corruption = new CorruptionChecker(config.corruption(),
                data.identity().memberId(), data::isUnproven, data.repair()::named);
        AppliedEffects effects = new AppliedEffects(store, threads::applyLoop,
                config.compactionPace(), leases, corruption, shared.restrictions(),
                shared.metrics().store(), threads.clock(),
                new LargeEntries(EntryMemory.ofHeap(shared.platform().sizes()),
                        data::mayStartOver));
        LocalMember member = startMember(shared, data, effects);
        Optional.ofNullable(audit).ifPresent(member::auditTo);
        StartedGroup group = new StartedGroup(data, member, hub, leases, corruption,
                ClusterVersion.of(member, shared.platform().tuning().stateVersion(),
                        data.host()::version));
        group.observe(shared);
        group.startDuties(threads, effects);
        MissingFounders.watch(member, shared.options().bootstrapWithMajority());
        return group;
    }

    private static LocalMember startMember(SharedParts shared, OpenData data,
            AppliedEffects effects) throws StartException, IOException {
        ServerThreads threads = shared.threads();
        DataDirectory.Identity identity = data.identity();
        shared.auth().logChanges(shared.ending().ready());
        Applier applier = new Applier(data.store(), identity.members(), effects, shared.auth(),
                shared.platform().tuning().stateVersion());
        RaftNode<ApplyResult> node = data.startGroup(new TimedMachine<>(applier, threads.clock(),
                shared.config().warningApplyDuration(),
                new StartingTimes<>(shared.metrics().machine(), shared.ending().ready())));
        return new LocalMember(shared.config(), identity.clusterId(), identity.memberId(),
                data.store(), node, threads.requestLoop(), threads.clock(), threads.readers(),
                threads.shortReaders());
    }

    private void observe(SharedParts shared) {
        shared.metrics().attach(member, data.host().network());
        shared.metrics().attach(member, leases, shared.auth());
        shared.member().set(member);
        member.node().addObserver(new MemberObserver(member.memberId(), leases, shared.metrics(),
                data::followMembers,
                () -> shared.ending().removed(member.memberId(), shared.threads().serverLoop()),
                failure -> data.repair().stopped(failure,
                        member.node().status().confState().voters().size())));
        data.followMembers(); // The group has applied entries before it had the observer.
    }

    private void startDuties(ServerThreads threads, AppliedEffects effects) {
        MvccStore store = data.store();
        leases.start(member);
        effects.finish(store.compactRevision()); // The last stop may have interrupted a compaction.
        threads.applyLoop().ifPresent(apply -> apply.execute(() -> {
            store.countKeys(threads.background(), apply);
            store.countBytes(threads.background(), apply);
        }));
        AutoCompactor.of(member, threads.serverLoop()).start(member.config().autoCompaction());
        new IntendedVoters(member).start();
        version.start();
        new QuotaGrace(member).start();
        corruption.start(member);
    }
}
