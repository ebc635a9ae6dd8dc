// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.api.lock.LockGrpc;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.MethodTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Calls in this thread. No service responds unless the test makes it. */
class FrontDoorTest {
    private static final StandbyRecord STANDBY = StandbyRecord.newBuilder().setSource(7).build();
    private static final StandbyRecord FILLING = STANDBY.toBuilder()
            .setFilledTo(ByteString.copyFromUtf8("k")).build();
    private static final Caller USER = new Caller("u", 3);
    private static final RangeRequest READ = RangeRequest.getDefaultInstance();
    private static final String FILLS = "jangada: a snapshot is filling this standby";
    private static final String READ_ONLY = "jangada: this cluster is a standby, and refuses writes";

    private final FakeMember member = new FakeMember();
    private final Restrictions restrictions = member.restrictions;
    private final FrontDoor door = member.door((_, _, _, _) -> () -> USER);
    private final VirtualEventLoops loops = new VirtualEventLoops();

    @Test
    void handlerGetsTheCallerAsAnArgument() {
        assertThat(call(KVGrpc.getPutMethod()).callers).containsExactly(USER);
    }

    @Test
    void handlerBehindAnInterceptorDoesNotRunWithoutItsContext() {
        var put = new FakeCall<>(KVGrpc.getPutMethod());

        assertThatIllegalStateException().isThrownBy(() -> put.startCall(put, new Metadata()))
                .withMessageContaining("etcdserverpb.KV/Put began without its context");
    }

    @Test
    void theFirstReasonWins() {
        member.hasLeader = false;
        member.isLearner = true;
        restrictions.setStandby(FILLING);
        restrictions.setCorrupt(true);

        assertRefused(call(KVGrpc.getTxnMethod(), "hasleader"), "etcdserver: no leader");
        assertRefused(call(KVGrpc.getTxnMethod()), "etcdserver: rpc not supported for learner");
        member.isLearner = false;
        assertRefused(call(KVGrpc.getTxnMethod()), FILLS);
        restrictions.setStandby(STANDBY);
        assertRefused(call(KVGrpc.getTxnMethod()), "etcdserver: corrupt cluster");
    }

    @Test
    void learnerServesCallsThatNeedNoLeader() {
        member.isLearner = true;

        assertServed(call(MaintenanceGrpc.getStatusMethod()));
        assertServed(call(MaintenanceGrpc.getSnapshotMethod()));
        assertServed(call(KVGrpc.getRangeMethod(), READ.toBuilder().setSerializable(true).build(),
                new Metadata()));
    }

    @Test
    void onlyAVoterServesAllOtherCalls() {
        for (MethodDescriptor<?, ?> method : List.of(KVGrpc.getPutMethod(), KVGrpc.getRangeMethod(),
                WatchGrpc.getWatchMethod(), MaintenanceGrpc.getHashKVMethod(),
                HealthGrpc.getCheckMethod())) {
            member.isLearner = true;
            assertRefused(call(method), "etcdserver: rpc not supported for learner");
            member.isLearner = false;
            assertServed(call(method));
        }
    }

    @Test
    void clientVersionMustBeText() {
        assertServed(
                call(KVGrpc.getPutMethod(), READ, version((byte) '3', (byte) '.', (byte) '7')));

        var garbled = call(KVGrpc.getPutMethod(), READ, version((byte) '3', (byte) 0xff));

        assertThat(garbled.closedWith).isEqualTo(EtcdError.INVALID_CLIENT_API_VERSION.status());
        assertThat(garbled.received).isEmpty();
    }

    private static Metadata version(byte... value) {
        return InternalMetadata
                .newMetadata("client-api-version".getBytes(StandardCharsets.US_ASCII), value);
    }

    @Test
    void eachRestrictionEndsOnlyTheStreamsThatItForbids() {
        var calls = List.of(call(LeaseGrpc.getLeaseKeepAliveMethod()),
                call(WatchGrpc.getWatchMethod()), call(MaintenanceGrpc.getSnapshotMethod()),
                call(LockGrpc.getLockMethod()));

        restrictions.setStandby(STANDBY);
        restrictions.setCorrupt(true);
        restrictions.setStandby(FILLING);

        assertThat(calls).map(FrontDoorTest::end).containsExactly(READ_ONLY,
                "etcdserver: corrupt cluster", FILLS, "open");
    }

    @Test
    void readThatAFillOvertakesFailsUnlessItAsksForUnfinishedData() {
        restrictions.setStandby(STANDBY);
        var calls = List.of(call(KVGrpc.getRangeMethod()),
                call(KVGrpc.getRangeMethod(), "jangada-unfinished"));

        restrictions.setStandby(FILLING);
        calls.forEach(call -> call.asService().close(Status.OK, new Metadata()));

        assertThat(calls).map(FrontDoorTest::end).containsExactly(FILLS, "ok");
    }

    @Test
    void standbySaysWhyItHasRefusedAWrite() {
        restrictions.setStandby(STANDBY);
        var put = call(KVGrpc.getPutMethod());

        put.asService().close(EtcdError.NOT_CAPABLE.status(), new Metadata());

        assertThat(end(put)).isEqualTo(READ_ONLY);
    }

    @Test
    void streamLeavesTheSetWhenItIsCancelledOrComplete() {
        var cancelled = new FakeCall<>(WatchGrpc.getWatchMethod()).enter(door, new Metadata());
        var complete = new FakeCall<>(WatchGrpc.getWatchMethod()).enter(door, new Metadata());
        assertThat(restrictions.streams().all()).hasSize(2);

        cancelled.onCancel();
        complete.onComplete();

        assertThat(restrictions.streams().all()).isEmpty();
    }

    @Test
    void restrictionEndsAStreamThatIsJustBeginning() {
        var watch = new FakeCall<>(WatchGrpc.getWatchMethod());

        var _ = watch.enter(door, new Metadata(), (context, call, headers) -> {
            restrictions.setCorrupt(true);
            return watch.start(context, call, headers);
        });

        assertThat(end(watch)).isEqualTo("etcdserver: corrupt cluster");
    }

    @Test
    void headerForUnfinishedDataCountsOnlyOnAStandby() {
        var watch = call(WatchGrpc.getWatchMethod(), "jangada-unfinished");

        restrictions.setStandby(FILLING);

        assertThat(end(watch)).isEqualTo(FILLS);
    }

    @Test
    void streamEndsAfterThreeElectionTimeoutsWithoutLeader() {
        monitorLeader();
        var watch = call(WatchGrpc.getWatchMethod(), "hasleader");

        member.hasLeader = false;
        loops.runFor(Duration.ofMillis(2_900));
        assertThat(end(watch)).isEqualTo("open");
        loops.runFor(Duration.ofMillis(1_100));
        assertThat(watch.serviceCanceled).isTrue();
        watch.asService().sendMessage(READ);
        watch.asService().close(Status.OK, new Metadata());

        assertThat(end(watch)).isEqualTo("etcdserver: no leader");
        assertThat(watch.sent).isEmpty();
    }

    @Test
    void memberWithALossShowsNoDataAndEndsItsWatches() {
        monitorLeader();
        var watch = call(WatchGrpc.getWatchMethod());

        member.hasLoss = true;
        member.hasLeader = false;
        loops.runFor(Duration.ofMillis(1_100));

        assertThat(end(watch)).isEqualTo("etcdserver: no leader");
        assertRefused(call(KVGrpc.getRangeMethod()), "etcdserver: no leader");
        assertRefused(call(MaintenanceGrpc.getSnapshotMethod()), "etcdserver: no leader");
        assertThat(end(call(MaintenanceGrpc.getStatusMethod()))).isEqualTo("open");
    }

    @Test
    void electedLeaderRestartsTheTimeout() {
        monitorLeader();
        var watch = call(WatchGrpc.getWatchMethod(), "hasleader");

        for (int i = 0; i < 3; i++) {
            member.hasLeader = false;
            loops.runFor(Duration.ofMillis(2_500));
            member.hasLeader = true;
            loops.runFor(Duration.ofMillis(1_500));
        }

        assertThat(end(watch)).isEqualTo("open");
    }

    @Test
    void waitingLockAndStreamsThatNeedNoLeaderOutlastItsLoss() {
        monitorLeader();
        Metadata needsNone = new Metadata();
        needsNone.put(key("hasleader"), "false");
        var calls = List.of(call(LockGrpc.getLockMethod(), "hasleader"),
                call(WatchGrpc.getWatchMethod()),
                call(WatchGrpc.getWatchMethod(), READ, needsNone));

        member.hasLeader = false;
        loops.runFor(Duration.ofSeconds(10));

        assertThat(calls).map(FrontDoorTest::end).containsOnly("open");
    }

    @Test
    void streamThatRequiresALeaderIsRefusedAtOnceWithoutOne() {
        member.hasLeader = false;

        assertRefused(call(WatchGrpc.getWatchMethod(), "hasleader"), "etcdserver: no leader");
    }

    private void monitorLeader() {
        door.streams().monitorLeader(loops.loop("server", thrown -> {
            throw new AssertionError(thrown);
        }), member::hasLeader, Duration.ofSeconds(1));
    }

    @Test
    void restrictedMembersServeOnlyWhatIsSafe() {
        assertThat(MethodTable.all()).allSatisfy(method -> {
            String name = method.name();
            assertThat(method.onCorrupt() == ApiMethod.OnCorrupt.YES).as(name)
                    .isEqualTo(name.matches(".*(Cluster|Maintenance|Health)/.*"));
            assertThat(method.onLearner() == ApiMethod.OnLearner.YES).as(name)
                    .isEqualTo(name.matches(".*/(Status|Snapshot)|jangada.Health/.*"));
            assertThat(method.onStandby() == ApiMethod.OnStandby.FILLED).as(name)
                    .isEqualTo(
                            name.matches(".*/(Range.*|Txn|Snapshot|Leader|Observe)|.*Watch/Watch"));
        });
    }

    @Test
    void consoleThatMayNotEditCallsOnlyReads() {
        assertThat(MethodTable.all()).filteredOn(method -> method.is(ApiMethod.Trait.CONSOLE))
                .extracting(ApiMethod::effect)
                .containsOnly(ApiMethod.Effect.SCAN, ApiMethod.Effect.READ);
    }

    private FakeCall<RangeRequest, RangeRequest> call(MethodDescriptor<?, ?> method,
            String... flags) {
        Metadata headers = new Metadata();
        for (String flag : flags) {
            headers.put(key(flag), "true");
        }
        return call(method, READ, headers);
    }

    /* Only the method's name and type matter, so all messages have one type. */
    private FakeCall<RangeRequest, RangeRequest> call(MethodDescriptor<?, ?> method,
            RangeRequest request, Metadata headers) {
        var messages = KVGrpc.getRangeMethod().getRequestMarshaller();
        var call = new FakeCall<>(method.toBuilder(messages, messages).build());
        ServerCall.Listener<RangeRequest> client = call.enter(door, headers);
        client.onMessage(request);
        client.onHalfClose();
        return call;
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static String end(FakeCall<?, ?> call) {
        Status status = call.closedWith;
        if (status == null) {
            return "open";
        }
        return status.isOk() ? "ok" : String.valueOf(status.getDescription());
    }

    private static void assertServed(FakeCall<?, ?> call) {
        assertThat(end(call)).isEqualTo("open");
        assertThat(call.received).hasSize(1);
        assertThat(call.halfClosed).isTrue();
    }

    private static void assertRefused(FakeCall<?, ?> call, String reason) {
        assertThat(end(call)).isEqualTo(reason);
        assertThat(call.received).isEmpty();
        assertThat(call.halfClosed).isFalse();
    }
}
