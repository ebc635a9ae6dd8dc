// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.member.LocalMember;
import java.nio.file.Path;

/** A cluster of one member in this process, on free ports, with a connection to it. */
public final class OneMember implements AutoCloseable {
    private final EtcdServer server;
    private final ManagedChannel channel;

    private OneMember(EtcdServer server, ManagedChannel channel) {
        this.server = server;
        this.channel = channel;
    }

    /** Starts a member with its data in {@code directory}. */
    public static OneMember start(Path directory) throws Exception {
        return start(config(directory).build());
    }

    /** Starts a member with {@code config}. */
    public static OneMember start(ServerConfig config) throws Exception {
        return start(config, ServerOptions.DEFAULT);
    }

    /** The same with other options than the defaults. */
    public static OneMember start(ServerConfig config, ServerOptions options) throws Exception {
        EtcdServer server = EtcdServer.start(config, options);
        server.ready().get();
        return new OneMember(server, NettyChannelBuilder
                .forAddress("127.0.0.1", server.clientAddresses().get(0).getPort())
                .usePlaintext().build());
    }

    /**
     * A configuration with free ports and a request timeout of 15 s, which is 5 s plus two election timeouts. The only voter campaigns at
     * once.
     */
    public static ServerConfig.Builder config(Path directory) {
        return ServerConfig.builder("m", directory).listenClientUrls("http://127.0.0.1:0")
                .advertiseClientUrls("http://127.0.0.1:1").listenPeerUrls("http://127.0.0.1:0")
                .initialAdvertisePeerUrls("http://127.0.0.1:2").heartbeatIntervalMillis(10)
                .electionTimeoutMillis(5_000);
    }

    /** The parts behind {@code server}, for tests in other packages. */
    public static LocalMember inside(EtcdServer server) {
        return server.member().orElseThrow();
    }

    /** The state of {@code server}, for the message of a failed test. */
    public static String describe(EtcdServer server) {
        return server.member().map(member -> member.config().name() + " " + member.status())
                .orElse("no member") + " ready=" + server.ready() + " "
                + server.stopped().handle((_, failure) -> "stopped, failure=" + failure)
                        .getNow("running");
    }

    /** The connection to the client port. */
    public ManagedChannel channel() {
        return channel;
    }

    /** The member. */
    public EtcdServer server() {
        return server;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.close();
    }
}
