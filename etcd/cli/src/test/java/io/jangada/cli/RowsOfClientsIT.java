// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The rows of docs/server/troubleshooting.md about slow requests, and clients that are refused. */
@Tag("program")
class RowsOfClientsIT {
    private static final String LITTLE_MEMORY = "--max-pending-response-bytes=100000";

    @Row("request stats")
    void slowRequest(Scene scene) throws Exception {
        scene.assertDiagnosed(scene.cluster(1, "--warning-unary-request-duration=1ns").getFirst());
    }

    @Row("apply request took too long")
    void slowBatch(Scene scene) throws Exception {
        scene.assertDiagnosed(scene.cluster(1, "--warning-apply-duration=1ns").getFirst());

        for (String level : List.of("info", "warn")) { // Before the member is ready, and afterwards.
            assertThat(scene.hasSeen(level + "\tapply/TimedMachine")).as(level).isTrue();
        }
    }

    @Row("rejected connection on client endpoint")
    void clientDistrustsTheMember(Scene scene) throws Exception {
        Host host = scene.host("m1", "--auto-tls=true");
        String url = host.endpoint().replace("http", "https");
        host.set("--listen-client-urls=" + url, "--advertise-client-urls=" + url).serve();

        Scene.await("a failed handshake", () -> {
            host.attempt("get", "key", "--command-timeout=500ms");
            return scene.hasHappened();
        });

        scene.assertDiagnosed(host, "--insecure-skip-tls-verify");
    }

    @Row("etcdserver: too many requests")
    void rateLimit(Scene scene) throws Exception {
        Host host = scene.host("m1", "--rate-limit-methods=Put=1").serve();

        Scene.await("a refusal", () -> {
            scene.shows(host.attempt("put", "key", "value").output());
            return scene.hasHappened();
        });

        scene.assertDiagnosed(host);
        Scene.await("the log line", () -> scene.hasSeen("requests refused because of load"));
    }

    @Row("made requests wait")
    void clientDoesNotReadItsResponses(Scene scene) throws Exception {
        Host host = scene
                .host("m1", "--max-pending-response-bytes=8000000", "--client-stall-timeout=1h")
                .serve();
        host.put("key", "x".repeat(500_000));
        ManagedChannel frozen = NettyChannelBuilder
                .forTarget(URI.create(host.endpoint()).getAuthority())
                .usePlaintext().flowControlWindow(65_535).build();
        scene.own(frozen::shutdownNow);
        for (int i = 0; i < 20; i++) {
            ClientCall<RangeRequest, RangeResponse> call = frozen.newCall(KVGrpc.getRangeMethod(),
                    CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(
                    RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build());
            call.halfClose();
        }

        Scene.await("a long wait", () -> {
            scene.shows(host.attempt("doctor").output());
            return scene.hasHappened();
        });

        scene.assertDiagnosed(host);
        assertThat(host.attempt("top", "-w", "json", "--command-timeout=60s").output())
                .containsPattern("\"heldBytes\":\\d{6,},\"waiting\":[1-9]");
    }

    @Row("etcdserver: request is too large")
    void largeRequest(Scene scene) throws Exception {
        Host host = scene.host("m1", "--max-request-bytes=1000").serve();

        scene.shows(
                host.attempt("put", "key", "x".repeat(2_000), "--command-timeout=60s").output());

        scene.assertDiagnosed(host);
    }

    @Row("a request needs more memory than a member has for it")
    void largeTransaction(Scene scene) throws Exception {
        Host host = scene.host("m1", LITTLE_MEMORY).serve();

        assertLargeTransactionFails(host);

        scene.assertDiagnosed(host);
    }

    @Row("connection of a stalled client closed")
    void halfARequest(Scene scene) throws Exception {
        Host host = scene.host("m1", "--client-stall-timeout=200ms").serve();

        scene.own(
                new Socket(InetAddress.getLoopbackAddress(), URI.create(host.endpoint()).getPort()))
                .getOutputStream()
                .write("POST /v3/kv/put HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 9\r\n\r\n{"
                        .getBytes(StandardCharsets.US_ASCII));

        scene.assertDiagnosed(host);
    }

    @Row.Slow
    @Row("clients may have … connections, not …")
    void fewOpenFiles(Scene scene) throws Exception {
        Cluster cluster = scene.processes(1);
        cluster.members().getFirst().openFilesMax(512);
        List<String> doctor = new ArrayList<>(
                List.of("sh", "-c", "ulimit -n 512; exec \"$@\"", "sh",
                        Program.path(), "doctor", "server"));
        doctor.addAll(scene.host("m1").flags());

        cluster.start();

        scene.assertSays(Program.run(Map.of(), doctor).output());
    }

    /** The member refuses the request, and fails while it logs that. */
    @Row("request failed unexpectedly")
    void bugInARequest(Scene scene) throws Exception {
        Host host = scene.host("m1", LITTLE_MEMORY).serve();
        scene.own(Bug.atLogLine("needs more memory", () -> {
            throw new IllegalStateException("a planted bug");
        }));

        assertLargeTransactionFails(host);

        scene.assertDiagnosed(host);
    }

    /** A transaction that writes, and so must hold all that it reads: more than {@link #LITTLE_MEMORY}. */
    private static void assertLargeTransactionFails(Host host) {
        host.put("key1", "x".repeat(200_000));
        host.put("key2", "x".repeat(200_000));
        Transcript.Ran ran = Program.inThisJvm("\nput other value\nget key --prefix\n\n\n",
                () -> Main.run(Tool.JANGADA,
                        new String[]{"txn", "--endpoints=" + host.endpoint(),
                            "--command-timeout=60s"}));
        assertThat(ran.exitCode()).as(ran.out().toStringUtf8()).isNotZero();
    }
}
