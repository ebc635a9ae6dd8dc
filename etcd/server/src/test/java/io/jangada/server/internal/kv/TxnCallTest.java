// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.server.OneMember;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests read-only transactions. */
class TxnCallTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final KeyRange TOLD = KeyRange.single(KEY);

    private long index = 1;

    /** The log refuses all transactions here, so the test proves that these need no entry. */
    @Test
    void readOnlyTransactionNeedsNoLogEntry(@TempDir Path folder) throws Exception {
        try (OneMember member = OneMember.start(folder)) {
            var kv = KVGrpc.newBlockingStub(member.channel());
            long revision = kv.put(PutRequest.newBuilder().setKey(KEY).build()).getHeader()
                    .getRevision();
            assertThat(MaintenanceGrpc.newBlockingStub(member.channel())
                    .alarm(AlarmRequest.newBuilder().setMemberID(99).setAlarm(AlarmType.CORRUPT)
                            .setAction(AlarmRequest.AlarmAction.ACTIVATE).build())
                    .getAlarmsCount()).isOne();

            for (boolean serializable : List.of(false, true)) {
                var read = kv.txn(TxnRequest.newBuilder().addSuccess(
                        RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder()
                                .setKey(KEY).setSerializable(serializable)))
                        .build());
                assertThat(read.getHeader().getRevision()).isEqualTo(revision);
                assertThat(read.getHeader().getMemberId()).isNotZero();
                assertThat(read.getResponses(0).getResponseRange().getKvs(0).getKey())
                        .isEqualTo(KEY);
            }
            assertThatThrownBy(() -> kv.txn(TxnRequest.newBuilder().addSuccess(RequestOp
                    .newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY))).build()))
                    .hasMessageContaining("etcdserver: corrupt cluster");
        }
    }

    @Test
    void readOnlyTransactionIsCheckedByTheRulesOfItsRevision() {
        try (MvccStore store = MvccStore.open(new MemoryBackend())) {
            AuthStore auth = new AuthStore();
            Applier applier = new Applier(store, List.of(), new ApplyObserver() {}, auth);
            applier.recover();
            applier.initialize(
                    new AppliedState(new EntryId(1, index), ConfState.ofVoters(List.of(1L))));
            AccessControl access = new AccessControl(auth, store,
                    new SimpleTokens(Duration.ofMinutes(1), () -> 0, () -> index,
                            new SplittableRandom(1)),
                    (caughtUp, _) -> caughtUp.run());
            TxnCall.requirePermission(access, Caller.ANONYMOUS, List.of(TOLD));

            for (String name : List.of("root", "u")) {
                apply(applier, InternalRaftRequest.newBuilder().setAuthUserAdd(
                        AuthUserAddRequest.newBuilder().setName(name).setHashedPassword("hash")));
                apply(applier, InternalRaftRequest.newBuilder()
                        .setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(name)));
                apply(applier, InternalRaftRequest.newBuilder().setAuthUserGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name)));
            }
            apply(applier, InternalRaftRequest.newBuilder()
                    .setAuthEnable(AuthEnableRequest.getDefaultInstance()));
            Caller before = new Caller("u", auth.state().revision());
            assertThat(refusal(access, Caller.ANONYMOUS)).isEqualTo(EtcdError.USER_EMPTY);
            TxnCall.requirePermission(access, Caller.ANONYMOUS, List.of());
            assertThat(refusal(access, before)).isEqualTo(EtcdError.PERMISSION_DENIED);

            apply(applier, InternalRaftRequest.newBuilder().setHeader(Caller.MEMBER.header())
                    .setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                            .setName("u").setPerm(Permission.newBuilder().setKey(KEY))));
            assertThat(refusal(access, before)).isEqualTo(EtcdError.AUTH_OLD_REVISION);
            // An applied deletion needs only the permission to return its key-values.
            TxnCall.requirePermission(access, before, List.of(TOLD));
            TxnCall.requirePermission(access, new Caller("u", auth.state().revision()),
                    List.of(TOLD));
        }
    }

    private static EtcdError refusal(AccessControl access, Caller caller) {
        try {
            TxnCall.requirePermission(access, TxnCall.requireCurrent(access, () -> caller),
                    List.of(TOLD));
        } catch (RequestRejected rejected) {
            return rejected.error();
        }
        throw new AssertionError("permitted");
    }

    private void apply(Applier applier, InternalRaftRequest.Builder request) {
        index++;
        assertThat(applier.apply(List.of(new Command(new EntryId(1, index),
                Bytes.wrap(request.build().toByteArray()))))).hasSize(1)
                .allMatch(ApplyResult.Done.class::isInstance);
    }
}
