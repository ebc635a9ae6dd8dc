// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.ServerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of docs/library/embedding-server.md. */
class ServerTutorialTest {
    private static final String ANY_PORT = "http://127.0.0.1:0";

    private final Path directory;
    private final List<Long> revisions = new ArrayList<>();

    ServerTutorialTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private ServerConfig configure(String clientUrl, String peerUrl) throws ConfigException {
        ServerConfig config = ServerConfig.builder("m1", directory)
                .listenClientUrls(clientUrl).advertiseClientUrls(clientUrl)
                .listenPeerUrls(peerUrl).initialAdvertisePeerUrls(peerUrl)
                .initialCluster("m1=" + peerUrl)
                .build();
        return config;
    }

    private void serve(ServerConfig config) throws Exception {
        try (EtcdServer server = EtcdServer.start(config)) {
            server.ready().get(1, TimeUnit.MINUTES);
            useClient(server.clientAddresses().getFirst());
        }
    }

    /** Waits until the member has stopped. Returns whether you should start it again. */
    static boolean awaitStop(EtcdServer server) throws InterruptedException, ExecutionException {
        try {
            server.stopped().get();
            return false;
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RebuildNeededException
                    || failed.getCause() instanceof DiskFailedException) {
                return true;
            }
            throw failed;
        }
    }

    @Test
    void flagsGiveConfigAndOptions() throws Exception {
        List<String> arguments = List.of("--name=m2", "--max-wal-bytes=1000");

        FlagValues flags = FlagValues.of(FlagArguments.parse(arguments), Map.of());
        ServerConfig config = ServerFlags.config(flags);
        ServerOptions options = ServerOptions.of(flags);

        assertThat(config.name()).isEqualTo("m2");
        assertThat(options.walBytesMax()).isEqualTo(1000);
    }

    @Test
    void memberContinuesWithItsDataAfterAStopAndAfterAFailedDisk() throws Exception {
        ServerConfig config = configure(ANY_PORT, ANY_PORT);
        serve(config);
        try (EtcdServer server = EtcdServer.start(config)) {
            server.failed(new UncheckedIOException(new IOException("Input/output error")));
            assertThat(awaitStop(server)).isTrue();
        }
        serve(config);

        assertThat(revisions).containsExactly(2L, 3L);
    }

    @Test
    void closedMemberNeedsNoRestart() throws Exception {
        EtcdServer server = EtcdServer.start(configure(ANY_PORT, ANY_PORT));
        server.close();

        assertThat(awaitStop(server)).isFalse();
    }

    /** The network is the last part before the log, so the ports, the directory and the state are open by then. */
    @Test
    void startThatFailsHalfwayReleasesTheDirectory() throws Exception {
        ServerConfig config = configure(ANY_PORT, ANY_PORT);
        assertThatThrownBy(() -> EtcdServer.start(config, _ -> {
            throw new IllegalStateException("no network");
        })).isInstanceOf(StartException.class).hasMessage("no network");

        serve(config);

        assertThat(revisions).containsExactly(2L);
    }

    private void useClient(InetSocketAddress address) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
        try {
            revisions.add(KVGrpc.newBlockingStub(channel)
                    .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build())
                    .getHeader().getRevision());
        } finally {
            channel.shutdownNow();
        }
    }
}
