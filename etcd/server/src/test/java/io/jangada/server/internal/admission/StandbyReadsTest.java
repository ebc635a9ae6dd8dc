// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.election.LeaderRequest;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.server.OneMember;
import io.jangada.server.internal.apply.Fences;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster goes through the steps of a switch's source, and is then opened again. */
@Tag("slow")
class StandbyReadsTest {
    private static final long OTHER = 7;
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final RangeRequest READ = RangeRequest.newBuilder().setKey(KEY).build();

    @AutoClose
    private final OneMember member;

    private final KVGrpc.KVBlockingStub kv;

    StandbyReadsTest(@TempDir Path folder) throws Exception {
        member = OneMember.start(OneMember.config(folder).build());
        kv = KVGrpc.newBlockingStub(member.channel());
    }

    @Test
    void onlyAnOpenClusterServesLinearizableReads() {
        var _ = kv.put(PutRequest.newBuilder().setKey(KEY).build());

        fence(AlarmAction.ACTIVATE);
        assertRefusesLinearizableReads("UNAVAILABLE: jangada: a switch to another cluster");
        assertThatThrownBy(
                () -> LeaseGrpc.newBlockingV2Stub(member.channel()).leaseKeepAlive().read())
                .hasMessageContaining("a switch to another cluster");

        change(StandbyChange.newBuilder().setClose(0));
        fence(AlarmAction.DEACTIVATE);
        assertRefusesLinearizableReads("FAILED_PRECONDITION: jangada: this cluster is a standby");

        change(StandbyChange.newBuilder().setOpen(1));
        assertThat(kv.range(READ).getCount()).isOne();
    }

    private void assertRefusesLinearizableReads(String why) {
        for (ThrowingCallable read : List.<ThrowingCallable>of(() -> kv.range(READ),
                () -> kv.rangeStream(READ).next(), () -> kv.txn(txn(READ)),
                () -> kv.txn(TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(KEY))
                        .build()),
                () -> ElectionGrpc.newBlockingStub(member.channel())
                        .leader(LeaderRequest.newBuilder().setName(KEY).build()))) {
            assertThatThrownBy(read).hasMessageStartingWith(why);
        }

        RangeRequest serializable = READ.toBuilder().setSerializable(true).build();
        assertThat(kv.range(serializable).getCount()).isOne();
        assertThat(kv.txn(txn(serializable)).getResponses(0).getResponseRange().getCount()).isOne();
        assertServesTools();
    }

    /* Release 0.7.0 sends the same requests. */
    private void assertServesTools() {
        Metadata ofTool = new Metadata();
        ofTool.put(Restrictions.READS_UNFINISHED, "true");
        assertThat(kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(ofTool))
                .range(READ).getCount()).isOne();
        for (RangeRequest.Builder probe : List.of(
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")),
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("\0"))
                        .setCountOnly(true))) {
            assertThat(kv.range(probe.build()).getHeader().getRevision()).isEqualTo(2);
        }
    }

    private static TxnRequest txn(RangeRequest read) {
        return TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(read))
                .build();
    }

    private void fence(AlarmAction action) {
        var _ = MaintenanceGrpc.newBlockingStub(member.channel())
                .alarm(AlarmRequest.newBuilder().setAction(action).setAlarm(AlarmType.CORRUPT)
                        .setMemberID(Fences.of(OTHER, 0).getMemberID()).build());
    }

    private void change(StandbyChange.Builder step) {
        assertThat(StandbyGrpc.newBlockingStub(member.channel())
                .change(step.setSource(OTHER).build()).getRefusal()).isEmpty();
    }
}
