// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.internal.ChannelTimers;
import io.jangada.network.internal.SocketFailure;
import io.jangada.raft.model.Bytes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks a member on its peer port for the members of a group. For a future member that only knows
 * addresses: it has no ID yet, and needs no {@link TcpNetwork}.
 */
public final class TcpInquiry {
    private final Encryption encryption;
    private final TcpLimits limits;
    private final TcpRuntime runtime;

    /**
     * What a member has replied.
     *
     * @param answer as {@link #ask} returns it
     * @param credential empty if the member has no {@link Admission}
     */
    public record Reply(Bytes answer, Bytes credential) {}

    /** Connects in the same way as a network with these arguments. */
    public TcpInquiry(TcpOptions options, TcpLimits limits, TcpRuntime runtime) {
        this.encryption = new Encryption(options);
        this.limits = limits;
        this.runtime = runtime;
    }

    /**
     * Asks the member at {@code address}. If a name has several addresses, this tries one after the
     * other. Only the look-up of the name blocks. An event loop completes the future, at the latest
     * after the time limits for connecting and for the handshake at each address. Without an
     * answer, it fails with an {@link IOException} that has the reason.
     */
    public CompletableFuture<Bytes> ask(HostPort address, long group) {
        return askWithCredential(address, group).thenApply(Reply::answer);
    }

    /** As {@link #ask}, and asks for the member's credential too. */
    public CompletableFuture<Reply> askWithCredential(HostPort address, long group) {
        CompletableFuture<Reply> answer = CompletableFuture
                .failedFuture(new IOException("cannot resolve the host name " + address.host()));
        for (SocketAddress place : Names.SYSTEM.all(address,
                SocketTypes.of(runtime.loops()))) {
            answer = answer.exceptionallyCompose(_ -> ask(place, address, group));
        }
        return answer;
    }

    private CompletableFuture<Reply> ask(SocketAddress place, HostPort address, long group) {
        CompletableFuture<SslContext> tls = encryption.first(address);
        CompletableFuture<Reply> first = ask(place, address, group, tls);
        return tls != null
                ? first
                : first.exceptionallyCompose(failure -> encryption
                        .second(String.valueOf(failure.getMessage()))
                        .map(second -> ask(place, address, group, second)).orElse(first));
    }

    private CompletableFuture<Reply> ask(SocketAddress place, HostPort address, long group,
            @Nullable CompletableFuture<SslContext> tls) {
        CompletableFuture<Reply> future = new CompletableFuture<>();
        Asking asking = new Asking(future);
        var connected = SocketTypes.of(runtime.loops()).connecting(place).group(runtime.loops())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, limits.times().connectMillis())
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        var connection = new Connection(channel, asking);
                        connection.become(asking, Network.NOTE_BYTES_MAX + Frame.HEAD_BYTES);
                        channel.pipeline().addLast(connection);
                    }
                }).connect(place);
        var _ = connected.addListener(done -> {
            Connection connection = connected.channel().pipeline().get(Connection.class);
            if (done.isSuccess() && connection != null) {
                begin(connection, address, group, tls);
            } else {
                asking.closed(SocketFailure.reason(done.cause()));
            }
        });
        return future;
    }

    private void begin(Connection connection, HostPort address, long group,
            @Nullable CompletableFuture<SslContext> tls) {
        Encryption.dialed(connection, address, tls, () -> connection
                .send(FrameKind.QUESTION, group, ByteBuffer.allocate(1)));
        int millis = limits.times().handshakeMillis();
        ChannelTimers.schedule(connection.channel(),
                () -> connection.close("no response within " + millis + " ms"), millis,
                TimeUnit.MILLISECONDS);
    }

    /** Waits for the answer. */
    private static final class Asking implements Conversation {
        private final CompletableFuture<Reply> future;
        private Bytes credential = Bytes.EMPTY;

        Asking(CompletableFuture<Reply> future) {
            this.future = future;
        }

        @Override
        public void frame(FrameKind kind, long group, ByteBuffer body) throws ProtocolException {
            if (kind == FrameKind.REFUSAL) {
                throw new ProtocolException("refused: " + StandardCharsets.UTF_8.decode(body));
            }
            if (kind == FrameKind.CREDENTIAL) {
                credential = Bytes.copyOf(body);
                return;
            }
            if (kind != FrameKind.ANSWER) {
                throw new ProtocolException(
                        "peer protocol error: received an unexpected " + kind
                                + " frame instead of a response");
            }
            future.complete(new Reply(Bytes.copyOf(body), credential));
        }

        @Override
        public void idle() {}

        @Override
        public void writable() {}

        @Override
        public void closed(String reason) {
            future.completeExceptionally(new IOException(reason));
        }
    }
}
