// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.VirtualPair;
import io.jangada.server.config.GoDuration;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.trace.Sampler;
import io.jangada.server.internal.trace.Timelines;
import io.jangada.server.internal.trace.TraceStore;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SlowRequestsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("a\n");
    private static final ByteString SECRET = ByteString.copyFromUtf8("secret");

    @Test
    void valuesAreNotLogged() {
        PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(SECRET).setLease(7).build();
        assertThat(LoggedRequest.text(put)).isEqualTo("key:\"a\\n\" value_size:6 lease:7");
        assertThat(LoggedRequest.text(TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setTarget(Compare.CompareTarget.VALUE).setKey(KEY)
                        .setValue(SECRET))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(KEY).setLimit(1)))
                .build())).isEqualTo("compare:<target:VALUE key:\"a\\n\" value_size:6>"
                        + " success:<request_put:<key:\"a\\n\" value_size:6 lease:7>>"
                        + " failure:<request_range:<key:\"a\\n\" limit:1>>");
    }

    @Test
    void longRequestIsTruncated() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < 10_000; i++) {
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(KEY)));
        }
        assertThat(LoggedRequest.text(txn.build())).hasSize(LoggedRequest.CHARACTERS_MAX + 3)
                .endsWith("...");
    }

    /** The listener exists until the client has read the whole answer. Another class counts the bytes of unread answers. */
    @Test
    void sentAnswerIsNotKeptInMemory() throws Exception {
        VirtualPair pair = new VirtualPair();
        LocalMember member = pair.leader();
        var timelines = new Timelines(new TraceStore(), member.node(),
                (_, _, _) -> new CompletableFuture<>(), member::name, member.loop(),
                pair.loops().clock(), new SplittableRandom(1));
        var door = new FrontDoor(new FakeMember(), (_, _, _, _) -> Permit.NONE,
                new RequestTimer(Duration.ofSeconds(1), () -> 0, timelines, Sampler.NONE),
                Audit.Source.OFF, new OpenStreams());
        var call = new FakeCall<>(KVGrpc.getRangeMethod());
        ServerCall.Listener<RangeRequest> listener = call.enter(door, new Metadata());

        WeakReference<RangeResponse> answer = answer(listener, call.asService());
        assertThat(call.sent).hasSize(1);
        call.sent.clear();

        try {
            System.gc();
            assertThat(answer.get()).isNull();
        } finally {
            Reference.reachabilityFence(listener);
            Reference.reachabilityFence(call);
        }
    }

    private static WeakReference<RangeResponse> answer(ServerCall.Listener<RangeRequest> listener,
            ServerCall<RangeRequest, RangeResponse> call) {
        RangeResponse answer = RangeResponse.newBuilder().setCount(1).build();
        listener.onMessage(RangeRequest.getDefaultInstance());
        call.sendMessage(answer);
        call.close(Status.OK, new Metadata());
        return new WeakReference<>(answer);
    }

    @Test
    void durationsHaveTheFormatOfGo() {
        assertThat(GoDuration.text(Duration.ZERO)).isEqualTo("0s");
        assertThat(GoDuration.text(Duration.ofNanos(16_103_072))).isEqualTo("16.103072ms");
        assertThat(GoDuration.text(Duration.ofNanos(1_500))).isEqualTo("1.5µs");
        assertThat(GoDuration.text(Duration.ofMillis(62_500))).isEqualTo("1m2.5s");
        assertThat(GoDuration.text(Duration.ofHours(2))).isEqualTo("2h0m0s");
        assertThat(GoDuration.text(Duration.ofSeconds(20))).isEqualTo("20s");
    }
}
