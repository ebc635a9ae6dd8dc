// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.ListenException;
import io.jangada.network.NetworkListener;
import io.jangada.network.internal.ChannelTimers;
import io.jangada.network.internal.LoggedReasons;
import io.jangada.network.internal.SocketFailure;
import io.jangada.network.tcp.internal.PeerHooks;
import io.jangada.network.tls.TlsFailure;
import io.jangada.raft.model.Bytes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections from peers, after checking their introduction. Each peer has at most one
 * stream of messages and one of entries: a new one replaces the old one, which must be dead.
 * Thread-safe; each connection belongs to its event loop.
 */
final class Acceptor {
    private static final System.Logger LOG = System.getLogger(Acceptor.class.getName());
    private static final int BACKLOG = 128;
    private static final long NO_GROUP = 0;
    /** Part of the protocol: by these words in a refusal, the other end learns that the cluster IDs differ. */
    static final String OTHER_CLUSTER = " is not this member's cluster ";
    /** Part of the protocol: by these words in a refusal, an {@link AddressProbe} learns that it has found its member. */
    static final String OWN_ID = " is this member's own, or nobody's";

    /** The network's information about peers. Event loops call it; it never waits for a lock. */
    interface Peers {
        /** Whether {@code peer} was removed and may not connect. */
        boolean isRemoved(long peer);

        /** Records that {@code peer} has connected, so it is running. */
        void connected(long peer);

        /**
         * The current counters for messages from {@code peer}. They may change, because a peer may
         * be added while it is connected.
         */
        PeerCounters counters(long peer);
    }

    private final TcpIdentity identity;
    private final TcpLimits limits;
    private final TcpRuntime runtime;
    private final ChannelGroup channels;
    private final Peers peers;
    private final NetworkListener listener;
    private final Encryption encryption;
    private final Compression compression;
    private final Doorkeeper doorkeeper;
    private final ConcurrentHashMap<Long, Connection> streams = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, Connection> entryStreams = new ConcurrentHashMap<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final TransferSlots snapshots;
    private final LoggedReasons refusals;
    private final TransferLevels levels;
    private final PeerHooks hooks;

    Acceptor(TcpIdentity identity, TcpLimits limits, TcpRuntime runtime, ChannelGroup channels,
            Peers peers, NetworkListener listener, TcpOptions options) {
        this.identity = identity;
        this.limits = limits;
        this.snapshots = new TransferSlots(limits.snapshots().receivesMax());
        this.runtime = runtime;
        this.levels = new TransferLevels(runtime.clock());
        this.channels = channels;
        this.peers = peers;
        this.listener = listener;
        this.encryption = new Encryption(options);
        this.compression = options.compression();
        this.doorkeeper = new Doorkeeper(options, runtime.blocking());
        this.refusals = new LoggedReasons(runtime.clock());
        this.hooks = options.hooks();
    }

    /** Binds all {@code addresses} or none. Returns them with their actual ports. Blocks. */
    List<HostPort> listen(List<HostPort> addresses) throws ListenException {
        var bound = new ArrayList<HostPort>();
        var servers = new ArrayList<Channel>();
        for (HostPort address : addresses) {
            ChannelFuture binding = bind(address).awaitUninterruptibly();
            if (!binding.isSuccess()) {
                servers.forEach(server -> server.close().awaitUninterruptibly());
                throw new ListenException(address, reason(binding.cause()), binding.cause());
            }
            servers.add(binding.channel());
            channels.add(binding.channel());
            bound.add(binding.channel().localAddress() instanceof InetSocketAddress at
                    ? new HostPort(address.host(), at.getPort())
                    : address);
        }
        return bound;
    }

    private static String reason(Throwable cause) {
        String text = SocketFailure.reason(cause);
        return text.contains("in use") ? "address already in use" : text;
    }

    private ChannelFuture bind(HostPort address) {
        SocketTypes sockets = SocketTypes.of(runtime.loops());
        SocketAddress place = address.socket().map(sockets::at)
                .orElseGet(() -> new InetSocketAddress(address.host(), address.port()));
        return sockets.listening(place).group(runtime.loops())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel, address);
                    }
                })
                .bind(place);
    }

    /** Whether a stream of messages or entries from {@code peer} is open; any thread. */
    boolean hears(long peer) {
        return streams.containsKey(peer) || entryStreams.containsKey(peer);
    }

    /** Closes the streams of messages and entries from {@code peer}. */
    void disconnect(long peer, String reason) {
        close(streams.get(peer), reason);
        close(entryStreams.get(peer), reason);
    }

    private static void close(@Nullable Connection stream, String reason) {
        if (stream != null) {
            stream.close(reason);
        }
    }

    private void accept(Channel channel, HostPort address) {
        channel.closeFuture().addListener(_ -> connections.decrementAndGet());
        if (connections.incrementAndGet() > limits.connectionsMax()) {
            refused(String.valueOf(channel.remoteAddress()),
                    "the peer port has reached its limit of " + limits.connectionsMax()
                            + " connections");
            var _ = channel.close();
            return;
        }
        channels.add(channel);
        var handshake = new Handshake();
        var connection = new Connection(channel, handshake);
        handshake.connection = connection;
        channel.pipeline().addLast(new HttpSniffer(() -> serveHttp(connection)), connection);
        encryption.accepted(connection, address);
        int millis = limits.times().handshakeMillis();
        ChannelTimers.schedule(channel, () -> {
            if (!handshake.done) {
                connection.close("no handshake within " + millis + " ms");
            }
        }, millis, TimeUnit.MILLISECONDS);
    }

    /*
     * An HTTP connection never completes the handshake, so the handshake's time limit closes it at
     * the latest.
     */
    private void serveHttp(Connection connection) {
        hooks.http(reason -> refused(connection.remote(), reason))
                .ifPresent(http -> connection.channel().pipeline().replace(connection, null, http));
    }

    private void refused(String remote, String reason) {
        if (refusals.add(reason)) {
            LOG.log(System.Logger.Level.WARNING,
                    () -> "rejected connection on peer endpoint remote-addr=" + remote
                            + " error=\"" + reason.replace('"', '\'') + "\"");
        }
    }

    /** The first part of a connection, before the peer is known. */
    private final class Handshake implements Conversation {
        private @Nullable Connection connection;
        private boolean done;

        @Override
        public void frame(FrameKind kind, long group, ByteBuffer body) throws ProtocolException {
            Connection current = connection;
            if (kind == FrameKind.QUESTION && current != null && !done) {
                done = true;
                answer(current, group, body.hasRemaining());
                return;
            }
            if (kind != FrameKind.HELLO || current == null || done) {
                throw new ProtocolException(
                        "peer protocol error: received an unexpected " + kind
                                + " frame during the handshake");
            }
            done = true;
            try {
                Hello hello = Hello.decode(body, doorkeeper.newestProtocol());
                if (isAddressProbe(hello)) { // Like the refusal below, but no reason for a warning.
                    current.sendAndClose(FrameKind.REFUSAL,
                            StandardCharsets.UTF_8
                                    .encode("member id " + Long.toHexString(hello.from()) + OWN_ID),
                            "probed");
                    return;
                }
                check(hello);
                doorkeeper.decide(current, hello.from(), hello.offer().credential(),
                        verdict -> decided(current, hello, verdict));
            } catch (ProtocolException e) {
                refuse(current, FrameKind.REFUSAL, String.valueOf(e.getMessage()));
            }
        }

        @Override
        public void idle() {}

        @Override
        public void writable() {}

        @Override
        public void closed(String reason) {
            if (!done) {
                done = true;
                if (!isProbe(reason)) {
                    refused(String.valueOf(connection == null ? "" : connection.remote()), reason);
                }
            }
        }
    }

    /*
     * Whether a connection was only a probe. Load balancers and monitors connect every few seconds
     * without sending anything. A peer that gives up a slow handshake looks the same.
     */
    static boolean isProbe(String reason) {
        return reason.equals(Connection.CLOSED_BY_OTHER) || reason.equals(TlsFailure.CLOSED)
                || reason.equals(TlsFailure.ABORTED)
                || reason.contains("Connection reset") || reason.contains("Broken pipe");
    }

    private void answer(Connection connection, long group, boolean withCredential) {
        Bytes credential = doorkeeper.credential();
        if (withCredential && !credential.isEmpty()) {
            connection.send(FrameKind.CREDENTIAL, NO_GROUP, credential.asByteBuffer());
        }
        listener.roster(group).ifPresentOrElse(
                roster -> connection.sendAndClose(FrameKind.ANSWER, roster.asByteBuffer(),
                        "answered"),
                () -> connection.sendAndClose(FrameKind.REFUSAL,
                        StandardCharsets.UTF_8
                                .encode("group " + group + " is not running on this host"),
                        "asked for group " + group));
    }

    private boolean isAddressProbe(Hello hello) {
        return hello.clusterId() == identity.clusterId() && hello.to() == identity.memberId()
                && hello.from() == hello.to();
    }

    private void check(Hello hello) throws ProtocolException {
        if (hello.clusterId() != identity.clusterId()) {
            throw new ProtocolException("cluster " + Long.toHexString(hello.clusterId())
                    + OTHER_CLUSTER + Long.toHexString(identity.clusterId()));
        }
        if (hello.to() != identity.memberId()) {
            hooks.mistakenFor(hello.from(), hello.to());
            throw new ProtocolException("member " + Long.toHexString(hello.to())
                    + " is wanted, but this is " + Long.toHexString(identity.memberId())
                    + ": the connecting member has a wrong address for its peer");
        }
        if (hello.from() == identity.memberId() || hello.from() == 0) {
            throw new ProtocolException("member id " + Long.toHexString(hello.from()) + OWN_ID
                    + ": each member needs a unique, non-zero ID");
        }
    }

    /*
     * Checks the admission first: the list of removed members does not apply to a peer that the
     * admission refuses.
     */
    private void decided(Connection connection, Hello hello, Admission.Verdict verdict) {
        switch (verdict) {
            case Admission.Refused(String reason) -> refuse(connection, FrameKind.REFUSAL, reason);
            case Admission.Removed(String reason) -> refuse(connection, FrameKind.REMOVED, reason);
            case Admission.Admitted _ -> admitted(connection, hello);
        }
    }

    private void admitted(Connection connection, Hello hello) {
        if (peers.isRemoved(hello.from())) {
            String reason = "member " + Long.toHexString(hello.from())
                    + " was removed from the cluster";
            refused(connection.remote(), reason);
            connection.sendAndClose(FrameKind.REMOVED, ByteBuffer.allocate(0), reason);
            return;
        }
        try {
            welcome(connection, hello);
        } catch (ProtocolException e) {
            refuse(connection, FrameKind.REFUSAL, String.valueOf(e.getMessage()));
        }
    }

    private void refuse(Connection connection, FrameKind kind, String reason) {
        refused(connection.remote(), reason);
        ByteBuffer text = StandardCharsets.UTF_8.encode(reason);
        connection.sendAndClose(kind, text.limit(
                Math.min(text.limit(), Connection.HANDSHAKE_BYTES_MAX - Frame.HEAD_BYTES)), reason);
    }

    private void welcome(Connection connection, Hello hello) throws ProtocolException {
        Conversation next = switch (hello.stream()) {
            case MESSAGES -> messages(connection, hello.from());
            case ENTRIES -> entries(connection, hello.from());
            case SNAPSHOT -> snapshot(connection, hello.from());
        };
        Compression agreed = compression.and(hello.compression());
        connection.agree(agreed);
        connection.become(next, limits.frameBytesMax());
        ByteBuffer body = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(identity.memberId()).putInt(agreed.bit() | Hello.ACCEPTS_ENTRIES).flip();
        connection.send(FrameKind.WELCOME, NO_GROUP, hello.hasCredential()
                ? Hello.withCredential(body, doorkeeper.credential())
                : body);
    }

    private Conversation messages(Connection connection, long from) {
        peers.connected(from);
        close(streams.put(from, connection),
                "the peer opened a new connection, which replaces this one");
        connection.watch(limits.times().keepAliveMillis());
        LOG.log(System.Logger.Level.INFO, () -> "accepted a connection from a peer peer="
                + Long.toHexString(from) + " address=" + connection.remote());
        return new Incoming(connection, identity, from, listener, peers,
                reason -> {
                    if (streams.remove(from, connection)) {
                        LOG.log(System.Logger.Level.INFO,
                                () -> "the connection from a peer closed peer="
                                        + Long.toHexString(from) + " reason=\"" + reason + "\"");
                    }
                });
    }

    private Conversation entries(Connection connection, long from) {
        close(entryStreams.put(from, connection),
                "the peer opened a new connection, which replaces this one");
        connection.watch(limits.times().keepAliveMillis());
        var incoming = new Incoming(connection, identity, from, listener, peers,
                _ -> entryStreams.remove(from, connection));
        return new Receipts(connection, incoming, limits.times());
    }

    private Conversation snapshot(Connection connection, long from) throws ProtocolException {
        if (!snapshots.maybeTake(from)) {
            throw new ProtocolException("the receiver is busy with other snapshots");
        }
        connection.watch(limits.times().snapshotStallMillis());
        return new SnapshotReceive(connection, identity, from, listener, limits, connection.loop(),
                runtime.blocking(), () -> snapshots.release(from), levels);
    }
}
