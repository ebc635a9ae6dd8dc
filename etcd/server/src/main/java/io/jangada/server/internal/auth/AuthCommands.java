// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.jangada.api.auth.Permission;
import io.jangada.api.auth.Role;
import io.jangada.api.auth.User;
import io.jangada.api.etcd.AuthDisableResponse;
import io.jangada.api.etcd.AuthEnableResponse;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleAddResponse;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthRoleDeleteResponse;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionResponse;
import io.jangada.api.etcd.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcd.AuthRoleRevokePermissionResponse;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserAddResponse;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserChangePasswordResponse;
import io.jangada.api.etcd.AuthUserDeleteRequest;
import io.jangada.api.etcd.AuthUserDeleteResponse;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthUserGrantRoleResponse;
import io.jangada.api.etcd.AuthUserRevokeRoleRequest;
import io.jangada.api.etcd.AuthUserRevokeRoleResponse;
import io.jangada.api.etcd.AuthenticateResponse;
import io.jangada.api.etcd.EmptyResponse;
import io.jangada.api.etcd.InternalAuthenticateRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RequestHeader;
import io.jangada.server.internal.error.EtcdError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies requests that change users and roles. The checks have the same order as in etcd (etcd: authStore). Pure. The caller's permission
 * is checked before.
 */
final class AuthCommands {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[]{0});
    private static final Comparator<ByteString> ORDER = ByteString
            .unsignedLexicographicalComparator();

    private AuthCommands() {}

    /** Applies {@code request}; empty if it does not concern users and roles. */
    static Optional<AuthOutcome> apply(AuthState state, InternalRaftRequest request) {
        if (request.hasAuthenticate()) {
            return Optional.of(authenticate(state, request.getAuthenticate(),
                    request.getHeader().getAuthRevision()));
        }
        if (request.hasAuthEnable()) {
            return Optional.of(enable(state));
        }
        if (request.hasAuthDisable()) {
            return Optional.of(done(state.enabled() ? state.disable() : state,
                    AuthDisableResponse.getDefaultInstance()));
        }
        if (request.getStandby().hasUsers()) {
            return Optional.of(done(AuthState.of(KnownFields.of(request.getStandby().getUsers())),
                    EmptyResponse.getDefaultInstance()));
        }
        return ofUsers(state, request).or(() -> ofRoles(state, request));
    }

    private static Optional<AuthOutcome> ofUsers(AuthState state, InternalRaftRequest request) {
        if (request.hasAuthUserAdd()) {
            return Optional.of(addUser(state, request.getAuthUserAdd(), request.getHeader()));
        }
        if (request.hasAuthUserDelete()) {
            return Optional.of(deleteUser(state, request.getAuthUserDelete()));
        }
        if (request.hasAuthUserChangePassword()) {
            return Optional.of(changePassword(state, request.getAuthUserChangePassword(),
                    request.getHeader()));
        }
        if (request.hasAuthUserGrantRole()) {
            return Optional.of(grantRole(state, request.getAuthUserGrantRole()));
        }
        if (request.hasAuthUserRevokeRole()) {
            return Optional.of(revokeRole(state, request.getAuthUserRevokeRole()));
        }
        return Optional.empty();
    }

    private static Optional<AuthOutcome> ofRoles(AuthState state, InternalRaftRequest request) {
        if (request.hasAuthRoleAdd()) {
            return Optional.of(addRole(state, request.getAuthRoleAdd()));
        }
        if (request.hasAuthRoleDelete()) {
            return Optional.of(deleteRole(state, request.getAuthRoleDelete()));
        }
        if (request.hasAuthRoleGrantPermission()) {
            return Optional
                    .of(grant(state, request.getAuthRoleGrantPermission(), request.getHeader()));
        }
        if (request.hasAuthRoleRevokePermission()) {
            return Optional.of(revoke(state, request.getAuthRoleRevokePermission()));
        }
        return Optional.empty();
    }

    private static AuthOutcome done(AuthState state, MessageLite response) {
        return new AuthOutcome.Done(state, response);
    }

    private static AuthOutcome refused(EtcdError error) {
        return new AuthOutcome.Refused(error);
    }

    /* The proposing member has checked the password or certificate, at the revision in the header. If anything has changed since, it may
     * have been that password. */
    private static AuthOutcome authenticate(AuthState state, InternalAuthenticateRequest request,
            long checkedRevision) {
        if (!state.enabled()) {
            return refused(EtcdError.AUTH_NOT_ENABLED);
        }
        if (state.user(request.getName()).isEmpty()) {
            return refused(EtcdError.AUTH_FAILED);
        }
        return checkedRevision == state.revision()
                ? done(state, AuthenticateResponse.getDefaultInstance())
                : refused(EtcdError.AUTH_OLD_REVISION);
    }

    private static AuthOutcome enable(AuthState state) {
        AuthEnableResponse response = AuthEnableResponse.getDefaultInstance();
        if (state.enabled()) {
            return done(state, response);
        }
        if (state.user(AuthState.ROOT).isEmpty()) {
            return refused(EtcdError.ROOT_USER_NOT_FOUND);
        }
        return state.hasRole(AuthState.ROOT, AuthState.ROOT)
                ? done(state.enable(), response)
                : refused(EtcdError.ROOT_ROLE_NOT_FOUND);
    }

    private static AuthOutcome addUser(AuthState state, AuthUserAddRequest request,
            RequestHeader header) {
        String name = request.getName();
        if (name.isEmpty()) {
            return refused(EtcdError.USER_EMPTY);
        }
        if (state.user(name).isPresent()) {
            return refused(EtcdError.USER_EXISTS);
        }
        User.Builder user = User.newBuilder().setName(ByteString.copyFromUtf8(name))
                .setOptions(KnownFields.of(request.getOptions()));
        return withPassword(user, request.getHashedPassword(), header)
                .map(added -> done(state.withUser(name, added),
                        AuthUserAddResponse.getDefaultInstance()))
                .orElseGet(() -> refused(EtcdError.INVALID_AUTH_MANAGEMENT));
    }

    /* Empty if the hash is malformed. A user without a password stays without one. */
    private static Optional<User> withPassword(User.Builder user, String hashed,
            RequestHeader header) {
        if (user.getOptions().getNoPassword()) {
            return Optional.of(user.build());
        }
        Optional<ByteString> hash = header.getFromEtcd()
                ? EtcdRules.hash(hashed)
                : Optional.of(ByteString.copyFromUtf8(hashed));
        return hash.map(valid -> user.setPassword(valid).build());
    }

    private static AuthOutcome deleteUser(AuthState state, AuthUserDeleteRequest request) {
        if (state.enabled() && request.getName().equals(AuthState.ROOT)) {
            return refused(EtcdError.INVALID_AUTH_MANAGEMENT);
        }
        return state.user(request.getName()).isEmpty()
                ? refused(EtcdError.USER_NOT_FOUND)
                : done(state.withUser(request.getName(), null),
                        AuthUserDeleteResponse.getDefaultInstance());
    }

    private static AuthOutcome changePassword(AuthState state,
            AuthUserChangePasswordRequest request, RequestHeader header) {
        User user = state.users().get(request.getName());
        if (user == null) {
            return refused(EtcdError.USER_NOT_FOUND);
        }
        return withPassword(user.toBuilder(), request.getHashedPassword(), header)
                .map(changed -> done(state.withUser(request.getName(), changed),
                        AuthUserChangePasswordResponse.getDefaultInstance()))
                .orElseGet(() -> refused(EtcdError.INVALID_AUTH_MANAGEMENT));
    }

    private static AuthOutcome grantRole(AuthState state, AuthUserGrantRoleRequest request) {
        User user = state.users().get(request.getUser());
        String role = request.getRole();
        if (user == null) {
            return refused(EtcdError.USER_NOT_FOUND);
        }
        if (!role.equals(AuthState.ROOT) && !state.roles().containsKey(role)) {
            return refused(EtcdError.ROLE_NOT_FOUND);
        }
        AuthUserGrantRoleResponse response = AuthUserGrantRoleResponse.getDefaultInstance();
        if (user.getRolesList().contains(role)) {
            return done(state, response);
        }
        List<String> roles = Stream.concat(user.getRolesList().stream(), Stream.of(role)).sorted()
                .toList();
        return done(state.withUser(request.getUser(),
                user.toBuilder().clearRoles().addAllRoles(roles).build()), response);
    }

    private static AuthOutcome revokeRole(AuthState state, AuthUserRevokeRoleRequest request) {
        String name = request.getName();
        String role = request.getRole();
        if (state.enabled() && name.equals(AuthState.ROOT) && role.equals(AuthState.ROOT)) {
            return refused(EtcdError.INVALID_AUTH_MANAGEMENT);
        }
        User user = state.users().get(name);
        if (user == null) {
            return refused(EtcdError.USER_NOT_FOUND);
        }
        return user.getRolesList().contains(role)
                ? done(state.withUser(name, AuthState.withoutRole(user, role)),
                        AuthUserRevokeRoleResponse.getDefaultInstance())
                : refused(EtcdError.ROLE_NOT_GRANTED);
    }

    private static AuthOutcome addRole(AuthState state, AuthRoleAddRequest request) {
        String name = request.getName();
        if (name.isEmpty()) {
            return refused(EtcdError.ROLE_EMPTY);
        }
        return state.roles().containsKey(name)
                ? refused(EtcdError.ROLE_EXISTS)
                : done(state.withRole(name,
                        Role.newBuilder().setName(ByteString.copyFromUtf8(name)).build()),
                        AuthRoleAddResponse.getDefaultInstance());
    }

    private static AuthOutcome deleteRole(AuthState state, AuthRoleDeleteRequest request) {
        if (state.enabled() && request.getRole().equals(AuthState.ROOT)) {
            return refused(EtcdError.INVALID_AUTH_MANAGEMENT);
        }
        return state.roles().containsKey(request.getRole())
                ? done(state.withoutRole(request.getRole()),
                        AuthRoleDeleteResponse.getDefaultInstance())
                : refused(EtcdError.ROLE_NOT_FOUND);
    }

    private static AuthOutcome grant(AuthState state, AuthRoleGrantPermissionRequest request,
            RequestHeader header) {
        if (!request.hasPerm()) {
            return refused(EtcdError.PERMISSION_NOT_GIVEN);
        }
        Permission granted = KnownFields.of(request.getPerm());
        if (!isRange(granted.getKey(), granted.getRangeEnd())) {
            return refused(EtcdError.INVALID_AUTH_MANAGEMENT);
        }
        Role role = state.roles().get(request.getName());
        if (role == null) {
            return refused(EtcdError.ROLE_NOT_FOUND);
        }
        List<Permission> all = header.getFromEtcd()
                ? EtcdRules.granted(role.getKeyPermissionList(), granted)
                : with(role, granted);
        return done(state.withRole(request.getName(),
                role.toBuilder().clearKeyPermission().addAllKeyPermission(all).build()),
                AuthRoleGrantPermissionResponse.getDefaultInstance());
    }

    private static List<Permission> with(Role role, Permission granted) {
        List<Permission> all = new ArrayList<>(
                without(role, granted.getKey(), granted.getRangeEnd()));
        all.add(granted);
        all.sort(Comparator.comparing(Permission::getKey, ORDER)
                .thenComparing(Permission::getRangeEnd, ORDER));
        return all;
    }

    private static boolean isRange(ByteString key, ByteString end) {
        return !key.isEmpty()
                && (end.isEmpty() || end.equals(ZERO) || ORDER.compare(key, end) < 0);
    }

    private static AuthOutcome revoke(AuthState state, AuthRoleRevokePermissionRequest request) {
        Role role = state.roles().get(request.getRole());
        if (role == null) {
            return refused(EtcdError.ROLE_NOT_FOUND);
        }
        List<Permission> left = without(role, request.getKey(), request.getRangeEnd());
        return left.size() == role.getKeyPermissionCount()
                ? refused(EtcdError.PERMISSION_NOT_GRANTED)
                : done(state.withRole(request.getRole(),
                        role.toBuilder().clearKeyPermission().addAllKeyPermission(left).build()),
                        AuthRoleRevokePermissionResponse.getDefaultInstance());
    }

    private static List<Permission> without(Role role, ByteString key, ByteString end) {
        return role.getKeyPermissionList().stream().filter(
                one -> !(one.getKey().equals(key) && one.getRangeEnd().equals(end))).toList();
    }
}
