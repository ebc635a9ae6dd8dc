// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.require;

import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthDisableRequest;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthUserListRequest;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.benchmarks.servers.Calls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Logins and authorized calls. Authentication is enabled only during their runs. Stateless. */
final class AuthFeatures {
    /** The common name of the clients' certificate. */
    private static final String ADMINISTRATOR = "member";
    private static final String ROOT = "root";

    /** A user whose role may read each of the first keys of the store. */
    private record User(String name, String password, int permissions) {
        void add(Calls calls, String role) throws IOException, InterruptedException {
            calls.call(AuthGrpc.getUserAddMethod(),
                    AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build());
            grant(calls, name, role);
        }

        Calls logIn(Calls calls) throws IOException, InterruptedException {
            String token = calls.call(AuthGrpc.getAuthenticateMethod(),
                    AuthenticateRequest.newBuilder().setName(name).setPassword(password).build())
                    .getToken();
            require(!token.isEmpty(), "a login has no token");
            return calls.withToken(token);
        }

        void read(Site site, Work.Turn turn, Calls calls) throws IOException, InterruptedException {
            site.store().read(calls, turn.random().nextInt(permissions), 1);
        }
    }

    private AuthFeatures() {}

    static List<Feature> all() {
        return List.of(new Feature("first-login", Feature.KEYS, 1, 200, AuthFeatures::firstLogin),
                new Feature("login", Feature.KEYS, 1, 200, AuthFeatures::login),
                new Feature("token-get", Feature.KEYS, 1, 200, AuthFeatures::tokenGet));
    }

    /* Jangada remembers the passwords that it has verified, so each login needs a new user. */
    private static Work firstLogin(Site site, int permissions)
            throws IOException, InterruptedException {
        String role = addRole(site, permissions);
        List<User> users = new ArrayList<>();
        return withAuth(site, Work.of(Work.FEW, turn -> {
            User user = users.get(turn.number());
            user.read(site, turn, user.logIn(turn.calls()));
        }).limitedTo(Work.FEW).preparedBy(() -> {
            users.clear();
            for (int i = 0; i < Work.FEW; i++) {
                users.add(addUser(site, role, permissions));
            }
        }));
    }

    private static Work login(Site site, int permissions) throws IOException, InterruptedException {
        User user = addUser(site, addRole(site, permissions), permissions);
        return withAuth(site,
                Work.of(Work.FEW, turn -> user.read(site, turn, user.logIn(turn.calls()))));
    }

    private static Work tokenGet(Site site, int permissions)
            throws IOException, InterruptedException {
        User user = addUser(site, addRole(site, permissions), permissions);
        Calls[] sessions = new Calls[Site.MEMBERS];
        Work work = withAuth(site, Work.of(Work.MANY,
                turn -> user.read(site, turn, sessions[turn.client() % Site.MEMBERS])));
        return work.preparedBy(() -> {
            work.before().run();
            site.repeat(Site.MEMBERS, turn -> sessions[turn.number()] = user.logIn(turn.calls()));
        });
    }

    private static Work withAuth(Site site, Work work) throws IOException, InterruptedException {
        Calls calls = site.calls(0);
        if (!calls.call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                .getUsersList().contains(ROOT)) {
            calls.call(AuthGrpc.getRoleAddMethod(),
                    AuthRoleAddRequest.newBuilder().setName(ROOT).build());
            new User(ROOT, ROOT, 0).add(calls, ROOT);
            new User(ADMINISTRATOR, ADMINISTRATOR, 0).add(calls, ROOT);
        }
        return work.preparedBy(() -> {
            work.before().run();
            calls.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
            site.awaitApplied();
        }).followedBy(() -> {
            calls.call(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
            site.awaitApplied();
        });
    }

    private static String addRole(Site site, int permissions)
            throws IOException, InterruptedException {
        String role = site.newName();
        site.calls(0).call(AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(role).build());
        site.repeat(permissions,
                turn -> turn.calls().call(AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName(role)
                                .setPerm(Permission.newBuilder().setPermType(Permission.Type.READ)
                                        .setKey(site.store().key(turn.number())))
                                .build()));
        return role;
    }

    private static User addUser(Site site, String role, int permissions)
            throws IOException, InterruptedException {
        User user = new User(site.newName(), Long.toHexString(site.newRandom().nextLong()),
                permissions);
        user.add(site.calls(0), role);
        return user;
    }

    private static void grant(Calls calls, String user, String role)
            throws IOException, InterruptedException {
        calls.call(AuthGrpc.getUserGrantRoleMethod(),
                AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
    }
}
