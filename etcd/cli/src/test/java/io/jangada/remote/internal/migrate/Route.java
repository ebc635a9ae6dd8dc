// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.migrate;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.client.TestClients;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.harness.Polling;
import io.jangada.harness.TcpProxy;
import io.jangada.remote.internal.client.Connecting;
import io.jangada.remote.internal.client.Credentials;
import io.jangada.remote.internal.client.EtcdClient;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.reader.Retries;
import io.jangada.remote.internal.reader.Side;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The way from a command to a {@link OneMember}. Thread-safe. */
public final class Route implements AutoCloseable {
    private static final byte[] START_TIME = "\nprocess_start_time_seconds "
            .getBytes(StandardCharsets.UTF_8);
    private static final byte[] ACCEPT_GZIP = "\r\naccept-encoding: gzip"
            .getBytes(StandardCharsets.UTF_8);

    public final Kind kind;
    private final OneMember member;
    private final LongAdder grpcBytes = new LongAdder();
    private final LoggedProcess process;
    private final @Nullable TcpProxy forwarder;
    private final String endpoint;
    private final EtcdClient root;
    /** Written by the test, read by the forwarder. */
    private volatile int shownRun = 1;

    /** What stands between the two. */
    public enum Kind {
        /** Nothing. */
        DIRECT,
        /** The member seems never to restart, like one whose VM returns to a snapshot of its memory. */
        SAME_RUN,
        /** etcd's gRPC proxy, which keeps the connection and the watch while the member is away. In 3.4, it fails with users. */
        PROXY
    }

    public Route(Kind kind, OneMember member, Path folder) throws IOException {
        this.kind = kind;
        this.member = member;
        Path own = Files.createTempDirectory(folder, "route");
        process = new LoggedProcess(own.resolve("log"));
        forwarder = kind == Kind.SAME_RUN
                ? new TcpProxy(0, URI.create("//" + member.endpoint()).getPort(), this::forward)
                : null;
        endpoint = switch (kind) {
            case DIRECT -> member.endpoint();
            case SAME_RUN -> "127.0.0.1:" + Optional.ofNullable(forwarder).orElseThrow().port();
            case PROXY -> startProxy(own);
        };
        root = TestClients.as("root", endpoint);
    }

    private String startProxy(Path folder) throws IOException {
        String address = MemberUrls.free("proxy").endpoint();
        process.start(List.of(OneMember.ETCD, "grpc-proxy", "start"),
                List.of("--endpoints=" + member.endpoint(), "--listen-addr=" + address,
                        "--data-dir=" + folder.resolve("data")))
                .says("listening for gRPC proxy");
        return address;
    }

    private void forward(TcpProxy.Connection connection) throws IOException {
        byte[] run = readRun();
        AtomicBoolean isHttp1 = new AtomicBoolean();
        connection.forward(1 << 20, Route::askForPlainText, (piece, count) -> {
            if (new String(piece, 0, count, StandardCharsets.ISO_8859_1).startsWith("HTTP/1.")) {
                isHttp1.set(true);
            }
            grpcBytes.add(isHttp1.get() ? 0 : count);
            hide(run, piece, count);
            return true;
        });
    }

    /* The route could not find the start time in compressed metrics. A server ignores the renamed header. */
    private static boolean askForPlainText(byte[] request, int count) {
        int at = Bytes.indexOf(Arrays.copyOf(request, count), ACCEPT_GZIP);
        if (at >= 0) {
            request[at + "\r\n".length()] = 'x';
        }
        return true;
    }

    /* The run that Jangada reports, as it appears on the wire. etcd has none. */
    private byte[] readRun() throws IOException {
        try (var client = new EtcdClient(List.of(member.endpoint()), Connecting.plain(2_000),
                new Credentials("root", "secret", ""))) {
            Side side = new Side("member", client, System::nanoTime);
            side.connect();
            return side.isJangada()
                    ? Longs.toByteArray(Long.reverseBytes(side.standby().getRun()))
                    : new byte[0];
        } catch (StatusRuntimeException | CommandFailure down) {
            throw new IOException(down);
        }
    }

    private void hide(byte[] run, byte[] piece, int count) {
        byte[] received = Arrays.copyOf(piece, count);
        int at = run.length == 0 ? -1 : Bytes.indexOf(received, run);
        if (at >= 0) {
            Arrays.fill(piece, at, at + Long.BYTES, (byte) shownRun);
        }
        at = Bytes.indexOf(received, START_TIME);
        int end = at + START_TIME.length;
        while (at >= 0 && end < count && piece[end] != '\n') {
            piece[end++] = '0';
        }
        if (at >= 0 && shownRun == 0) {
            piece[at + 1] = 'x';
        } else if (at >= 0 && end < count) {
            piece[end - 2] += (byte) (shownRun / 10);
            piece[end - 1] += (byte) (shownRun % 10);
        }
    }

    /** The run that a {@link Kind#SAME_RUN} route shows. */
    public int run() {
        return shownRun;
    }

    /** Lets a {@link Kind#SAME_RUN} route show a run up to 99: a new one for a restart, an old one for a VM's snapshot, or 0 for none. */
    public void showRun(int run) {
        shownRun = run;
    }

    public String endpoint() {
        return endpoint;
    }

    /** A new connection as root. It lasts until the route closes. */
    public Side side() {
        Side side = new Side("source", root, System::nanoTime);
        new Retries(ignored -> {}).run(Polling.PATIENCE, side::connect);
        return side;
    }

    /** Closes the connections of a {@link Kind#SAME_RUN} route. */
    public void disconnect() {
        Optional.ofNullable(forwarder).orElseThrow().disconnect();
    }

    /** How much a {@link Kind#SAME_RUN} route has read from the member, without the metrics. */
    public long grpcBytes() {
        return grpcBytes.sum();
    }

    @Override
    public void close() throws IOException {
        root.close();
        process.close();
        if (forwarder != null) {
            forwarder.close();
        }
    }
}
