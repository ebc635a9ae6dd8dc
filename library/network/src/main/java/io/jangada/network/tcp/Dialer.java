// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.internal.ChannelTimers;
import io.jangada.network.internal.LoggedReasons;
import io.jangada.network.internal.SocketFailure;
import io.jangada.network.tcp.internal.PeerHooks;
import io.jangada.raft.model.Bytes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.ssl.SslContext;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a peer and introduces this member. Thread-safe: each attempt runs on its
 * event loop.
 */
final class Dialer {
    private static final System.Logger LOG = System.getLogger(Dialer.class.getName());
    private static final long NO_GROUP = 0;

    /**
     * The caller that wants a connection. The event loop calls exactly one of {@link #established}
     * and {@link #failed}, once, unless the caller gives up before.
     */
    interface Attempt {
        /** The peer has accepted the connection. The returned conversation continues with it. */
        Conversation established(Connection connection);

        /** No address has led to the peer. */
        void failed(String reason);

        /**
         * The peer has refused the connection, because this member was removed. A call of
         * {@link #failed} follows.
         */
        default void removed() {}

        /** No process listens at {@code address}. The attempt continues with the next address. */
        default void refusedAt(SocketAddress address) {}

        /** A handshake has reached its time limit. The attempt continues with the next address. */
        default void hung() {}

        /** A process has answered, but the handshake has failed. The attempt continues with the next address. */
        default void rejected() {}

        /** The time limits for each address. */
        Patience patience();

        /**
         * Whether the peer was reached at {@code address} before. Then this address is tried first.
         */
        default boolean wasReachedAt(SocketAddress address) {
            return false;
        }
    }

    private final TcpIdentity identity;
    private final TcpLimits limits;
    private final TcpRuntime runtime;
    private final SocketTypes sockets;
    private final Names names;
    private final ChannelGroup channels;
    private final Encryption encryption;
    private final Compression compression;
    private final Doorkeeper doorkeeper;
    private final PeerHooks hooks;
    private final LoggedReasons wrongSchemes;

    Dialer(TcpIdentity identity, TcpLimits limits, TcpRuntime runtime, ChannelGroup channels,
            TcpOptions options, Names names) {
        this.identity = identity;
        this.limits = limits;
        this.runtime = runtime;
        this.sockets = SocketTypes.of(runtime.loops());
        this.names = names;
        this.channels = channels;
        this.encryption = new Encryption(options);
        this.compression = options.compression();
        this.doorkeeper = new Doorkeeper(options, runtime.blocking());
        this.hooks = options.hooks();
        this.wrongSchemes = new LoggedReasons(runtime.clock());
    }

    /**
     * Begins an attempt, on {@code loop}. The returned attempt may already have failed. Other
     * threads look up names, because that may block.
     */
    Dialing dial(long peer, HostPort address, StreamKind stream, EventLoop loop,
            Attempt attempt) {
        return dial(hello(identity.memberId(), peer, stream), address, loop, attempt);
    }

    /** Begins an attempt of an {@link AddressProbe}, on {@code loop}. */
    void probe(long member, HostPort address, EventLoop loop, Attempt attempt) {
        var _ = dial(hello(member, member, StreamKind.MESSAGES), address, loop, attempt);
    }

    private Hello hello(long from, long to, StreamKind stream) {
        return new Hello(identity.clusterId(), from, to, stream, compression, doorkeeper.offer());
    }

    private Dialing dial(Hello hello, HostPort address, EventLoop loop, Attempt attempt) {
        var dialing = new Dialing(hello, address, loop, attempt);
        Optional<SocketAddress> known = Names.known(address, sockets);
        if (known.isPresent()) {
            dialing.begin(List.of(known.get()));
            return dialing;
        }
        try {
            runtime.blocking().execute(() -> {
                List<SocketAddress> all = names.all(address, sockets);
                loop.execute(() -> dialing.begin(all));
            });
        } catch (RejectedExecutionException _) {
            dialing.end("this member is stopping");
        }
        return dialing;
    }

    /**
     * Whether the other end has refused the connection. The message does not tell, because the system translates it. A few rare errors
     * have the same type.
     */
    static boolean isRefusal(Throwable failure) {
        return failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
    }

    /**
     * An attempt, which tries one address after the other until one leads to the peer. Belongs to
     * its event loop.
     */
    final class Dialing {
        private final Hello hello;
        private final HostPort peer;
        private final EventLoop loop;
        private final Attempt attempt;
        private final Deque<SocketAddress> open = new ArrayDeque<>();
        private final StringJoiner reasons = new StringJoiner("; ");
        private @Nullable Opening opening;
        private boolean done;

        private Dialing(Hello hello, HostPort peer, EventLoop loop, Attempt attempt) {
            this.hello = hello;
            this.peer = peer;
            this.loop = loop;
            this.attempt = attempt;
        }

        /** Closes the connection without notifying the caller. */
        void giveUp() {
            done = true;
            if (opening != null && opening.connection != null) {
                opening.connection.close("the connection attempt was cancelled");
            }
        }

        private void end(String reason) {
            if (!done) {
                done = true;
                attempt.failed(reason);
            }
        }

        private void begin(List<SocketAddress> addresses) {
            if (addresses.isEmpty()) {
                end("cannot resolve the host name " + peer.host());
                return;
            }
            open.addAll(addresses);
            addresses.stream().filter(attempt::wasReachedAt).findFirst().ifPresent(last -> {
                open.remove(last);
                open.addFirst(last);
            });
            next();
        }

        private void next() {
            SocketAddress address = open.poll();
            if (done) {
                return;
            }
            if (address == null) {
                end(reasons.toString());
                return;
            }
            connect(new Opening(this, address, null));
        }

        private void connect(Opening current) {
            SocketAddress address = current.address;
            opening = current;
            ChannelFuture connected = sockets.connecting(address).group(loop)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS,
                            attempt.patience().connectMillis())
                    .handler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            channels.add(channel);
                            current.connection = new Connection(channel, current);
                            channel.pipeline().addLast(current.connection);
                        }
                    })
                    .connect(address);
            var _ = connected.addListener(result -> {
                if (result.isSuccess()) {
                    current.begin();
                } else {
                    String reason = SocketFailure.reason(result.cause());
                    onLoop(() -> {
                        if (!done && isRefusal(result.cause())) {
                            attempt.refusedAt(address);
                        }
                        current.closed(reason);
                    });
                }
            });
        }

        /*
         * If the process has no free file descriptor, there is no channel, and Netty reports that
         * on a thread outside of the loop.
         */
        private void onLoop(Runnable task) {
            if (loop.inEventLoop()) {
                task.run();
            } else {
                loop.execute(task);
            }
        }
    }

    /** A connection during the handshake. Belongs to its event loop. */
    private final class Opening implements Conversation {
        private final Dialing dialing;
        private final SocketAddress address;
        /** Null unless this is the second connection to an address that has hung up on plain text. */
        private final @Nullable CompletableFuture<SslContext> secondTls;
        private @Nullable Connection connection;
        /** Whether the handshake has begun, and has not reached its time limit. */
        private boolean isUnderWay;
        private boolean isTls;
        private boolean isWelcomed;
        private boolean closed;

        Opening(Dialing dialing, SocketAddress address,
                @Nullable CompletableFuture<SslContext> secondTls) {
            this.dialing = dialing;
            this.address = address;
            this.secondTls = secondTls;
        }

        private void begin() {
            Connection current = connection;
            if (current == null || dialing.done) {
                return;
            }
            isUnderWay = true;
            var tls = secondTls == null ? encryption.first(dialing.peer) : secondTls;
            isTls = tls != null;
            Encryption.dialed(current, dialing.peer, tls,
                    () -> current.send(FrameKind.HELLO, NO_GROUP, dialing.hello.encoded()));
            int millis = dialing.attempt.patience().handshakeMillis();
            ChannelTimers.schedule(current.channel(), () -> {
                if (!dialing.done && !closed) {
                    isUnderWay = false;
                    dialing.attempt.hung();
                    current.close("no handshake within " + millis + " ms");
                }
            }, millis, TimeUnit.MILLISECONDS);
        }

        @Override
        public void frame(FrameKind kind, long group, ByteBuffer body) throws ProtocolException {
            if (kind == FrameKind.REFUSAL) {
                String reason = StandardCharsets.UTF_8.decode(body).toString();
                if (reason.contains(Acceptor.OTHER_CLUSTER)) {
                    hooks.foundOtherCluster(dialing.hello.to());
                }
                throw new ProtocolException("refused: " + reason);
            }
            if (kind == FrameKind.REMOVED && !dialing.done) {
                dialing.open.clear();
                dialing.attempt.removed();
                throw new ProtocolException("refused: this member was removed from the cluster"
                        + (body.hasRemaining() ? ": " + StandardCharsets.UTF_8.decode(body) : ""));
            }
            Connection current = connection;
            if (kind != FrameKind.WELCOME || body.remaining() < 12 || current == null
                    || isWelcomed) {
                throw new ProtocolException(
                        "peer protocol error: received an unexpected " + kind
                                + " frame during the handshake");
            }
            if (body.getLong() != dialing.hello.to()) {
                throw new ProtocolException(
                        "another member answers there: the address configured for this peer belongs to a different"
                                + " member, so correct it");
            }
            isWelcomed = true;
            int features = body.getInt();
            if ((features & Hello.ACCEPTS_ENTRIES) == 0) {
                throw new ProtocolException(
                        "the peer runs a release older than 0.7.0: upgrade the cluster through 0.7.0, or stop all"
                                + " members and upgrade them together");
            }
            current.agree(compression.and(Compression.of(features)));
            Bytes shown = body.hasRemaining() ? Hello.credential(body) : Bytes.EMPTY;
            doorkeeper.decide(current, dialing.hello.to(), shown,
                    verdict -> decided(current, verdict));
        }

        private void decided(Connection current, Admission.Verdict verdict) {
            switch (verdict) {
                case Admission.Admitted _ -> {
                    dialing.done = true;
                    if (secondTls != null && wrongSchemes.add(dialing.peer.toString())) {
                        LOG.log(System.Logger.Level.WARNING,
                                "a peer wants TLS although its URL is not https, so this member has connected with TLS"
                                        + " address=" + dialing.peer
                                        + " hint=\"correct the peer URL with etcdctl member update\"");
                    }
                    current.become(dialing.attempt.established(current), limits.frameBytesMax());
                    if (dialing.hello.stream() == StreamKind.MESSAGES) {
                        hooks.established(dialing.hello.to());
                    }
                }
                case Admission.Refused(String reason) -> current.close(reason);
                case Admission.Removed(String reason) -> current.close(reason);
            }
        }

        @Override
        public void idle() {}

        @Override
        public void writable() {}

        @Override
        public void closed(String reason) {
            if (closed) {
                return;
            }
            closed = true;
            boolean hasFailed = isUnderWay && !dialing.done;
            Optional<CompletableFuture<SslContext>> tls = hasFailed && !isTls && !isWelcomed
                    ? encryption.second(reason)
                    : Optional.empty();
            if (tls.isPresent()) {
                dialing.connect(new Opening(dialing, address, tls.get()));
                return;
            }
            if (hasFailed && !Acceptor.isProbe(reason)) {
                dialing.attempt.rejected();
            }
            dialing.reasons.add(address + ": " + explained(reason));
            dialing.next();
        }

        private String explained(String reason) {
            if (secondTls != null) {
                return "plain text failed, and so did TLS: " + reason;
            }
            return reason.equals(Connection.CLOSED_BY_OTHER) && !isTls
                    ? reason + " without a response: it may want TLS, but this member connected in plain text"
                    : reason;
        }
    }
}
