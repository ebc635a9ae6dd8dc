// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Calls;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Requests of all kinds, up to the largest that a {@link OneMember} accepts. Each makes at most one revision. */
final class RandomRequests {
    private static final int KEYS = 300;
    private static final int LEASES = 3;

    private final SplittableRandom random;
    private final Set<Long> mixedRevisions = new HashSet<>();

    RandomRequests(SplittableRandom random) {
        this.random = random;
    }

    /** The cluster may refuse it. */
    void sendOne(OneMember member) {
        switch (random.nextInt(16)) {
            case 0 -> compact(member,
                    Math.max(1, member.keys().getHeader().getRevision() - random.nextInt(4)));
            case 1 -> AuthGrpc.newBlockingStub(member.asRoot())
                    .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("app")
                            .setPerm(Permission.newBuilder().setPermTypeValue(random.nextInt(3))
                                    .setKey(bytes(key(0)))
                                    .setRangeEnd(bytes(key(random.nextInt(1, 4)))))
                            .build());
            default -> writeKeys(member);
        }
    }

    /* etcd 3.7.1 stops after a compaction at a revision that deletes a key and puts it again, with or without a move. */
    private void compact(OneMember member, long revision) {
        if (!mixedRevisions.contains(revision) || member.side().isJangada()) {
            member.compact(revision);
        }
    }

    void writeKeys(OneMember member) {
        Channel app = member.asApp();
        long lease = 1L + random.nextInt(LEASES);
        int first = random.nextInt(KEYS);
        switch (random.nextInt(12)) {
            case 0 -> LeaseGrpc.newBlockingStub(app)
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
            case 1, 2 -> {
                Calls.unless(Status.Code.FAILED_PRECONDITION, () -> LeaseGrpc.newBlockingStub(app)
                        .leaseGrant(
                                LeaseGrantRequest.newBuilder().setID(lease).setTTL(3_600).build()));
                KVGrpc.newBlockingStub(app)
                        .put(put(first, 0).getRequestPut().toBuilder().setLease(lease).build());
            }
            case 3 -> KVGrpc.newBlockingStub(app)
                    .put(put(first % 3, OneMember.REQUEST_BYTES_MAX - random.nextInt(60, 100))
                            .getRequestPut());
            case 4 -> mixedRevisions.add(KVGrpc.newBlockingStub(app)
                    .txn(EtcdOps.txn(List.of(delete(first, "\0"), put(first + random.nextInt(5), 0),
                            delete(random.nextInt(2 * KEYS), "\0"))))
                    .getHeader().getRevision());
            default -> KVGrpc.newBlockingStub(app).txn(EtcdOps.txn(operations(first)));
        }
    }

    private List<RequestOp> operations(int first) {
        int near = first + random.nextInt(5);
        return switch (random.nextInt(9)) {
            case 0, 1 -> puts(first, random.nextInt(1, 129));
            case 2 -> IntStream.range(0, random.nextInt(1, 10))
                    .mapToObj(i -> nested(puts(50 * i, 50))).toList();
            case 3 -> List.of(delete(first, key(first + random.nextInt(KEYS))));
            case 4 -> List.of(delete(first, ""));
            case 5 -> List.of(nested(puts(first, 5)), nested(List.of(delete(near, key(near + 9)))));
            case 6 -> IntStream.range(0, 3).mapToObj(i -> RequestOp.newBuilder()
                    .setRequestPut(
                            PutRequest.newBuilder().setKey(bytes(key(i))).setIgnoreValue(true))
                    .build()).toList();
            default -> List.of(put(first, random.nextInt(2_000)));
        };
    }

    private List<RequestOp> puts(int first, int count) {
        return IntStream.range(first, first + count).mapToObj(i -> put(i, 0)).toList();
    }

    private RequestOp put(int key, int moreBytes) {
        return put(key(key), "%08x".formatted(random.nextInt()) + "x".repeat(moreBytes));
    }

    static RequestOp put(String key, String value) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)))
                .build();
    }

    static RequestOp delete(int first, String end) {
        return RequestOp.newBuilder().setRequestDeleteRange(
                DeleteRangeRequest.newBuilder().setKey(bytes(key(first))).setRangeEnd(bytes(end)))
                .build();
    }

    private static RequestOp nested(List<RequestOp> ops) {
        return RequestOp.newBuilder().setRequestTxn(EtcdOps.txn(ops)).build();
    }

    private static String key(int number) {
        return "k%03d".formatted(number);
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
