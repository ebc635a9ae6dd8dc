// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.InternalRaftRequest;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one applied change of users, roles or authentication, with etcd's message and fields (etcd: authStore). Immutable.
 *
 * @param isReplay whether the member is still starting. After a crash, it applies entries that it may have logged before, and it cannot
 *     tell which. Their lines have another message, so that no change goes unlogged, and none seems to have happened twice
 */
record AuthLog(AuthState before, AuthState after, boolean isReplay) {
    private static final Logger LOGGER = LoggerFactory.getLogger(AuthLog.class);

    /** Logs {@code request}, which has changed the state. */
    void write(InternalRaftRequest request) {
        if (request.hasAuthEnable()) {
            line("enabled authentication", "");
        } else if (request.hasAuthDisable()) {
            line("disabled authentication", "");
        } else if (request.hasStandby()) {
            line("replaced all users and roles with the source's",
                    " users={} roles={} auth-enabled={}", after.users().size(),
                    after.roles().size(), after.enabled());
        } else {
            ofUser(request);
            ofRole(request);
        }
    }

    private void ofUser(InternalRaftRequest request) {
        if (request.hasAuthUserAdd()) {
            line("added a user", " user-name={}", request.getAuthUserAdd().getName());
        } else if (request.hasAuthUserDelete()) {
            String user = request.getAuthUserDelete().getName();
            line("deleted a user", " user-name={} user-roles={}", user, roles(before, user));
        } else if (request.hasAuthUserChangePassword()) {
            String user = request.getAuthUserChangePassword().getName();
            line("changed a password of a user", " user-name={} user-roles={}", user,
                    roles(after, user));
        } else if (request.hasAuthUserGrantRole()) {
            var grant = request.getAuthUserGrantRole();
            line("granted a role to a user", " user-name={} user-roles={} added-role-name={}",
                    grant.getUser(), roles(after, grant.getUser()), grant.getRole());
        } else if (request.hasAuthUserRevokeRole()) {
            var revoke = request.getAuthUserRevokeRole();
            line("revoked a role from a user",
                    " user-name={} old-user-roles={} new-user-roles={} revoked-role-name={}",
                    revoke.getName(), roles(before, revoke.getName()),
                    roles(after, revoke.getName()), revoke.getRole());
        }
    }

    private void ofRole(InternalRaftRequest request) {
        if (request.hasAuthRoleAdd()) {
            line("created a role", " role-name={}", request.getAuthRoleAdd().getName());
        } else if (request.hasAuthRoleDelete()) {
            line("deleted a role", " role-name={}", request.getAuthRoleDelete().getRole());
        } else if (request.hasAuthRoleGrantPermission()) {
            var grant = request.getAuthRoleGrantPermission();
            Permission granted = grant.getPerm();
            // etcd calls the role a user here, and log filters expect that.
            line("granted/updated a permission to a user",
                    " user-name={} permission-name={} key={} range-end={}", grant.getName(),
                    granted.getPermType().name(), granted.getKey().toStringUtf8(),
                    granted.getRangeEnd().toStringUtf8());
        } else if (request.hasAuthRoleRevokePermission()) {
            var revoke = request.getAuthRoleRevokePermission();
            line("revoked a permission on range", " role-name={} key={} range-end={}",
                    revoke.getRole(), revoke.getKey().toStringUtf8(),
                    revoke.getRangeEnd().toStringUtf8());
        }
    }

    private static String[] roles(AuthState state, String user) {
        return state.user(user).orElseThrow().getRolesList().toArray(String[]::new);
    }

    /* Names are only ever arguments, so none can add a field or change the message. */
    private void line(String change, String fields, Object... values) {
        if (isReplay) {
            LOGGER.info("replayed an earlier change change={}" + fields,
                    Stream.concat(Stream.of(change), Stream.of(values)).toArray());
        } else {
            LOGGER.info(change + fields, values);
        }
    }
}
