// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Status;
import io.jangada.api.etcd.AuthStatusRequest;
import io.jangada.api.etcd.AuthStatusResponse;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.AuthenticateResponse;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.api.internal.StandbyQuery;
import io.jangada.api.internal.Users;
import io.jangada.server.internal.error.EtcdError;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Reads the users and roles of one side. etcd shows the hashes of passwords only in a snapshot, so this keeps them until they change. */
public final class UserReader {
    private final Side side;
    private final Supplier<Download> snapshot;
    /** A restored cluster can have other users with the same stamp. So they are known only during these runs. */
    private Set<Long> runs = Set.of();

    private Users known = Users.getDefaultInstance();
    private Users lastStamp = Users.getDefaultInstance();

    public UserReader(Side side, Supplier<Download> snapshot) {
        this.side = side;
        this.snapshot = snapshot;
    }

    /** Only the revision of the users, and whether they are enabled. Each change of users or roles changes the stamp. */
    public Users stamp() {
        if (side.isEtcd34()) {
            lastStamp = stampOfEtcd34();
            return lastStamp;
        }
        AuthStatusResponse status = side.auth()
                .authStatus(AuthStatusRequest.getDefaultInstance());
        return Users.newBuilder().setEnabled(status.getEnabled())
                .setRevision(status.getAuthRevision()).build();
    }

    /** The {@link #stamp} of these users. */
    public static Users stampOf(Users users) {
        return users.toBuilder().clearUsers().clearRoles().build();
    }

    /* etcd 3.4 has no AuthStatus. It logs each failed log-in, so this tries one only if the answer may have changed. */
    private Users stampOfEtcd34() {
        long revision = revision(side);
        return lastStamp.getEnabled() && lastStamp.getRevision() == revision
                ? lastStamp
                : Users.newBuilder().setRevision(revision).setEnabled(checksPasswords()).build();
    }

    /** The number that each change of users or roles raises. */
    public static long revision(Side side) {
        if (!side.isEtcd34()) {
            return side.auth().authStatus(AuthStatusRequest.getDefaultInstance()).getAuthRevision();
        }
        side.revision(); // The member may lag.
        return side.metric("etcd_debugging_auth_revision").orElseThrow(() -> Calls.failure(
                Status.NOT_FOUND,
                "the " + side.name()
                        + " does not report etcd_debugging_auth_revision at /metrics on its client port. This"
                        + " command needs that metric to detect changes to users in etcd 3.4. Check that /metrics"
                        + " is reachable there"));
    }

    private boolean checksPasswords() {
        Supplier<AuthenticateResponse> nobody = () -> side.auth()
                .authenticate(AuthenticateRequest.getDefaultInstance());
        return Calls.unless(EtcdError.AUTH_FAILED.status().getCode(),
                () -> Calls.unless(EtcdError.AUTH_NOT_ENABLED.status().getCode(), nobody))
                .isEmpty();
    }

    public Users all() {
        Users stamp = stamp();
        if (!side.hasRunSince(runs)
                || !stamp.equals(stampOf(known))) {
            remember(read(stamp));
        }
        return known;
    }

    private Users read(Users stamp) {
        if (side.isJangada()) {
            return StandbyGrpc.newBlockingStub(side.channel())
                    .get(StandbyQuery.newBuilder().setWithUsers(true).build()).getUsers();
        }
        List<String> roles = side.roleNames();
        if (side.userNames().isEmpty() && !roles.contains(Side.ROOT)) { // RoleGet makes up the permissions of root.
            return stamp.toBuilder().addAllRoles(roles.stream().map(side::role).toList()).build();
        }
        try (Download download = snapshot.get()) {
            return download.content().users();
        }
    }

    /** Spares the next snapshot, if the stamp of {@code users} is still right then. */
    public void remember(Users users) {
        runs = side.runs();
        known = users;
    }
}
