// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import static io.jangada.server.internal.apply.AppliedLog.grant;
import static io.jangada.server.internal.apply.AppliedLog.publish;
import static io.jangada.server.internal.apply.AppliedLog.put;
import static io.jangada.server.internal.apply.AppliedLog.revoke;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseLeasesResponse;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.api.etcd.LeaseStatus;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.server.StreamClient;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.kv.Quota;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.leader.LeaderDesk;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.turns.OneVoter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how the calls of the Lease service take turns, in virtual time. */
class LeaseTurnsTest {
    private static final int LEASES = 400;
    private static final int MANY_LEASES = 3_000;

    private final OneVoter one = new OneVoter(Applier.VERSION, new ApplyObserver() {});
    private final Scheduler scheduler = new Scheduler(
            new Capacities(new Sizes(192 << 20, 64 << 20, 2), ClientLimits.DEFAULT),
            one.member::nanos);
    private final LeaseKeeper keeper = new LeaseKeeper(one.member.loop(), one.member::nanos,
            Duration.ZERO);
    private final LeaseService service = new LeaseService(one.member, new Quota(one.member),
            new SplittableRandom(1),
            new LeaderCalls(one.member,
                    new LeaderDesk(one.member, keeper,
                            new ClusterChanges(one.member, _ -> true)),
                    (_, _, _) -> new CompletableFuture<>()));

    LeaseTurnsTest() throws Exception {
        LongStream.rangeClosed(1, LEASES).forEach(id -> one.propose(grant(id, 600)));
        LongStream.range(0, 1_000).forEach(key -> one.propose(put("k" + key, 1, 1)));
        one.settle();
        keeper.start(one.member);
        one.settle();
    }

    private Ticket ticket(String client) {
        return scheduler.openCall(new ClientName(ClientName.Kind.USER, client), client, () -> {});
    }

    private static <T> List<T> call(Ticket ticket, Consumer<StreamClient<T>> method) {
        StreamClient<T> client = new StreamClient<>(ticket);
        method.accept(client);
        return client.told();
    }

    private List<LeaseKeepAliveResponse> renew(String client, int times) {
        return call(ticket(client), out -> {
            var stream = service.leaseKeepAlive(out.context(), out);
            for (int i = 0; i < times; i++) {
                stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(2).build());
            }
        });
    }

    private void revokeBy(Ticket ticket, long lease) {
        List<LeaseRevokeResponse> _ = call(ticket,
                out -> service.leaseRevoke(out.context(), revoke(lease).getLeaseRevoke(), out));
    }

    private List<LeaseTimeToLiveResponse> keysOf(long lease) {
        return call(ticket("reader"), out -> service.leaseTimeToLive(out.context(),
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build(), out));
    }

    private List<LeaseLeasesResponse> leases() {
        return call(ticket("reader"), out -> service.leaseLeases(out.context(),
                LeaseLeasesRequest.getDefaultInstance(), out));
    }

    private Ticket fill(Lane lane) {
        Ticket frozen = ticket("frozen");
        assertThat(frozen.maybeTake(lane, 3 * frozen.capacity(lane))).isNotNull();
        return frozen;
    }

    private void assertAllTurnsEnd() {
        one.settle();
        assertThat(scheduler.load().lanes())
                .allMatch(lane -> lane.used() == 0 && lane.waiting() == 0);
    }

    @Test
    void longListsWaitForMemoryAndShortOnesPass() {
        Ticket frozen = fill(Lane.LARGE_RESPONSES);
        List<LeaseLeasesResponse> leases = leases();
        var many = keysOf(1);
        var few = keysOf(2);
        one.settle();
        assertThat(few).hasSize(1);
        assertThat(many).isEmpty();
        assertThat(leases).isEmpty();

        frozen.close();
        assertAllTurnsEnd();
        assertThat(many.get(0).getKeysCount()).isEqualTo(1_000);
        assertThat(leases.get(0).getLeasesCount()).isEqualTo(LEASES);
    }

    @Test
    void onlyAVeryLongListWaitsForALongReader() {
        Ticket frozen = ticket("frozen");
        List<Turn> readers = LongStream.range(0, frozen.capacity(Lane.LONG_READS))
                .mapToObj(_ -> Objects.requireNonNull(frozen.maybeTake(Lane.LONG_READS, 1)))
                .toList();
        List<LeaseLeasesResponse> some = leases();
        one.settle();
        assertThat(some.get(0).getLeasesCount()).isEqualTo(LEASES);

        LongStream.rangeClosed(LEASES + 1, MANY_LEASES).forEach(id -> one.propose(grant(id, 600)));
        one.settle();
        List<LeaseLeasesResponse> many = leases();
        one.settle();
        assertThat(many).isEmpty();

        readers.forEach(Turn::end);
        assertAllTurnsEnd();
        assertThat(many.get(0).getLeasesList()).extracting(LeaseStatus::getID)
                .isEqualTo(LongStream.rangeClosed(1, MANY_LEASES).boxed().toList());
    }

    @Test
    void renewalOvertakesAFloodThatHasNoMemoryLeft() {
        Ticket frozen = fill(Lane.SMALL_RESPONSES);
        var flood = renew("flood", 64);
        var modest = renew("modest", 1);
        assertThat(one.virtual.loops().runUntil(() -> !modest.isEmpty(), Duration.ofSeconds(1)))
                .isTrue();
        assertThat(flood).hasSizeLessThanOrEqualTo(1);

        frozen.close();
        assertAllTurnsEnd();
        assertThat(flood).hasSize(64);
    }

    @Test
    void largeRevocationsWaitOutsideTheLog() {
        one.virtual.applyPause().begin();
        long before = one.member.status().last().index();
        for (int i = 0; i < 20; i++) {
            revokeBy(ticket("flood"), 1);
        }
        var renewed = renew("modest", 1);
        revokeBy(ticket("modest"), 3);
        one.virtual.loops().runFor(Duration.ofSeconds(1));
        assertThat(renewed).hasSize(1);
        assertThat(one.member.status().last().index() - before)
                .as("one uncounted, two large, one cheap").isEqualTo(4);
    }

    @Test
    void revocationOutlivesItsCall() {
        one.apply(publish(1, 20_000));
        revokeBy(ticket("other"), 3);
        Ticket ticket = ticket("impatient");
        revokeBy(ticket, 1);
        assertThat(one.virtual.loops().runUntil(() -> AppliedLog.count(one.store) < 1_000,
                Duration.ofSeconds(1))).isTrue();
        assertThat(AppliedLog.count(one.store)).isPositive();
        ticket.close();
        assertAllTurnsEnd();
        assertThat(AppliedLog.count(one.store)).isZero();
    }
}
