// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import io.jangada.api.auth.Permission;
import io.jangada.api.auth.Role;
import io.jangada.api.auth.User;
import io.jangada.api.internal.Users;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The users, the roles, and whether authentication is enabled, after one entry of the log. Immutable; each change creates a new state. The
 * revision starts at 1 and grows with every change (etcd: authStore).
 */
public final class AuthState {
    /** The name of the user that must exist, and of the role with all permissions. */
    public static final String ROOT = "root";

    /** The state before the store is read: no caller has any permission. */
    static final AuthState UNKNOWN = new AuthState(true, 0, new TreeMap<>(), new TreeMap<>());

    /** The state of a new cluster. */
    static final AuthState NEW = new AuthState(false, 1, new TreeMap<>(), new TreeMap<>());

    private final boolean enabled;
    private final long revision;
    private final SortedMap<String, User> users;
    private final SortedMap<String, Role> roles;
    private final Map<String, Grants> grants = new ConcurrentHashMap<>();

    AuthState(boolean enabled, long revision, SortedMap<String, User> users,
            SortedMap<String, Role> roles) {
        this.enabled = enabled;
        this.revision = revision;
        this.users = Collections.unmodifiableSortedMap(users);
        this.roles = Collections.unmodifiableSortedMap(roles);
    }

    /** A copy of another cluster's state. */
    static AuthState of(Users all) {
        SortedMap<String, User> users = new TreeMap<>();
        all.getUsersList().forEach(user -> users.put(user.getName().toStringUtf8(), user));
        SortedMap<String, Role> roles = new TreeMap<>();
        all.getRolesList().forEach(role -> roles.put(role.getName().toStringUtf8(), role));
        return new AuthState(all.getEnabled(), all.getRevision(), users, roles);
    }

    /** Whether calls need a user. */
    public boolean enabled() {
        return enabled;
    }

    /** The revision: it grows with every change of users and roles, and when authentication is disabled. */
    public long revision() {
        return revision;
    }

    /** All users, by name. */
    public SortedMap<String, User> users() {
        return users;
    }

    /** All roles, by name. */
    public SortedMap<String, Role> roles() {
        return roles;
    }

    /** The user with this name. */
    public Optional<User> user(String name) {
        return Optional.ofNullable(users.get(name));
    }

    /** Whether the user with this name has the role. */
    boolean hasRole(String name, String role) {
        User user = users.get(name);
        return user != null && user.getRolesList().contains(role);
    }

    /** The permissions of the user with this name; empty if there is no such user. */
    Optional<Grants> grants(String name) {
        User user = users.get(name);
        return user == null
                ? Optional.empty()
                : Optional.of(grants.computeIfAbsent(name, _ -> grantsOf(user)));
    }

    private Grants grantsOf(User user) {
        List<Permission> permissions = new ArrayList<>();
        for (String name : user.getRolesList()) {
            Role role = roles.get(name);
            if (role != null) {
                permissions.addAll(role.getKeyPermissionList());
            }
        }
        return Grants.of(user.getRolesList().contains(ROOT), permissions);
    }

    /** This state as the versions 1 to 3 read it: a permission of an unknown type gives all access. */
    AuthState withUnknownTypesOpen() {
        SortedMap<String, Role> opened = new TreeMap<>();
        roles.forEach((name, role) -> {
            Role.Builder changed = role.toBuilder();
            changed.getKeyPermissionBuilderList().stream()
                    .filter(one -> one.getPermType() == Permission.Type.UNRECOGNIZED)
                    .forEach(one -> one.setPermType(Permission.Type.READWRITE));
            opened.put(name, changed.build());
        });
        return new AuthState(enabled, revision, users, opened);
    }

    AuthState enable() {
        return new AuthState(true, revision, users, roles);
    }

    AuthState disable() {
        return new AuthState(false, revision + 1, users, roles);
    }

    /** The state in which {@code user} is stored under {@code name}; null deletes the user. */
    AuthState withUser(String name, @Nullable User user) {
        return new AuthState(enabled, revision + 1, with(users, name, user), roles);
    }

    /** The state in which {@code role} is stored under {@code name}; null deletes the role. */
    AuthState withRole(String name, @Nullable Role role) {
        return new AuthState(enabled, revision + 1, users, with(roles, name, role));
    }

    /** The state without the role. All users lose it. */
    AuthState withoutRole(String name) {
        TreeMap<String, User> left = new TreeMap<>(users);
        left.replaceAll((_, user) -> user.getRolesList().contains(name)
                ? withoutRole(user, name)
                : user);
        return new AuthState(enabled, revision + 1, left, with(roles, name, null));
    }

    static User withoutRole(User user, String role) {
        return user.toBuilder().clearRoles().addAllRoles(
                user.getRolesList().stream().filter(one -> !one.equals(role)).toList()).build();
    }

    private static <T> SortedMap<String, T> with(SortedMap<String, T> all, String name,
            @Nullable T value) {
        TreeMap<String, T> changed = new TreeMap<>(all);
        if (value == null) {
            changed.remove(name);
        } else {
            changed.put(name, value);
        }
        return changed;
    }
}
