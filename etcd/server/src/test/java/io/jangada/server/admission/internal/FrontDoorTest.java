// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.admission.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.api.lock.LockGrpc;
import io.jangada.server.auth.Caller;
import io.jangada.server.call.internal.Handler;
import io.jangada.server.call.internal.RequestContext;
import io.jangada.server.call.internal.Timing;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.MethodTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls through gRPC in this thread. No service responds unless the test makes it. */
class FrontDoorTest {
    private static final StandbyRecord STANDBY = StandbyRecord.newBuilder().setSource(7).build();
    private static final StandbyRecord FILLING = STANDBY.toBuilder()
            .setFilledTo(ByteString.copyFromUtf8("k")).build();
    private static final Caller USER = new Caller("u", 3);

    private final Restrictions restrictions = new Restrictions();
    private final List<StreamObserver<RangeRequest>> served = new ArrayList<>();
    private final List<String> ends = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private Runnable whileAStreamBegins = () -> {};
    private boolean isLearner;
    private boolean hasLeader = true;
    private final FrontDoor door = new FrontDoor(new MemberState() {
        @Override
        public boolean hasLeader() {
            return hasLeader;
        }

        @Override
        public boolean isLearner() {
            return isLearner;
        }

        @Override
        public boolean isCorrupt() {
            return restrictions.isCorrupt();
        }

        @Override
        public StandbyRecord standby() {
            return restrictions.standby();
        }
    }, (method, call, headers, timing) -> () -> USER, Timing.Source.NONE, restrictions.streams());

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void handlerGetsTheCallerAsAnArgument() throws IOException {
        call(KVGrpc.getPutMethod());

        assertThat(RequestContext.of(served.get(0)).permit().caller()).isEqualTo(USER);
    }

    @Test
    void theFirstReasonWins() throws IOException {
        hasLeader = false;
        isLearner = true;
        restrictions.setStandby(FILLING);
        restrictions.setCorrupt(true);

        call(KVGrpc.getTxnMethod(), "hasleader");
        call(KVGrpc.getTxnMethod());
        isLearner = false;
        call(KVGrpc.getTxnMethod());
        restrictions.setStandby(STANDBY);
        call(KVGrpc.getTxnMethod());

        assertThat(ends).containsExactly("Txn etcdserver: no leader",
                "Txn etcdserver: rpc not supported for learner",
                "Txn jangada: a snapshot is filling this standby",
                "Txn etcdserver: corrupt cluster");
        assertThat(served).isEmpty();
    }

    @Test
    void eachRestrictionEndsOnlyTheStreamsThatItForbids() throws IOException {
        call(LeaseGrpc.getLeaseKeepAliveMethod());
        call(WatchGrpc.getWatchMethod());
        call(MaintenanceGrpc.getSnapshotMethod());
        call(LockGrpc.getLockMethod());

        restrictions.setStandby(STANDBY);
        restrictions.setCorrupt(true);
        restrictions.setStandby(FILLING);

        assertThat(ends).containsExactly(
                "LeaseKeepAlive jangada: this cluster is a standby, and refuses writes",
                "Watch etcdserver: corrupt cluster",
                "Snapshot jangada: a snapshot is filling this standby");
        assertThat(restrictions.streams().all()).as("the waiting lock").hasSize(1);
    }

    @Test
    void readThatAFillOvertakesFailsUnlessItAsksForUnfinishedData() throws IOException {
        restrictions.setStandby(STANDBY);
        call(KVGrpc.getRangeMethod());
        call(KVGrpc.getRangeMethod(), "jangada-unfinished");

        restrictions.setStandby(FILLING);
        for (StreamObserver<RangeRequest> out : served) {
            out.onNext(RangeRequest.getDefaultInstance());
            out.onCompleted();
        }

        assertThat(ends).containsExactly("Range jangada: a snapshot is filling this standby",
                "Range ok");
    }

    @Test
    void standbySaysWhyItHasRefusedAWrite() throws IOException {
        restrictions.setStandby(STANDBY);
        call(KVGrpc.getPutMethod());

        served.get(0).onError(EtcdError.NOT_CAPABLE.exception());

        assertThat(ends)
                .containsExactly("Put jangada: this cluster is a standby, and refuses writes");
    }

    @Test
    void cancelledStreamLeavesTheSet() throws IOException {
        call(WatchGrpc.getWatchMethod());
        assertThat(restrictions.streams().all()).hasSize(1);

        channels.get(0).shutdownNow();

        assertThat(restrictions.streams().all()).isEmpty();
    }

    @Test
    void restrictionEndsAStreamThatIsJustBeginning() throws IOException {
        whileAStreamBegins = () -> restrictions.setCorrupt(true);

        call(WatchGrpc.getWatchMethod());

        assertThat(ends).containsExactly("Watch etcdserver: corrupt cluster");
    }

    @Test
    void headerForUnfinishedDataCountsOnlyOnAStandby() throws IOException {
        call(WatchGrpc.getWatchMethod(), "jangada-unfinished");

        restrictions.setStandby(FILLING);

        assertThat(ends).containsExactly("Watch jangada: a snapshot is filling this standby");
    }

    @Test
    void waitingLockOutlastsTheLossOfTheLeader() throws IOException {
        call(LockGrpc.getLockMethod(), "hasleader");
        call(WatchGrpc.getWatchMethod(), "hasleader");

        restrictions.streams().all().forEach(AdmittedCall::endIfLeaderIsRequired);

        assertThat(ends).containsExactly("Watch etcdserver: no leader");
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

    /* Only the method's name and type matter, so all messages have one type. */
    private void call(MethodDescriptor<?, ?> named, String... flags) throws IOException {
        var messages = KVGrpc.getRangeMethod().getRequestMarshaller();
        var method = named.toBuilder(messages, messages).build();
        Metadata headers = new Metadata();
        for (String flag : flags) {
            headers.put(Metadata.Key.of(flag, Metadata.ASCII_STRING_MARSHALLER), "true");
        }
        var call = serve(method).newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                ends.add(method.getBareMethodName() + " "
                        + (status.isOk() ? "ok" : status.getDescription()));
            }
        }, headers);
        call.request(1);
        call.sendMessage(RangeRequest.getDefaultInstance());
        call.halfClose();
    }

    private ManagedChannel serve(MethodDescriptor<RangeRequest, RangeRequest> method)
            throws IOException {
        Handler<RangeRequest, RangeRequest> handler = method
                .getType() == MethodDescriptor.MethodType.UNARY
                        ? Handler.unary((request, out) -> served.add(out))
                        : (context, call, headers) -> {
                            whileAStreamBegins.run();
                            call.request(1);
                            return new ServerCall.Listener<>() {};
                        };
        String name = InProcessServerBuilder.generateName();
        servers.add(InProcessServerBuilder.forName(name).directExecutor()
                .addService(door.guard(
                        ServerServiceDefinition.builder(String.valueOf(method.getServiceName()))
                                .addMethod(method, handler).build()))
                .build().start());
        channels.add(InProcessChannelBuilder.forName(name).directExecutor().build());
        return channels.getLast();
    }
}
