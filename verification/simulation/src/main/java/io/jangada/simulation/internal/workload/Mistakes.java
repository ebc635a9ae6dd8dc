// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthRoleGetRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserDeleteRequest;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthUserRevokeRoleRequest;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DowngradeRequest;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.check.CallChecks;
import io.jangada.simulation.internal.client.Client;
import io.jangada.simulation.internal.client.Reply;
import java.util.Collections;
import java.util.List;

/** Wrong requests, each with the error that etcd's clients expect. None of them changes anything. */
record Mistakes(Script root) {
    /** A user without a password. */
    static final String CERTIFIED = "certified";
    private static final String ROOT = "root";
    private static final String MISSING = "missing";
    private static final ByteString KEY = ByteString.copyFromUtf8(MISSING);

    /** Makes a few of them. The users exist only if authentication is on. */
    Job some(boolean hasAuth) {
        List<List<Job>> kinds = hasAuth
                ? List.of(ofKeys(), ofCluster(), ofUsers(), ofRoles())
                : List.of(ofKeys(), ofCluster());
        Job one = done -> root.chance().oneOf(root.chance().oneOf(kinds)).start(done);
        return one.copies(2 * kinds.size());
    }

    /** A user sends only the beginning of its token. */
    static Job truncatedToken(Script user) {
        Client client = user.client();
        return done -> client.logIn(() -> {
            client.truncateToken();
            client.callOnce(KVGrpc.getRangeMethod(), Client.PROBE, reply -> {
                check(user, KVGrpc.getRangeMethod(), reply, EtcdError.INVALID_AUTH_TOKEN.status());
                done.run();
            });
        });
    }

    private List<Job> ofKeys() {
        return List.of(
                fails(EtcdError.EMPTY_KEY, KVGrpc.getRangeMethod(),
                        RangeRequest.getDefaultInstance()),
                fails(EtcdError.EMPTY_KEY, KVGrpc.getRangeStreamMethod(),
                        RangeRequest.getDefaultInstance()),
                fails(EtcdError.EMPTY_KEY, KVGrpc.getDeleteRangeMethod(),
                        DeleteRangeRequest.getDefaultInstance()),
                fails(EtcdError.INVALID_SORT_OPTION, KVGrpc.getRangeMethod(),
                        RangeRequest.newBuilder().setKey(KEY).setSortOrderValue(9).build()),
                fails(EtcdError.KEY_NOT_FOUND, KVGrpc.getPutMethod(),
                        PutRequest.newBuilder().setKey(KEY).setIgnoreValue(true).build()),
                fails(EtcdError.VALUE_PROVIDED, KVGrpc.getPutMethod(),
                        PutRequest.newBuilder().setKey(KEY).setValue(KEY).setIgnoreValue(true)
                                .build()),
                fails(EtcdError.LEASE_PROVIDED, KVGrpc.getPutMethod(),
                        PutRequest.newBuilder().setKey(KEY).setLease(1).setIgnoreLease(true)
                                .build()),
                fails(EtcdError.TOO_MANY_OPS, KVGrpc.getTxnMethod(),
                        TxnRequest.newBuilder()
                                .addAllFailure(Collections.nCopies(129, new Span(0, 1).deletion()))
                                .build()),
                fails(EtcdError.FUTURE_REVISION, KVGrpc.getRangeStreamMethod(),
                        RangeRequest.newBuilder().setKey(KEY).setRevision(Long.MAX_VALUE).build()),
                fails(EtcdError.LEASE_TTL_TOO_LARGE, LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(Long.MAX_VALUE).build()));
    }

    private List<Job> ofCluster() {
        return List.of(
                fails(EtcdError.FUTURE_REVISION, MaintenanceGrpc.getHashKVMethod(),
                        HashKVRequest.newBuilder().setRevision(Long.MAX_VALUE).build()),
                fails(EtcdError.WRONG_DOWNGRADE_FORMAT, MaintenanceGrpc.getDowngradeMethod(),
                        DowngradeRequest.newBuilder().setVersion("latest").build()),
                fails(EtcdError.INVALID_DOWNGRADE_TARGET, MaintenanceGrpc.getDowngradeMethod(),
                        DowngradeRequest.newBuilder().setVersion("3.0").build()),
                fails(EtcdError.MEMBER_BAD_URLS, ClusterGrpc.getMemberAddMethod(),
                        MemberAddRequest.newBuilder().addPeerURLs("no URL").build()));
    }

    private List<Job> ofUsers() {
        return List.of(
                fails(EtcdError.USER_EXISTS, AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder().setName(ROOT).build()),
                fails(EtcdError.USER_NOT_FOUND, AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName(MISSING).build()),
                fails(EtcdError.USER_NOT_FOUND, AuthGrpc.getUserDeleteMethod(),
                        AuthUserDeleteRequest.newBuilder().setName(MISSING).build()),
                fails(EtcdError.USER_NOT_FOUND, AuthGrpc.getUserChangePasswordMethod(),
                        AuthUserChangePasswordRequest.newBuilder().setName(MISSING).build()),
                fails(EtcdError.USER_NOT_FOUND, AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder().setUser(MISSING).setRole(ROOT)
                                .build()),
                fails(EtcdError.USER_NOT_FOUND, AuthGrpc.getUserRevokeRoleMethod(),
                        AuthUserRevokeRoleRequest.newBuilder().setName(MISSING).setRole(ROOT)
                                .build()),
                fails(EtcdError.NO_PASSWORD_USER, AuthGrpc.getAuthenticateMethod(),
                        AuthenticateRequest.newBuilder().setName(CERTIFIED).build()),
                fails(EtcdError.AUTH_FAILED, AuthGrpc.getAuthenticateMethod(),
                        AuthenticateRequest.newBuilder().setName(ROOT).build()),
                fails(EtcdError.AUTH_FAILED, AuthGrpc.getAuthenticateMethod(),
                        AuthenticateRequest.newBuilder().setName(MISSING).setPassword(MISSING)
                                .build()),
                fails(EtcdError.INVALID_AUTH_MANAGEMENT, AuthGrpc.getUserDeleteMethod(),
                        AuthUserDeleteRequest.newBuilder().setName(ROOT).build()),
                fails(EtcdError.INVALID_AUTH_MANAGEMENT, AuthGrpc.getUserRevokeRoleMethod(),
                        AuthUserRevokeRoleRequest.newBuilder().setName(ROOT).setRole(ROOT)
                                .build()));
    }

    private List<Job> ofRoles() {
        return List.of(
                fails(EtcdError.ROLE_EMPTY, AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.getDefaultInstance()),
                fails(EtcdError.ROLE_EXISTS, AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.newBuilder().setName(ROOT).build()),
                fails(EtcdError.ROLE_NOT_FOUND, AuthGrpc.getRoleGetMethod(),
                        AuthRoleGetRequest.newBuilder().setRole(MISSING).build()),
                fails(EtcdError.ROLE_NOT_FOUND, AuthGrpc.getRoleDeleteMethod(),
                        AuthRoleDeleteRequest.newBuilder().setRole(MISSING).build()),
                fails(EtcdError.ROLE_NOT_FOUND, AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(MISSING)
                                .build()),
                fails(EtcdError.ROLE_NOT_FOUND, AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.newBuilder().setRole(MISSING).build()),
                fails(EtcdError.ROLE_NOT_FOUND, AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder().setName(MISSING)
                                .setPerm(Permission.newBuilder().setKey(KEY)).build()),
                fails(EtcdError.PERMISSION_NOT_GIVEN, AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder().setName(ROOT).build()),
                fails(EtcdError.PERMISSION_NOT_GRANTED, AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.newBuilder().setRole(ROOT).setKey(KEY)
                                .build()),
                fails(EtcdError.INVALID_AUTH_MANAGEMENT, AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder().setName(ROOT)
                                .setPerm(Permission.getDefaultInstance()).build()),
                fails(EtcdError.INVALID_AUTH_MANAGEMENT, AuthGrpc.getRoleDeleteMethod(),
                        AuthRoleDeleteRequest.newBuilder().setRole(ROOT).build()));
    }

    <Q extends Message, R> Job fails(EtcdError error, MethodDescriptor<Q, R> method, Q request) {
        return fails(error.status(), method, request);
    }

    <Q extends Message, R> Job fails(Status error, MethodDescriptor<Q, R> method, Q request) {
        return root.expecting(error).call(method, request,
                reply -> check(root, method, reply, error));
    }

    private static void check(Script script, MethodDescriptor<?, ?> method, Reply<?> reply,
            Status error) {
        if (CallChecks.isServed(reply.status()) && !CallChecks.areSame(reply.status(), error)) {
            throw script.stage().broken("a wrong request gets its error",
                    method.getBareMethodName() + " got " + reply.status() + ", not " + error);
        }
    }
}
