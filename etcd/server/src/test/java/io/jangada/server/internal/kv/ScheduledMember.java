// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchLimits;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.AskResult;
import io.jangada.server.VirtualMember;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.leader.LeaderDesk;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.locks.QueueAccess;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.rpc.KvService;
import io.jangada.server.internal.rpc.LeaseService;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Load;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.jangada.server.internal.sizes.Sizes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** The services of a member with 64 MiB of heap behind its scheduler, in virtual time. */
final class ScheduledMember {
    final VirtualMember virtual = new VirtualMember();
    final MvccStore store = MvccStore.open(new MemoryBackend());
    final LocalMember member;
    final LongRanges ranges;
    final KvService kv;
    final LeaseService leases;
    final QueueAccess queues;
    private final Scheduler scheduler = new Scheduler(
            new Capacities(new Sizes(192 << 20, 64 << 20, 2),
                    new ClientLimits(1, 10_000, 16 << 20, Duration.ZERO, 0, 0, Map.of(),
                            ClientLimits.DEFAULT.warningRequestDuration())),
            virtual.loops().clock()::nanos);

    /** The first of {@code members}; the others do not run. */
    ScheduledMember(List<Long> members) throws Exception {
        AuthStore auth = new AuthStore();
        AppliedLog.begin(store, Applier.VERSION);
        member = virtual.startAmong(members, store,
                new Applier(store, List.of(), new ApplyObserver() {}, auth));
        AccessControl access = new AccessControl(auth, store,
                new SimpleTokens(Duration.ofMinutes(1), () -> 0, () -> 0, new SplittableRandom(1)),
                member::readIndex);
        Quota quota = new Quota(member);
        ranges = new LongRanges();
        kv = new KvService(member, quota, ranges, access, List.of());
        LeaderDesk desk = new LeaderDesk(member,
                new LeaseKeeper(virtual.loop(), virtual.loops().clock(), Duration.ZERO),
                new ClusterChanges(member, _ -> true));
        leases = new LeaseService(member, quota, new SplittableRandom(1),
                new LeaderCalls(member, desk,
                        (_, _, _) -> CompletableFuture
                                .completedFuture(new AskResult.Refused())));
        queues = new QueueAccess(member,
                WatchHub.attach(store, virtual.loop(), WatchLimits.DEFAULT), virtual.loop(), kv,
                leases);
        run(5);
    }

    void run(int seconds) {
        virtual.loops().runFor(Duration.ofSeconds(seconds));
    }

    /** Writes {@code count} keys with {@code prefix} at one revision, without the log. */
    void fill(String prefix, int count, int valueBytes) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        for (int i = 0; i < count; i++) {
            var _ = txn.put(ByteString.copyFromUtf8(prefix + i),
                    ByteString.copyFrom(new byte[valueBytes]), 0);
        }
        txn.commit();
        batch.commit();
    }

    void compact() {
        ApplyBatch batch = store.beginBatch();
        batch.compact(store.revision());
        batch.commit();
    }

    static RangeRequest.Builder key(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    static RangeRequest.Builder prefix(String prefix) {
        return key(prefix).setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
    }

    /** Gives all of {@code lane} to another client, until the test ends the turn. */
    Turn occupy(Lane lane) {
        Ticket ticket = open("occupant");
        return Objects.requireNonNull(ticket.maybeTake(lane, 4 * ticket.capacity(lane)));
    }

    Load.OfLane load(Lane lane) {
        return scheduler.load().lanes().stream().filter(one -> one.lane() == lane).findAny()
                .orElseThrow();
    }

    /** Starts a call on the only connection of {@code client}. */
    <A, B extends MessageLite> TicketClient<B> call(String client,
            Handler.OneRequest<A, B> method, A request) {
        TicketClient<B> call = new TicketClient<>(open(client));
        method.serve(call.context(), request, call);
        return call;
    }

    private Ticket open(String client) {
        return scheduler.openCall(new ClientName(ClientName.Kind.USER, client), client, () -> {
            throw new AssertionError(client + " is refused");
        });
    }
}
