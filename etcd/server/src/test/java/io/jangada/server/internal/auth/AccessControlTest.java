// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.jangada.api.auth.Permission;
import io.jangada.api.election.CampaignRequest;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.election.LeaderRequest;
import io.jangada.api.election.LeaderResponse;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserListRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseLeasesResponse;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseStatus;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.lock.LockGrpc;
import io.jangada.api.lock.LockRequest;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchLimits;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.admission.FakeCall;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.watch.WatchService;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the front door's permission checks besides the decision itself: waiting, checking again, and passing on the caller. */
final class AccessControlTest {
    private static final RangeRequest READ = RangeRequest.newBuilder().setKey(utf8("b")).build();
    private static final PutRequest WRITE = PutRequest.newBuilder().setKey(utf8("w")).build();

    private final AccessFixture fixture = new AccessFixture();

    AccessControlTest() {
        fixture.lags = true;
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void methodWithoutARuleIsRefusedEvenWithoutAuth() {
        fixture.disable();
        MethodDescriptor<?, ?> unheardOf = KVGrpc.getRangeMethod().toBuilder()
                .setFullMethodName("etcdserverpb.KV/Unheard").build();
        FakeCall<Message, Message> call = fixture.call(unheardOf, READ, new Metadata());
        assertThat(call.closedWith).isEqualTo(EtcdError.PERMISSION_DENIED.status());
        assertThat(call.received).isEmpty();
    }

    @Test
    void laggingMemberLetsNoEndedTokenChangeUsers() {
        var change = AuthUserChangePasswordRequest.newBuilder().setName("root").build();
        FakeCall<Message, Message> call = fixture.call(AuthGrpc.getUserChangePasswordMethod(),
                change, AccessFixture.headers(fixture.token("root")));

        fixture.apply(InternalRaftRequest.newBuilder().setAuthUserChangePassword(change));
        fixture.waiting.forEach(Runnable::run);

        assertThat(call.received).isEmpty();
        assertThat(call.closedWith).isEqualTo(EtcdError.INVALID_AUTH_TOKEN.status());
    }

    @Test
    void serviceReceivesTheCaller() {
        FakeCall<Message, Message> call = fixture.call(KVGrpc.getPutMethod(), WRITE, asUser());
        assertThat(call.callers)
                .containsExactly(new Caller("u", fixture.auth.state().revision()));
    }

    @Test
    void watchServiceSeesTheDecisionOnEachRequest() {
        fixture.lags = false;
        var call = new FakeCall<>(WatchGrpc.getWatchMethod());
        ServerCall.Listener<WatchRequest> requests = call.enter(fixture.door, asUser());

        Stream.of("y", "b", "y").map(AccessControlTest::watch).forEach(requests::onMessage);

        Optional<EtcdError> denied = Optional.of(EtcdError.PERMISSION_DENIED);
        assertThat(call.refusals).containsExactly(denied, Optional.empty(), denied);
        assertThat(call.callers).containsExactly(Caller.ANONYMOUS, caller(), Caller.ANONYMOUS);
        assertThat(call.context().permit().refusalInStream()).as("after the request").isEmpty();
        assertThat(call.context().permit().caller()).as("after the request").isEqualTo(caller());
    }

    /** The watch loop handles the first request only after the front door has decided on the second. */
    @Test
    void watchServiceThatHandlesItsRequestsLateUsesTheDecisionOnEach() throws Exception {
        VirtualMember virtual = new VirtualMember();
        MvccStore store = MvccStore.open(new MemoryBackend());
        LocalMember member = virtual.start(store,
                new Applier(store, List.of(), new ApplyObserver() {}, new AuthStore()));
        var service = new WatchService(member,
                WatchHub.attach(store, virtual.loop(), WatchLimits.DEFAULT), virtual.loop(),
                fixture.access);
        var client = new FakeCall<>(WatchGrpc.getWatchMethod());
        ServerCall.Listener<WatchRequest> requests = client.enter(fixture.door, asUser(),
                Handler.bidirectional(service::watch));

        Stream.of("y", "b").map(AccessControlTest::watch).forEach(requests::onMessage);
        virtual.loops().runFor(Duration.ofSeconds(1));

        assertThat(client.sent).extracting(WatchResponse::getCanceled).containsExactly(true, false);
    }

    private static WatchRequest watch(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8(key))).build();
    }

    @Test
    void passwordGuessesAreCountedByTheAddressOfTheConnection() {
        var call = new FakeCall<>(AuthGrpc.getAuthenticateMethod());
        call.attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress("192.0.2.1", 1))
                .build();

        var _ = call.enter(fixture.door, new Metadata());

        assertThat(call.context().permit().address()).isEqualTo("192.0.2.1");
    }

    @Test
    void tokenMayBeInTheAuthorizationHeader() {
        for (String prefix : new String[]{"", "Bearer "}) {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                    prefix + fixture.token("u"));
            assertThat(fixture.call(KVGrpc.getPutMethod(), WRITE, headers).received).hasSize(1);
        }
    }

    @Test
    void certificateOfAGatewayIdentifiesNobody() {
        fixture.commonName = Optional.of("u");
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("grpcgateway-accept", Metadata.ASCII_STRING_MARSHALLER), "*/*");
        assertThat(fixture.call(KVGrpc.getPutMethod(), WRITE, headers).closedWith)
                .isEqualTo(EtcdError.USER_EMPTY.status());
    }

    @Test
    void callWaitsUntilTheMemberKnowsItsToken() {
        String letters = fixture.tokens.letters();
        long later = fixture.index + 1;
        FakeCall<Message, Message> call = fixture.call(KVGrpc.getPutMethod(), WRITE,
                AccessFixture.headers(letters + "." + later));
        assertThat(call.received).isEmpty();
        assertThat(call.halfClosed).isFalse();
        fixture.tokens.authenticated("u", SimpleTokens.digest(letters), later);
        fixture.waiting.get(0).run();
        assertThat(call.received).containsExactly(WRITE);
        assertThat(call.halfClosed).as("and in order").isTrue();
        assertThat(call.callers)
                .containsExactly(new Caller("u", fixture.auth.state().revision()));
    }

    @Test
    void unknownTokenIsRefusedAfterTheWait() {
        FakeCall<Message, Message> call = fixture.call(KVGrpc.getPutMethod(), WRITE,
                AccessFixture.headers("made-up.99"));
        fixture.waiting.get(0).run();
        assertThat(call.closedWith).isEqualTo(EtcdError.INVALID_AUTH_TOKEN.status());
        assertThat(call.received).isEmpty();
    }

    @Test
    void callFailsIfTheMemberCannotCatchUp() {
        FakeCall<Message, Message> call = fixture.call(KVGrpc.getPutMethod(), WRITE,
                AccessFixture.headers("made-up.99"));
        fixture.failing.get(0).accept(EtcdError.TIMEOUT);
        assertThat(call.closedWith).isEqualTo(EtcdError.TIMEOUT.status());
        assertThat(call.received).isEmpty();
    }

    @Test
    void readCheckedByOldRulesIsNotAnswered() {
        FakeCall<Message, RangeResponse> call = fixture.call(KVGrpc.getRangeMethod(), READ,
                asUser());
        fixture.revoke("right", "b", "d");
        call.asService().sendMessage(RangeResponse.getDefaultInstance());
        assertThat(call.sent).isEmpty();
        assertThat(call.closedWith).isEqualTo(EtcdError.PERMISSION_DENIED.status());
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void readSurvivesChangesThatLeaveItsPermission(boolean hasToken) {
        fixture.commonName = Optional.of("u");
        FakeCall<Message, RangeResponse> call = fixture.call(KVGrpc.getRangeMethod(), READ,
                hasToken ? asUser() : new Metadata());
        fixture.apply(newPassword("o"));
        fixture.revoke("right", "w", "x");
        call.asService().sendMessage(RangeResponse.getDefaultInstance());
        assertThat(call.sent).hasSize(1);
    }

    @Test
    void keysOfALeaseAreReturnedAfterAChangeToAnotherUser() {
        FakeCall<Message, LeaseTimeToLiveResponse> call = fixture.call(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(Places.LEASE).setKeys(true).build(),
                asUser());
        fixture.apply(newPassword("o"));
        call.asService()
                .sendMessage(LeaseTimeToLiveResponse.newBuilder().addKeys(utf8("b")).build());
        assertThat(call.sent).hasSize(1);
    }

    @Test
    void readIsNotAnsweredOnceItsUsersNewPasswordIsPublished() {
        FakeCall<Message, RangeResponse> call = fixture.call(KVGrpc.getRangeMethod(), READ,
                asUser());
        fixture.auth
                .onChange(() -> call.asService().sendMessage(RangeResponse.getDefaultInstance()));
        fixture.apply(newPassword("u"));
        assertThat(call.sent).isEmpty();
        assertThat(call.closedWith).isEqualTo(EtcdError.AUTH_OLD_REVISION.status());
    }

    @Test
    void callerFollowsTheRevisionWhileItsTokenIsValid() {
        Caller first = new Caller("u", fixture.auth.state().revision());
        Permit permit = fixture.call(KVGrpc.getPutMethod(), WRITE, asUser()).context().permit();
        fixture.apply(newPassword("o"));
        assertThat(permit.renewedCaller()).isEqualTo(new Caller("u", first.authRevision() + 1));
        fixture.apply(newPassword("u"));
        assertThat(permit.renewedCaller()).isEqualTo(first);
    }

    @Test
    void consoleCertificateCountsOnlyIfThisProcessHasToldIt() {
        Metadata told = new Metadata();
        ConsoleCertificate.tell(told, "u");
        Metadata sent = new Metadata();
        sent.put(Metadata.Key.of(told.keys().iterator().next(), Metadata.BINARY_BYTE_MARSHALLER),
                new byte[]{'u'});
        List<Object> results = new ArrayList<>();

        fixture.access.identify(told, caller -> results.add(caller.user()), results::add);
        fixture.access.identify(sent, caller -> results.add(caller.user()), results::add);

        assertThat(results).containsExactly("u", EtcdError.USER_EMPTY);
    }

    private static InternalRaftRequest.Builder newPassword(String user) {
        return InternalRaftRequest.newBuilder().setAuthUserChangePassword(
                AuthUserChangePasswordRequest.newBuilder().setName(user).setHashedPassword("new"));
    }

    @Test
    void readStartedBeforeAuthWasEnabledIsNotAnswered() {
        fixture.disable();
        FakeCall<Message, RangeResponse> call = fixture.call(KVGrpc.getRangeMethod(), READ,
                new Metadata());
        fixture.apply(InternalRaftRequest.newBuilder()
                .setAuthEnable(AuthEnableRequest.getDefaultInstance()));
        call.asService().sendMessage(RangeResponse.getDefaultInstance());
        assertThat(call.sent).isEmpty();
        assertThat(call.closedWith).isEqualTo(EtcdError.USER_EMPTY.status());
    }

    @Test
    void appliedWriteIsAnsweredAfterAChangeOfRules() {
        FakeCall<Message, PutResponse> call = fixture.call(KVGrpc.getPutMethod(), WRITE, asUser());
        fixture.revoke("right", "w", "x");
        call.asService().sendMessage(PutResponse.getDefaultInstance());
        assertThat(call.sent).hasSize(1);
    }

    @Test
    void streamEndsWhenItsPermissionIsRevoked() {
        FakeCall<Message, LeaderResponse> call = fixture.call(ElectionGrpc.getObserveMethod(),
                LeaderRequest.newBuilder().setName(utf8("own")).build(), asUser());
        fixture.grant("right", Permission.Type.READ, "zz", "");
        fixture.door.streams().endUnpermitted();
        call.asService().sendMessage(LeaderResponse.getDefaultInstance());
        assertThat(call.sent).as("the change does not concern this call").hasSize(1);
        assertThat(call.closedWith).isNull();
        fixture.revoke("right", "own/", "own0");
        fixture.door.streams().endUnpermitted();
        assertThat(call.closedWith).isEqualTo(EtcdError.PERMISSION_DENIED.status());
        assertThat(call.serviceCanceled).isTrue();
        call.asService().sendMessage(LeaderResponse.getDefaultInstance());
        assertThat(call.sent).hasSize(1);
    }

    @Test
    void waitingCallEndsWhenItsPermissionIsRevoked() {
        FakeCall<Message, Message> call = waits();
        fixture.grant("right", Permission.Type.READ, "zz", "");
        fixture.door.streams().endUnpermitted();
        assertThat(call.closedWith).as("the change does not concern this call").isNull();

        fixture.revoke("right", "own/", "own0");
        fixture.door.streams().endUnpermitted();

        assertThat(call.closedWith).isEqualTo(EtcdError.PERMISSION_DENIED.status());
        assertThat(call.serviceCanceled).isTrue();
    }

    @Test
    void waitingCallEndsWhenItsTokenBecomesInvalid() {
        FakeCall<Message, Message> call = waits();
        fixture.apply(InternalRaftRequest.newBuilder().setAuthUserChangePassword(
                AuthUserChangePasswordRequest.newBuilder().setName("u").setHashedPassword("h")));
        fixture.door.streams().endUnpermitted();

        assertThat(call.closedWith).isEqualTo(EtcdError.INVALID_AUTH_TOKEN.status());
        assertThat(call.serviceCanceled).isTrue();
    }

    private FakeCall<Message, Message> waits() {
        FakeCall<Message, Message> call = fixture.call(LockGrpc.getLockMethod(),
                LockRequest.newBuilder().setName(utf8("own")).build(), asUser());
        assertThat(call.received).hasSize(1);
        return call;
    }

    @Test
    void lockNeedsPermissionForTheCallersOwnKeyOnly() {
        Need need = RequestNeeds.of(LockRequest.newBuilder().setName(utf8("b")).setLease(99)
                .build());
        assertThat(fixture.access.refusal(fixture.auth.state(), caller(), need))
                .contains(EtcdError.PERMISSION_DENIED);
        fixture.apply(InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder().setName("right").setPerm(
                        Permission.newBuilder().setPermType(Permission.Type.READWRITE)
                                .setKey(utf8("b/63")))));

        assertThat(fixture.access.refusal(fixture.auth.state(), caller(), need)).isEmpty();
    }

    private Caller caller() {
        return new Caller("u", fixture.auth.state().revision());
    }

    /** A JSON web token carries the auth revision at which it was issued. */
    @Test
    void rootMayUseLeasesWithAnOldAuthRevision() {
        fixture.attach(utf8("own/k"));
        AuthState now = fixture.auth.state();
        for (Message request : List.of(
                LeaseKeepAliveRequest.newBuilder().setID(Places.LEASE).build(),
                LeaseRevokeRequest.newBuilder().setID(Places.LEASE).build(),
                LeaseTimeToLiveRequest.newBuilder().setID(Places.LEASE).setKeys(true).build())) {
            Need need = RequestNeeds.of(request);
            assertThat(fixture.access.refusal(now, new Caller("root", 1), need)).isEmpty();
            assertThat(fixture.access.refusal(now, new Caller("u", 1), need))
                    .contains(EtcdError.AUTH_OLD_REVISION);
        }
        assertThat(fixture.access.refusal(now, new Caller("u", 1),
                RequestNeeds.of(LeaseRevokeRequest.newBuilder().setID(99).build())))
                .as("a lease without keys").isEmpty();
        assertThat(fixture.access.refusal(now, new Caller("root", 1), RequestNeeds.of(WRITE)))
                .contains(EtcdError.AUTH_OLD_REVISION);
    }

    @Test
    void statusNeedsNoUserNameInTheCertificate() {
        fixture.lags = false;
        fixture.commonName = Optional.of("");
        assertThat(fixture.call(MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(), new Metadata()).received).hasSize(1);
        assertThat(fixture.call(KVGrpc.getPutMethod(), WRITE, new Metadata()).closedWith)
                .isEqualTo(EtcdError.PERMISSION_DENIED.status());
    }

    @Test
    void keysAttachedDuringTheCallAreNotReturned() {
        fixture.attach(utf8("b"));
        FakeCall<Message, LeaseTimeToLiveResponse> call = fixture.call(
                LeaseGrpc.getLeaseTimeToLiveMethod(), LeaseTimeToLiveRequest.newBuilder()
                        .setID(Places.LEASE).setKeys(true).build(),
                asUser());
        call.asService().sendMessage(LeaseTimeToLiveResponse.newBuilder().addKeys(utf8("b"))
                .addKeys(utf8("secret")).build());
        assertThat(call.sent).isEmpty();
        assertThat(call.closedWith).isEqualTo(EtcdError.PERMISSION_DENIED.status());
    }

    @Test
    void leaseNeedsThePermissionForEachOfItsKeys() {
        List<String> keys = List.of("a", "b", "e", "f", "own/", "own/k", "own0", "rw", "rw\0", "w",
                "x");
        AuthState state = fixture.auth.state();
        Caller user = new Caller("u", state.revision());
        for (int subset = 0; subset < 1 << keys.size(); subset++) {
            List<ByteString> attached = BitSet.valueOf(new long[]{subset}).stream()
                    .mapToObj(i -> utf8(keys.get(i))).toList();
            fixture.attach(attached.toArray(new ByteString[0]));
            for (Need.Mode mode : Need.Mode.values()) {
                Need need = new Need.Keys(List.of(new Need.KeyAccess.OfLease(mode, Places.LEASE)));
                assertThat(fixture.access.refusal(state, user, need)).as("%s %d", mode, subset)
                        .isEqualTo(Decision.refusal(state, user, need, _ -> attached));
            }
        }
    }

    @Test
    void oneKeyOfALeaseStandsForItsPermittedRange() {
        fixture.attach(Stream.of("own/1", "own/2", "w1", "w2", "y", "z").map(AccessFixture::utf8)
                .toArray(ByteString[]::new));
        assertThat(
                fixture.access.decidingKeys(Places.LEASE, fixture.auth.state(), new Caller("u", 1)))
                .containsExactly(utf8("own/1"), utf8("w1"), utf8("y"));
    }

    @Test
    void leasesWithForeignKeysAreNotListed() {
        fixture.attach(utf8("secret"));
        FakeCall<Message, LeaseLeasesResponse> call = fixture.call(
                LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance(),
                asUser());
        call.asService().sendMessage(LeaseLeasesResponse.newBuilder()
                .addLeases(LeaseStatus.newBuilder().setID(Places.LEASE)).build());
        assertThat(call.sent).isEmpty();
        assertThat(call.closedWith).isEqualTo(EtcdError.PERMISSION_DENIED.status());
    }

    @Test
    void changedPasswordInvalidatesTokens() {
        Metadata headers = asUser();
        assertThat(fixture.call(KVGrpc.getPutMethod(), WRITE, headers).received).hasSize(1);
        fixture.apply(InternalRaftRequest.newBuilder().setAuthUserChangePassword(
                AuthUserChangePasswordRequest.newBuilder().setName("u").setHashedPassword("h")));
        assertThat(fixture.call(KVGrpc.getPutMethod(), WRITE, headers).closedWith)
                .isEqualTo(EtcdError.INVALID_AUTH_TOKEN.status());
    }

    @Test
    void eachRequestOfAStreamIsChecked() {
        FakeCall<Message, Message> call = cast(new FakeCall<>(LeaseGrpc.getLeaseGrantMethod()));
        ServerCall.Listener<Message> listener = call.enter(fixture.door, asUser());
        Message request = LeaseGrantRequest.newBuilder().setTTL(1).build();
        listener.onMessage(request);
        fixture.tokens.sessionsEnded("u");
        listener.onMessage(request);
        assertThat(call.received).hasSize(1);
        assertThat(call.closedWith).isEqualTo(EtcdError.INVALID_AUTH_TOKEN.status());
        assertThat(call.serviceCanceled).isTrue();
    }

    @Test
    void credentialDoesNotPrintItsToken() {
        assertThat(new Credential.Token("secret.7").toString()).doesNotContain("secret");
    }

    @Test
    void linearizableReadSeesAnEarlierGrantOnALaggingMember() {
        RangeRequest read = RangeRequest.newBuilder().setKey(utf8("granted")).build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(read)).build();
        var range = fixture.call(KVGrpc.getRangeMethod(), read, asUser());
        var inTxn = fixture.call(KVGrpc.getTxnMethod(), txn, asUser());
        var serializable = fixture.call(KVGrpc.getRangeMethod(),
                read.toBuilder().setSerializable(true).build(), asUser());

        fixture.grantRole("u", "root");
        fixture.waiting.forEach(Runnable::run);

        assertThat(range.received).containsExactly(read);
        assertThat(inTxn.received).containsExactly(txn);
        assertThat(serializable.closedWith).isEqualTo(EtcdError.PERMISSION_DENIED.status());
    }

    @Test
    void electionsAndAuthCallsSeeAnEarlierGrantOnALaggingMember() {
        var name = LeaderRequest.newBuilder().setName(utf8("granted")).build();
        var calls = List.of(fixture.call(ElectionGrpc.getLeaderMethod(), name, asUser()),
                fixture.call(ElectionGrpc.getCampaignMethod(),
                        CampaignRequest.newBuilder().setName(name.getName()).build(), asUser()),
                fixture.call(LockGrpc.getLockMethod(),
                        LockRequest.newBuilder().setName(name.getName()).build(), asUser()),
                fixture.call(ElectionGrpc.getObserveMethod(), name, asUser()),
                fixture.call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance(),
                        asUser()),
                fixture.call(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.getDefaultInstance(),
                        asUser()));

        fixture.grantRole("u", "root");
        fixture.waiting.forEach(Runnable::run);

        assertThat(calls).allSatisfy(call -> assertThat(call.received).hasSize(1));
    }

    @Test
    void laggingMemberFindsTheNewUserOfACertificate() {
        fixture.commonName = Optional.of("new");
        var call = fixture.call(AuthGrpc.getUserListMethod(),
                AuthUserListRequest.getDefaultInstance(), new Metadata());

        fixture.apply(InternalRaftRequest.newBuilder().setAuthUserAdd(
                AuthUserAddRequest.newBuilder().setName("new").setHashedPassword("hash")));
        fixture.grantRole("new", "root");
        fixture.waiting.forEach(Runnable::run);

        assertThat(call.received).hasSize(1);
    }

    @Test
    void writeIsDeniedOnlyOnceTheMemberHasCaughtUp() {
        PutRequest put = WRITE.toBuilder().setLease(Places.LEASE).build();
        fixture.attach(utf8("foreign"));
        FakeCall<Message, Message> denied = fixture.call(KVGrpc.getPutMethod(), put, asUser());
        FakeCall<Message, Message> permitted = fixture.call(KVGrpc.getPutMethod(), put, asUser());
        assertThat(fixture.waiting).hasSize(2);

        fixture.waiting.get(0).run();
        fixture.attach(utf8("own/key"));
        fixture.waiting.getLast().run();

        assertThat(denied.closedWith).isEqualTo(EtcdError.PERMISSION_DENIED.status());
        assertThat(permitted.received).containsExactly(put);
    }

    @Test
    void permissionOfAnUnknownTypeGivesNoAccess() {
        fixture.lags = false;
        ByteString key = grantUnknownType();
        assertThat(List.of(
                fixture.call(KVGrpc.getRangeMethod(), READ.toBuilder().setKey(key).build(),
                        asUser()),
                fixture.call(KVGrpc.getPutMethod(), WRITE.toBuilder().setKey(key).build(),
                        asUser())))
                .extracting(call -> call.closedWith)
                .containsOnly(EtcdError.PERMISSION_DENIED.status());
    }

    /** A member of an earlier release may have proposed the entry, and applies it. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "4, true"})
    void entryWithSuchAPermissionIsRefusedFromVersionFourOn(int version, boolean isRefused) {
        assertThat(refusesEntry(utf8("secret"), version)).as("before the grant").isTrue();
        assertThat(refusesEntry(grantUnknownType(), version)).isEqualTo(isRefused);
    }

    private ByteString grantUnknownType() {
        ByteString key = utf8("secret");
        fixture.apply(InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder().setName("right")
                        .setPerm(Permission.newBuilder().setPermTypeValue(3).setKey(key))));
        return key;
    }

    private boolean refusesEntry(ByteString key, int version) {
        ApplyBatch batch = fixture.store.beginBatch();
        try {
            return fixture.auth.refusal(batch, InternalRaftRequest.newBuilder()
                    .setHeader(new Caller("u", fixture.auth.state().revision()).header())
                    .setPut(WRITE.toBuilder().setKey(key)).build(), version).isPresent();
        } finally {
            batch.abort();
        }
    }

    @SuppressWarnings("unchecked") // The front door does not depend on the types of messages.
    private static <A, B> FakeCall<Message, Message> cast(FakeCall<A, B> call) {
        return (FakeCall<Message, Message>) (FakeCall<?, ?>) call;
    }

    private Metadata asUser() {
        return AccessFixture.headers(fixture.token("u"));
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
