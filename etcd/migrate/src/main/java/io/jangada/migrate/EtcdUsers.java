// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.auth.Permission;
import io.jangada.api.auth.Role;
import io.jangada.api.auth.User;
import io.jangada.api.etcd.AuthDisableRequest;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc.AuthBlockingStub;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserDeleteRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthUserRevokeRoleRequest;
import io.jangada.api.internal.Users;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Side;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The calls that turn the users and roles of an etcd into the wanted ones. */
final class EtcdUsers {
    private final Side side;
    private final List<Function<AuthBlockingStub, ?>> calls = new ArrayList<>();

    /** @throws NeedsSnapshot if etcd 3.4 would need a new password: it takes no hashes */
    EtcdUsers(Side side, Users present, Users wanted) {
        this.side = side;
        if (present.getEnabled() && !wanted.getEnabled()) {
            calls.add(auth -> auth.authDisable(AuthDisableRequest.getDefaultInstance()));
        }
        Map<ByteString, Role> roles = new HashMap<>(
                Maps.uniqueIndex(present.getRolesList(), Role::getName));
        wanted.getRolesList().forEach(role -> plan(roles.remove(role.getName()), role));
        Map<ByteString, User> users = new HashMap<>(
                Maps.uniqueIndex(present.getUsersList(), User::getName));
        wanted.getUsersList().forEach(user -> plan(users.remove(user.getName()), user));
        users.keySet().forEach(this::deleteUser);
        roles.keySet().stream().filter(name -> !EtcdGuard.isMark(name.toStringUtf8()))
                .forEach(name -> calls.add(auth -> auth
                        .roleDelete(
                                AuthRoleDeleteRequest.newBuilder().setRoleBytes(name).build())));
        if (wanted.getEnabled() && !present.getEnabled()) {
            calls.add(auth -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
        }
    }

    /** Whether {@code present} has the hashes of all passwords in {@code wanted}. */
    static boolean hasPasswords(Users present, Users wanted) {
        Set<ByteString> hashes = present.getUsersList().stream().map(User::getPassword)
                .collect(Collectors.toSet());
        return wanted.getUsersList().stream().allMatch(
                user -> user.getOptions().getNoPassword() || hashes.contains(user.getPassword()));
    }

    boolean areEqual() {
        return calls.isEmpty();
    }

    void change() {
        calls.forEach(call -> call(side, call));
        side.logIn();
    }

    /** Makes a call, although the one before may have ended the token. */
    static <A> A call(Side side, Function<AuthBlockingStub, A> call) {
        try {
            return call.apply(side.auth());
        } catch (StatusRuntimeException _) {
            side.logIn();
            return call.apply(side.auth());
        }
    }

    /* A grant does not always replace a permission for the same range, and a revocation removes all of them (etcd: authStore). */
    private void plan(@Nullable Role present, Role wanted) {
        if (present == null) {
            calls.add(auth -> auth.roleAdd(
                    AuthRoleAddRequest.newBuilder().setNameBytes(wanted.getName()).build()));
        }
        Map<Permission, Permission> has = present == null ? Map.of() : byRange(present);
        Map<Permission, Permission> needs = byRange(wanted);
        has.forEach((range, one) -> {
            if (!one.equals(needs.get(range))) {
                calls.add(auth -> auth.roleRevokePermission(
                        AuthRoleRevokePermissionRequest.newBuilder().setRoleBytes(wanted.getName())
                                .setKey(one.getKey()).setRangeEnd(one.getRangeEnd()).build()));
            }
        });
        needs.forEach((range, one) -> {
            if (!one.equals(has.get(range))) {
                calls.add(grant(wanted, one));
            }
        });
    }

    /* For each range, one permission with all the access that the role has there. */
    private static Map<Permission, Permission> byRange(Role role) {
        return role.getKeyPermissionList().stream()
                .filter(one -> one.getPermType() != Permission.Type.UNRECOGNIZED)
                .collect(Collectors.toMap(one -> one.toBuilder().clearPermType().build(),
                        one -> one,
                        (one, other) -> one.equals(other)
                                ? one
                                : one.toBuilder().setPermType(Permission.Type.READWRITE).build(),
                        LinkedHashMap::new));
    }

    private void plan(@Nullable User present, User wanted) {
        ByteString name = wanted.getName();
        User user = present;
        if (user == null || !user.getOptions().equals(wanted.getOptions())) {
            if (user != null) {
                deleteUser(name);
            }
            // UserAdd takes no hash. Nobody knows this password, which lasts until the next call.
            calls.add(auth -> auth.userAdd(AuthUserAddRequest.newBuilder().setNameBytes(name)
                    .setOptions(wanted.getOptions())
                    .setPassword(UUID.randomUUID().toString()).build()));
            user = User.getDefaultInstance();
        }
        if (!wanted.getOptions().getNoPassword()
                && !user.getPassword().equals(wanted.getPassword())) {
            setPassword(wanted);
        }
        Set<String> has = Set.copyOf(user.getRolesList());
        Set<String> needs = Set.copyOf(wanted.getRolesList());
        Sets.difference(needs, has).forEach(role -> calls.add(
                auth -> auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUserBytes(name)
                        .setRole(role).build())));
        Sets.difference(has, needs).forEach(role -> calls.add(
                auth -> auth.userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                        .setNameBytes(name).setRole(role).build())));
    }

    private void setPassword(User user) {
        if (side.isEtcd34()) {
            throw new NeedsSnapshot(
                    "etcd 3.4 does not accept password hashes, so this command cannot copy the new"
                            + " password of user "
                            + GoText.quoted(user.getName()));
        }
        calls.add(auth -> auth.userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                .setNameBytes(user.getName())
                .setHashedPassword(
                        Base64.getEncoder().encodeToString(user.getPassword().toByteArray()))
                .build()));
    }

    private void deleteUser(ByteString name) {
        calls.add(auth -> auth
                .userDelete(AuthUserDeleteRequest.newBuilder().setNameBytes(name).build()));
    }

    private static Function<AuthBlockingStub, ?> grant(Role role, Permission permission) {
        return auth -> auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setNameBytes(role.getName()).setPerm(permission).build());
    }
}
