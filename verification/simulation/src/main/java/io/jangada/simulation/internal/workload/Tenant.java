// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.client.Reply;
import io.jangada.simulation.internal.seed.Chance;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Root grants and revokes overlapping ranges. After each change, the role's user tries some ranges, and a model predicts the results. */
final class Tenant {
    private static final List<Permission.Type> TYPES = List.of(Permission.Type.READ,
            Permission.Type.WRITE, Permission.Type.READWRITE);

    private final Script root;
    private final Script user;
    private final Chance chance;
    private final Map<Span, Permission.Type> granted = new LinkedHashMap<>();
    /** A change that has failed may still take effect at any time. */
    private boolean isCertain = true;

    Tenant(Script root, Script user) {
        this.root = root;
        this.user = user.expecting(EtcdError.PERMISSION_DENIED);
        chance = root.chance();
    }

    Job job() {
        Job change = done -> (granted.isEmpty() || !chance.once(4) ? grant() : revoke())
                .start(done);
        Job probe = this::probe;
        return change.then(probe.copies(2)).times(chance.between(2, 7));
    }

    private Span span() {
        return chance.once(8) ? Span.oneKey(chance).unbounded() : Span.random(chance);
    }

    private Job grant() {
        Span span = span();
        Permission.Type type = chance.oneOf(TYPES);
        granted.put(span, type);
        Permission permission = Permission.newBuilder().setPermType(type).setKey(span.key())
                .setRangeEnd(span.rangeEnd()).build();
        return change(AuthGrpc.getRoleGrantPermissionMethod(), AuthRoleGrantPermissionRequest
                .newBuilder().setName(user.client().user()).setPerm(permission).build());
    }

    private Job revoke() {
        Span span = chance.oneOf(List.copyOf(granted.keySet()));
        granted.remove(span);
        return change(AuthGrpc.getRoleRevokePermissionMethod(),
                AuthRoleRevokePermissionRequest.newBuilder().setRole(user.client().user())
                        .setKey(span.key()).setRangeEnd(span.rangeEnd()).build());
    }

    private <Q extends Message, R> Job change(MethodDescriptor<Q, R> method, Q request) {
        return root.expectingIf(!isCertain, EtcdError.PERMISSION_NOT_GRANTED).call(method, request,
                reply -> isCertain &= reply.isOk());
    }

    /* A write needs its permission even in the branch that does not run. */
    private void probe(Runnable done) {
        Span span = granted.isEmpty() || chance.once(2)
                ? span()
                : List.copyOf(granted.keySet()).getLast();
        Job read = user.call(KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder().setKey(span.key()).setRangeEnd(span.rangeEnd())
                        .setCountOnly(true).build(),
                reply -> check(Permission.Type.READ, span, reply));
        TxnRequest write = TxnRequest.newBuilder().addFailure(span.deletion()).build();
        TxnRequest nested = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestTxn(write)).build();
        chance.oneOf(List.of(read, user.call(KVGrpc.getTxnMethod(), chance.once(2) ? write : nested,
                reply -> check(Permission.Type.WRITE, span, reply)))).start(done);
    }

    private void check(Permission.Type needed, Span span, Reply<?> reply) {
        boolean isPermitted = IntStream.range(span.first(), span.end())
                .allMatch(point -> permits(needed, point));
        if (isCertain && (isPermitted ? reply.is(EtcdError.PERMISSION_DENIED) : reply.isOk())) {
            throw root.stage().broken("a role permits exactly its ranges",
                    needed + " of " + span + " got " + reply.status() + " with " + granted);
        }
    }

    private boolean permits(Permission.Type needed, int point) {
        return granted.entrySet().stream().anyMatch(one -> one.getKey().contains(point)
                && (one.getValue() == needed || one.getValue() == Permission.Type.READWRITE));
    }
}
