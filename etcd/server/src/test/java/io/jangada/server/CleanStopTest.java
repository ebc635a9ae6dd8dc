// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.election.CampaignRequest;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.lock.LockGrpc;
import io.jangada.api.lock.LockRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the drain of a whole member. {@code Http2ServerTest} and {@code GatewayTest} test its steps in virtual time. */
@Tag("thorough")
class CleanStopTest {
    @Test
    void requestThatNeverArrivesDoesNotPreventTheStop(@TempDir Path folder) throws Exception {
        try (OneMember member = OneMember.start(folder);
                RawHttp2 client = connect(member)) {
            client.send(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1,
                    RawHttp2.headers("etcdserverpb.KV/Put"));
            client.send(RawHttp2.PING, 0, 0, new byte[Long.BYTES]);
            await(client, RawHttp2.PING);
            long begunNanos = System.nanoTime();

            Thread stop = new Thread(member.server()::close);
            stop.start();
            await(client, RawHttp2.GO_AWAY);
            stop.join();

            assertThat(Duration.ofNanos(System.nanoTime() - begunNanos))
                    .isGreaterThanOrEqualTo(Duration.ofSeconds(5));
            assertThat(member.server().stopped()).isCompleted();
        }
    }

    @Test
    void waitingCallsLeaveTheirQueues(@TempDir Path folder) throws Exception {
        ByteString name = ByteString.copyFromUtf8("queue");
        RangeRequest places = RangeRequest.newBuilder().setKey(name)
                .setRangeEnd(ByteString.copyFromUtf8("queue0")).build();
        ByteString held;
        try (OneMember member = OneMember.start(folder)) {
            LockRequest lock = LockRequest.newBuilder().setName(name).build();
            held = LockGrpc.newBlockingStub(member.channel()).lock(lock).getKey();
            List<Future<?>> waiting = List.of(LockGrpc.newFutureStub(member.channel()).lock(lock),
                    ElectionGrpc.newFutureStub(member.channel())
                            .campaign(CampaignRequest.newBuilder().setName(name).build()));
            while (KVGrpc.newBlockingStub(member.channel()).range(places).getCount() < 3) {
                assertThat(waiting).noneMatch(Future::isDone);
            }

            member.server().close();

            assertThat(waiting).allSatisfy(call -> assertThatThrownBy(call::get)
                    .hasRootCauseMessage("UNAVAILABLE: etcdserver: server stopped"));
        }
        try (OneMember member = OneMember.start(folder)) {
            assertThat(KVGrpc.newBlockingStub(member.channel()).range(places).getKvsList())
                    .extracting(place -> place.getKey()).containsExactly(held);
        }
    }

    private static RawHttp2 connect(OneMember member) throws IOException {
        return new RawHttp2(member.server().clientAddresses().get(0).getPort(), 1 << 16);
    }

    private static void await(RawHttp2 client, int type) throws IOException {
        while (client.read().orElseThrow().type() != type) {
            // Other frames do not matter.
        }
    }
}
