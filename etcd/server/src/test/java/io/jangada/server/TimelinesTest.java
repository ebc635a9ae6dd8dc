// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.internal.rpc.TraceService;
import io.jangada.server.internal.trace.RequestTrace;
import io.jangada.server.internal.trace.Trace;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timelines of requests to three real members. */
class TimelinesTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    /** A client that keeps the timeline of its last call. */
    private static final class Client {
        private final AtomicReference<Metadata> trailers = new AtomicReference<>();
        private final KVGrpc.KVBlockingStub kv;

        Client(ManagedChannel channel) {
            Metadata wanted = new Metadata();
            wanted.put(RequestTrace.WANTED, "true");
            kv = KVGrpc.newBlockingStub(channel).withInterceptors(
                    MetadataUtils.newAttachHeadersInterceptor(wanted),
                    MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(),
                            trailers));
        }

        Trace put() {
            kv.put(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build());
            return trace();
        }

        Trace get() {
            assertThat(kv.range(RangeRequest.newBuilder().setKey(KEY).build()).getKvsCount())
                    .isOne();
            return trace();
        }

        private Trace trace() {
            return Trace.parse(new String(
                    Objects.requireNonNull(trailers.get().get(RequestTrace.TIMELINE)),
                    StandardCharsets.UTF_8));
        }
    }

    private static List<String> names(Trace trace) {
        assertThat(trace.steps()).isSortedAccordingTo(Comparator.comparingLong(Trace.Step::nanos))
                .allSatisfy(step -> assertThat(step.thread()).isNotEmpty());
        assertThat(trace.steps().get(0).name()).isEqualTo("received");
        return trace.steps().stream().map(Trace.Step::name).toList();
    }

    @Tag("slow")
    @Test
    void eachStepOfAPutAndOfAGetIsThereWhoeverLeads(@TempDir Path folder) throws Exception {
        try (ThreeMembers members = new ThreeMembers(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            StatusResponse status = MaintenanceGrpc.newBlockingStub(members.channel(0))
                    .status(StatusRequest.getDefaultInstance());
            int leader = 0;
            while (MaintenanceGrpc.newBlockingStub(members.channel(leader))
                    .status(StatusRequest.getDefaultInstance()).getHeader()
                    .getMemberId() != status.getLeader()) {
                leader++;
            }
            Client ofLeader = new Client(members.channel(leader));
            Client ofFollower = new Client(members.channel((leader + 1) % 3));
            ofLeader.put();
            ofFollower.put();

            Trace put = ofLeader.put();
            assertThat(names(put)).contains("proposed", "appended", "sent", "written", "forced",
                    "acknowledged", "committed", "applying", "applied",
                    "answered")
                    .doesNotContain("forwarded");
            assertThat(put.steps()).filteredOn(step -> step.name().equals("sent")).hasSize(2);
            assertThat(put.content()).isEqualTo("key:\"k\" value_size:1");
            assertThat(put.member()).isEqualTo("m" + leader);
            assertThat(names(ofLeader.get())).contains("index asked", "confirmed", "index known",
                    "applied", "read");

            Trace forwarded = ofFollower.put();
            assertThat(names(forwarded)).containsSubsequence("proposed", "forwarded", "appended",
                    "sent", "committed", "applied");
            assertThat(forwarded.steps()).filteredOn(step -> step.name().equals("appended"))
                    .hasSize(2);
            assertThat(names(ofFollower.get())).containsSubsequence("index asked", "quorum asked",
                    "confirmed", "index known", "applied", "read");
            assertThat(kept(members.channel(leader), "recent")).hasSizeGreaterThanOrEqualTo(3);
        }
    }

    private static List<Trace> kept(ManagedChannel channel, String kind) {
        return List.of(new Gson().fromJson(ClientCalls.blockingUnaryCall(channel, TraceService.LIST,
                CallOptions.DEFAULT, StringValue.of(kind)).getValue(), Trace[].class));
    }
}
