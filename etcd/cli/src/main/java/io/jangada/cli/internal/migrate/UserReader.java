// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import io.grpc.Status;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthStatusRequest;
import io.jangada.api.etcd.AuthStatusResponse;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.AuthenticateResponse;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.api.internal.StandbyQuery;
import io.jangada.api.internal.Users;
import io.jangada.server.error.EtcdError;
import java.util.function.Supplier;

/** Reads the users and roles of one side. etcd shows the hashes of passwords only in a snapshot, so this keeps them until they change. */
final class UserReader {
    private final Side side;
    private final Supplier<Download> snapshot;
    /** At first, the users of a new cluster. */
    private Users known = Users.newBuilder().setRevision(1).build();
    private Users lastStamp = Users.getDefaultInstance();

    UserReader(Side side, Supplier<Download> snapshot) {
        this.side = side;
        this.snapshot = snapshot;
    }

    /** Only the revision of the users, and whether they are enabled. Each change of users or roles changes the stamp. */
    Users stamp() {
        if (side.isEtcd34()) {
            lastStamp = stampOfEtcd34();
            return lastStamp;
        }
        AuthStatusResponse status = AuthGrpc.newBlockingStub(side.channel())
                .authStatus(AuthStatusRequest.getDefaultInstance());
        return Users.newBuilder().setEnabled(status.getEnabled())
                .setRevision(status.getAuthRevision()).build();
    }

    /* etcd 3.4 has no AuthStatus. It logs each failed log-in, so this tries one only if the answer may have changed. */
    private Users stampOfEtcd34() {
        side.revision(); // The member may lag.
        long revision = side.metric("etcd_debugging_auth_revision").orElseThrow(() -> Calls.failure(
                Status.NOT_FOUND,
                "the " + side.name() + " does not tell etcd_debugging_auth_revision at /metrics"));
        return lastStamp.getEnabled() && lastStamp.getRevision() == revision
                ? lastStamp
                : Users.newBuilder().setRevision(revision).setEnabled(checksPasswords()).build();
    }

    private boolean checksPasswords() {
        Supplier<AuthenticateResponse> nobody = () -> AuthGrpc.newBlockingStub(side.channel())
                .authenticate(AuthenticateRequest.getDefaultInstance());
        return Calls.unless(EtcdError.AUTH_FAILED.status().getCode(),
                () -> Calls.unless(EtcdError.AUTH_NOT_ENABLED.status().getCode(), nobody))
                .isEmpty();
    }

    Users all() {
        if (stamp().equals(known.toBuilder().clearUsers().clearRoles().build())) {
            return known;
        }
        if (side.isJangada()) {
            known = StandbyGrpc.newBlockingStub(side.channel())
                    .get(StandbyQuery.newBuilder().setWithUsers(true).build()).getUsers();
        } else {
            try (Download download = snapshot.get()) {
                known = download.content().users();
            }
        }
        return known;
    }

    /** Spares the next snapshot, if the stamp of {@code users} is still right then. */
    void remember(Users users) {
        known = users;
    }
}
