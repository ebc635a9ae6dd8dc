// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
import io.jangada.api.auth.Permission;
import io.jangada.api.auth.Role;
import io.jangada.api.etcd.AuthDisableRequest;
import io.jangada.api.etcd.AuthDisableResponse;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthEnableResponse;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleAddResponse;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthRoleDeleteResponse;
import io.jangada.api.etcd.AuthRoleGetRequest;
import io.jangada.api.etcd.AuthRoleGetResponse;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionResponse;
import io.jangada.api.etcd.AuthRoleListRequest;
import io.jangada.api.etcd.AuthRoleListResponse;
import io.jangada.api.etcd.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcd.AuthRoleRevokePermissionResponse;
import io.jangada.api.etcd.AuthStatusRequest;
import io.jangada.api.etcd.AuthStatusResponse;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserAddResponse;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserChangePasswordResponse;
import io.jangada.api.etcd.AuthUserDeleteRequest;
import io.jangada.api.etcd.AuthUserDeleteResponse;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.AuthUserGetResponse;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthUserGrantRoleResponse;
import io.jangada.api.etcd.AuthUserListRequest;
import io.jangada.api.etcd.AuthUserListResponse;
import io.jangada.api.etcd.AuthUserRevokeRoleRequest;
import io.jangada.api.etcd.AuthUserRevokeRoleResponse;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.AuthenticateResponse;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.internal.auth.AuthState;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.Passwords;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.turns.Unary;
import io.jangada.server.internal.turns.Unexpected;
import java.util.function.Consumer;

/** The Auth service. Changes of users and roles go through the log, with password hashes instead of passwords. Reads are linearizable. */
public final class AuthService {
    private static final Permission EVERYTHING = Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setRangeEnd(ByteString.copyFrom(new byte[]{0})).build();

    private final LocalMember member;
    private final AuthStore auth;
    private final Passwords passwords;
    private final Authentication authentication;

    /** Serves {@code member}. */
    public AuthService(LocalMember member, AuthStore auth, Passwords passwords,
            Authentication authentication) {
        this.member = member;
        this.auth = auth;
        this.passwords = passwords;
        this.authentication = authentication;
    }

    public void authenticate(RequestContext context, AuthenticateRequest request,
            StreamObserver<AuthenticateResponse> out) {
        authentication.authenticate(context, request, out);
    }

    public void authStatus(RequestContext context, AuthStatusRequest request,
            StreamObserver<AuthStatusResponse> out) {
        read(context, out,
                state -> answer(out, AuthStatusResponse.newBuilder().setEnabled(state.enabled())
                        .setAuthRevision(state.revision()).build()));
    }

    public void authEnable(RequestContext context, AuthEnableRequest request,
            StreamObserver<AuthEnableResponse> out) {
        propose(context, InternalRaftRequest.newBuilder().setAuthEnable(request), out);
    }

    public void authDisable(RequestContext context, AuthDisableRequest request,
            StreamObserver<AuthDisableResponse> out) {
        propose(context, InternalRaftRequest.newBuilder().setAuthDisable(request), out);
    }

    public void userAdd(RequestContext context, AuthUserAddRequest request,
            StreamObserver<AuthUserAddResponse> out) {
        AuthUserAddRequest.Builder entry = request.toBuilder().clearPassword()
                .clearHashedPassword();
        if (request.getName().isEmpty()) {
            out.onError(EtcdError.USER_EMPTY.exception());
        } else if (request.getOptions().getNoPassword()) {
            propose(context, InternalRaftRequest.newBuilder().setAuthUserAdd(entry), out);
        } else {
            hash(request.getPassword(), out, hash -> propose(context,
                    InternalRaftRequest.newBuilder()
                            .setAuthUserAdd(entry.setHashedPassword(hash)),
                    out));
        }
    }

    public void userGet(RequestContext context, AuthUserGetRequest request,
            StreamObserver<AuthUserGetResponse> out) {
        read(context, out, state -> state.user(request.getName()).ifPresentOrElse(
                user -> answer(out,
                        AuthUserGetResponse.newBuilder().addAllRoles(user.getRolesList()).build()),
                () -> out.onError(EtcdError.USER_NOT_FOUND.exception())));
    }

    public void userList(RequestContext context, AuthUserListRequest request,
            StreamObserver<AuthUserListResponse> out) {
        read(context, out, state -> answer(out,
                AuthUserListResponse.newBuilder().addAllUsers(state.users().keySet()).build()));
    }

    public void userDelete(RequestContext context, AuthUserDeleteRequest request,
            StreamObserver<AuthUserDeleteResponse> out) {
        propose(context, InternalRaftRequest.newBuilder().setAuthUserDelete(request), out);
    }

    public void userChangePassword(RequestContext context, AuthUserChangePasswordRequest request,
            StreamObserver<AuthUserChangePasswordResponse> out) {
        hash(request.getPassword(), out, hash -> propose(context,
                InternalRaftRequest.newBuilder().setAuthUserChangePassword(
                        request.toBuilder().clearPassword().setHashedPassword(hash)),
                out));
    }

    public void userGrantRole(RequestContext context, AuthUserGrantRoleRequest request,
            StreamObserver<AuthUserGrantRoleResponse> out) {
        propose(context, InternalRaftRequest.newBuilder().setAuthUserGrantRole(request), out);
    }

    public void userRevokeRole(RequestContext context, AuthUserRevokeRoleRequest request,
            StreamObserver<AuthUserRevokeRoleResponse> out) {
        propose(context, InternalRaftRequest.newBuilder().setAuthUserRevokeRole(request), out);
    }

    public void roleAdd(RequestContext context, AuthRoleAddRequest request,
            StreamObserver<AuthRoleAddResponse> out) {
        propose(context, InternalRaftRequest.newBuilder().setAuthRoleAdd(request), out);
    }

    public void roleGet(RequestContext context, AuthRoleGetRequest request,
            StreamObserver<AuthRoleGetResponse> out) {
        read(context, out, state -> {
            Role role = state.roles().get(request.getRole());
            if (role == null) {
                out.onError(EtcdError.ROLE_NOT_FOUND.exception());
                return;
            }
            AuthRoleGetResponse.Builder response = AuthRoleGetResponse.newBuilder();
            answer(out, request.getRole().equals(AuthState.ROOT)
                    ? response.addPerm(EVERYTHING).build()
                    : response.addAllPerm(role.getKeyPermissionList()).build());
        });
    }

    public void roleList(RequestContext context, AuthRoleListRequest request,
            StreamObserver<AuthRoleListResponse> out) {
        read(context, out, state -> answer(out,
                AuthRoleListResponse.newBuilder().addAllRoles(state.roles().keySet()).build()));
    }

    public void roleDelete(RequestContext context, AuthRoleDeleteRequest request,
            StreamObserver<AuthRoleDeleteResponse> out) {
        propose(context, InternalRaftRequest.newBuilder().setAuthRoleDelete(request), out);
    }

    public void roleGrantPermission(RequestContext context, AuthRoleGrantPermissionRequest request,
            StreamObserver<AuthRoleGrantPermissionResponse> out) {
        propose(context, InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(request), out);
    }

    public void roleRevokePermission(RequestContext context,
            AuthRoleRevokePermissionRequest request,
            StreamObserver<AuthRoleRevokePermissionResponse> out) {
        propose(context, InternalRaftRequest.newBuilder().setAuthRoleRevokePermission(request),
                out);
    }

    private void hash(String password, StreamObserver<?> out, Consumer<String> then) {
        if (!Passwords.fits(password)) {
            out.onError(EtcdError.PASSWORD_TOO_LONG.exception());
        } else if (!passwords.hash(password, then,
                () -> Unexpected.answerInternal(out))) {
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
        }
    }

    @SuppressWarnings("unchecked") // The applier answers each request with its own response.
    private <T extends Message> void propose(RequestContext context,
            InternalRaftRequest.Builder request,
            StreamObserver<T> out) {
        member.propose(context, request.build(), new Unary<T>(out,
                (applied, revision) -> (T) withHeader((Message) applied, revision)));
    }

    private void read(RequestContext context, StreamObserver<?> out, Consumer<AuthState> answer) {
        member.readIndex(context, () -> answer.accept(auth.state()),
                error -> out.onError(error.exception()));
    }

    @SuppressWarnings("unchecked") // A message's builder builds that message.
    private <T extends Message> void answer(StreamObserver<T> out, T response) {
        out.onNext((T) withHeader(response, member.store().revision()));
        out.onCompleted();
    }

    private MessageLite withHeader(Message response, long revision) {
        FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
        return response.toBuilder().setField(header, member.header(revision)).build();
    }
}
