// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SnapshotCallTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final SnapshotResponse PART = part(new byte[1]);

    @AutoClose
    private final ScriptedMember member = new ScriptedMember(1);
    @AutoClose
    private final EtcdClient client = new EtcdClient(List.of(member.endpoint()), 60_000);
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    SnapshotCallTest() throws IOException {
        member.snapshot = out -> out.onNext(PART);
    }

    @Test
    void lastPartMustBeTheDigest() throws IOException {
        byte[] digest = SnapshotFile.sha256().digest(new byte[100]);
        member.snapshot = out -> send(100, digest, out);
        assertThat(receive(LONG, LONG, () -> {}).sha256().toByteArray()).isEqualTo(digest);
        assertThat(received.toByteArray()).isEqualTo(new byte[100]);

        member.snapshot = out -> send(99, digest, out);
        assertThatThrownBy(() -> receive(LONG, LONG, () -> {})).hasMessageContaining("SHA-256");
    }

    @Test
    void stallCancelsTheCall() {
        assertThatThrownBy(() -> receive(LONG, SHORT, () -> {}))
                .hasMessageContaining("has stalled");
        assertThat(member.snapshotCancelled).succeedsWithin(Duration.ofMinutes(1));

        member.snapshot = _ -> {};
        assertThatThrownBy(() -> receive(SHORT, LONG, () -> {}))
                .hasMessageContaining("has stalled");
    }

    @Test
    void interruptCancelsTheCall() {
        assertThatThrownBy(() -> receive(LONG, LONG, Thread.currentThread()::interrupt))
                .hasMessage("interrupted");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(member.snapshotCancelled).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void failedWriteCancelsTheCall() throws IOException {
        member.snapshot = out -> List.of(PART, PART).forEach(out::onNext);
        OutputStream broken = OutputStream.nullOutputStream();
        broken.close();
        assertThatThrownBy(() -> new SnapshotCall(client.channel(), LONG, LONG)
                .receive(CallOptions.DEFAULT, broken, (_, _) -> {}))
                .isInstanceOf(IOException.class);
        assertThat(member.snapshotCancelled).succeedsWithin(Duration.ofMinutes(1));
    }

    private SnapshotCall.End receive(Duration first, Duration later, Runnable afterPart)
            throws IOException {
        return new SnapshotCall(client.channel(), first, later).receive(CallOptions.DEFAULT,
                received, (_, _) -> afterPart.run());
    }

    private static void send(int partCount, byte[] digest, StreamObserver<SnapshotResponse> out) {
        Collections.nCopies(partCount, PART).forEach(out::onNext);
        out.onNext(part(digest));
        out.onCompleted();
    }

    private static SnapshotResponse part(byte[] blob) {
        return SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(blob)).build();
    }
}
