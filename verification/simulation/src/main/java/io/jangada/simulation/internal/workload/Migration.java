// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.jangada.api.auth.Role;
import io.jangada.api.auth.User;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.internal.LeaseChanges;
import io.jangada.api.internal.Replay;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.api.internal.StandbyQuery;
import io.jangada.api.internal.Users;
import io.jangada.api.internal.Writes;
import io.jangada.checker.history.Request;
import io.jangada.simulation.wire.EtcdWords;
import java.util.List;

/** Makes an empty cluster a standby, copies a lease, users and some revisions into it, and opens it for writes (ADR 27). */
record Migration(Script script) {
    private static final long SOURCE = 1;
    private static final long LEASE = 1;
    private static final long TTL_SECONDS = 600;
    private static final Status READ_ONLY = Status.FAILED_PRECONDITION
            .withDescription("jangada: this cluster is a standby, and refuses writes");
    private static final Status STALE = Status.FAILED_PRECONDITION
            .withDescription("jangada: this cluster is a standby, and refuses linearizable reads");

    Job job() {
        Request.LeaseGrant grant = new Request.LeaseGrant(LEASE, TTL_SECONDS);
        Request.Txn writes = script.batch("key", script.chance().between(1, 6), 0, LEASE);
        Replay.Builder replay = Replay.newBuilder().setFirst(2).addRevisions(
                Writes.newBuilder().addAllOps(EtcdWords.txn(writes).getSuccessList()));
        if (script.chance().once(2)) {
            replay.addRevisions(Writes.newBuilder().setRevokedLease(LEASE));
        }
        List.of(grant, writes, new Request.LeaseRevoke(LEASE), new Request.Compact(2))
                .forEach(script.recorder()::allow);
        ByteString name = ByteString.copyFromUtf8("copied");
        Users users = Users.newBuilder().setRevision(3).addRoles(Role.newBuilder().setName(name))
                .addUsers(User.newBuilder().setName(name).addRolesBytes(name)).build();
        return step(change().setClaim(true)).then(step(change().setClose(1)))
                .then(step(change()
                        .setLeases(LeaseChanges.newBuilder().addGranted(EtcdWords.grant(grant)))))
                .then(step(change().setUsers(users)))
                .then(refusedCalls())
                .then(step(change().setTrial(replay)))
                .then(step(change().setReplay(replay)))
                .then(step(change().setCompact(2)))
                .then(script.call(StandbyGrpc.getGetMethod(),
                        StandbyQuery.newBuilder().setWithUsers(true).build()))
                .then(step(change().setOpen(2)));
    }

    private Job refusedCalls() {
        Mistakes early = new Mistakes(script);
        return early
                .fails(READ_ONLY, KVGrpc.getPutMethod(), EtcdWords.put(script.put("early", 0, 0)))
                .beside(early.fails(STALE, KVGrpc.getRangeMethod(),
                        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("early")).build()))
                .beside(early.fails(READ_ONLY, Renewals.ONCE,
                        LeaseKeepAliveRequest.newBuilder().setID(LEASE).build()));
    }

    private static StandbyChange.Builder change() {
        return StandbyChange.newBuilder().setSource(SOURCE);
    }

    private Job step(StandbyChange.Builder change) {
        return done -> script.client().insist(StandbyGrpc.getChangeMethod(), change.build(),
                state -> {
                    if (!state.getRefusal().isEmpty()) {
                        throw script.stage().broken("a healthy cluster fails no call",
                                change.getStepCase() + ": " + state.getRefusal());
                    }
                    done.run();
                });
    }
}
