// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Permission;
import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.AuthDisableRequest;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthRoleGetRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthRoleListRequest;
import io.jangada.api.etcd.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcd.AuthStatusRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserDeleteRequest;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthUserListRequest;
import io.jangada.api.etcd.AuthUserRevokeRoleRequest;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MemberPromoteRequest;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.api.etcd.MemberUpdateRequest;
import io.jangada.api.etcd.MoveLeaderRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.health.HealthListRequest;
import io.jangada.server.internal.error.EtcdError;
import java.time.Duration;
import java.util.List;

/** The calls of an administrator. */
record Administration(Script root) {
    /** Creates root and {@code user}, who may use all keys that begin with a small letter, and turns authentication on. */
    Job enableAuth(String user) {
        var enable = AuthGrpc.getAuthEnableMethod();
        var request = AuthEnableRequest.getDefaultInstance();
        Job tooEarly = new Mistakes(root).fails(EtcdError.ROOT_USER_NOT_FOUND, enable, request);
        Job addCertified = root.settle(AuthGrpc.getUserAddMethod(),
                AuthUserAddRequest.newBuilder().setName(Mistakes.CERTIFIED)
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true)).build());
        return tooEarly.then(addUser("root")).beside(addUser(user)).beside(addCertified)
                .then(root.settle(enable, request));
    }

    /** Turns authentication off, which also ends all logins. The cluster must be idle. */
    Job disableAuth() {
        return root.settle(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance())
                .then(new Mistakes(root).fails(EtcdError.AUTH_NOT_ENABLED,
                        AuthGrpc.getAuthenticateMethod(),
                        AuthenticateRequest.newBuilder().setName("root").setPassword("root")
                                .build()));
    }

    /** Creates a user and its role, both with {@code name}. */
    Job addUser(String name) {
        return root
                .settle(AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build())
                .then(root.settle(AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.newBuilder().setName(name).build()))
                .then(root.settle(AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder().setName(name)
                                .setPerm(permission()).build()))
                .then(root.settle(AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build()));
    }

    private static Permission permission() {
        return Permission.newBuilder().setPermType(Permission.Type.READWRITE)
                .setKey(ByteString.copyFromUtf8("a")).setRangeEnd(ByteString.copyFromUtf8("~"))
                .build();
    }

    /** Creates a user and a role, reads them, changes them, and deletes them. */
    Job hostGuest(boolean hasAuth) {
        String name = "guest" + root.client().id();
        return addUser(name)
                .then(root.ask(AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName(name).build(),
                        user -> List.of(name).equals(user.getRolesList())))
                .then(root.ask(AuthGrpc.getRoleGetMethod(),
                        AuthRoleGetRequest.newBuilder().setRole(name).build(),
                        role -> role.getPermList().equals(List.of(permission()))))
                .then(root.call(AuthGrpc.getUserChangePasswordMethod(),
                        AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword("new")
                                .build()))
                .then(root.expecting(EtcdError.AUTH_FAILED)
                        .expectingIf(!hasAuth, EtcdError.AUTH_NOT_ENABLED)
                        .call(AuthGrpc.getAuthenticateMethod(),
                                AuthenticateRequest.newBuilder().setName(name)
                                        .setPassword(root.chance().oneOf(List.of(name, "new")))
                                        .build()))
                .then(root.call(AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.newBuilder().setRole(name)
                                .setKey(permission().getKey())
                                .setRangeEnd(permission().getRangeEnd()).build()))
                .then(root.expecting(EtcdError.ROLE_NOT_GRANTED)
                        .call(AuthGrpc.getUserRevokeRoleMethod(),
                                AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(name)
                                        .build())
                        .beside(root.call(AuthGrpc.getRoleDeleteMethod(),
                                AuthRoleDeleteRequest.newBuilder().setRole(name).build())))
                .then(root.call(AuthGrpc.getUserDeleteMethod(),
                        AuthUserDeleteRequest.newBuilder().setName(name).build()));
    }

    /** Adds a learner that never starts, moves it, tries to promote it, and removes it. */
    Job tryLearner() {
        String url = "http://127.0.1.1:" + root.client().id();
        Script adding = root.expecting(EtcdError.TOO_MANY_LEARNERS, EtcdError.PEER_URL_EXISTS);
        return done -> adding.client().call(ClusterGrpc.getMemberAddMethod(),
                MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(true).build(),
                reply -> {
                    long id = reply.isOk() ? reply.value().getMember().getID() : 1;
                    Script next = root.expectingIf(!reply.isOk(), EtcdError.MEMBER_NOT_FOUND);
                    next.call(ClusterGrpc.getMemberUpdateMethod(),
                            MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(url + "0")
                                    .build())
                            .then(next.expecting(EtcdError.LEARNER_NOT_READY).ask(
                                    ClusterGrpc.getMemberPromoteMethod(),
                                    MemberPromoteRequest.newBuilder().setID(id).build(),
                                    _ -> false))
                            .then(next.call(ClusterGrpc.getMemberRemoveMethod(),
                                    MemberRemoveRequest.newBuilder().setID(id).build()))
                            .start(done);
                });
    }

    /** Raises the alarm of a full disk, which refuses writes, and disarms it. */
    Job testAlarm(long member) {
        AlarmRequest.Builder alarm = AlarmRequest.newBuilder().setMemberID(member)
                .setAlarm(AlarmType.NOSPACE);
        return root
                .call(MaintenanceGrpc.getAlarmMethod(),
                        alarm.setAction(AlarmRequest.AlarmAction.ACTIVATE).build())
                .then(root.sleep(Duration.ofSeconds(1)))
                .then(root.call(MaintenanceGrpc.getAlarmMethod(),
                        alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE).build()));
    }

    /** Only the leader accepts this call. */
    Job moveLeader(long member) {
        return root.expecting(EtcdError.NOT_LEADER).call(MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(member).build());
    }

    /** Reads what a monitoring system reads. */
    Job inspect(boolean hasAuth) {
        return root.ask(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance(),
                list -> list.getUsersList().contains("root") == hasAuth)
                .then(root.ask(AuthGrpc.getRoleListMethod(),
                        AuthRoleListRequest.getDefaultInstance(),
                        list -> list.getRolesList().contains("root") == hasAuth))
                .then(root.ask(AuthGrpc.getAuthStatusMethod(),
                        AuthStatusRequest.getDefaultInstance(),
                        status -> status.getEnabled() == hasAuth))
                .then(root.ask(ClusterGrpc.getMemberListMethod(),
                        MemberListRequest.newBuilder().setLinearizable(root.chance().once(2))
                                .build(),
                        list -> list.getMembersList().stream()
                                .anyMatch(one -> one.getID() == list.getHeader().getMemberId())))
                .then(root.call(LeaseGrpc.getLeaseLeasesMethod(),
                        LeaseLeasesRequest.getDefaultInstance()))
                .then(root.call(HealthGrpc.getCheckMethod(),
                        HealthCheckRequest.getDefaultInstance()))
                .then(root.call(HealthGrpc.getListMethod(), HealthListRequest.getDefaultInstance()))
                .then(root.call(MaintenanceGrpc.getStatusMethod(),
                        StatusRequest.getDefaultInstance()))
                .then(root.call(MaintenanceGrpc.getAlarmMethod(),
                        AlarmRequest.getDefaultInstance()))
                .then(root.call(MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance()))
                .then(root.expecting(EtcdError.COMPACTED).call(MaintenanceGrpc.getHashKVMethod(),
                        HashKVRequest.getDefaultInstance()));
    }
}
