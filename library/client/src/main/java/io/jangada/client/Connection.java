// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Frames;
import io.jangada.client.internal.Outcome;
import io.jangada.network.internal.SocketFailure;
import io.jangada.network.tls.TlsFailure;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of one connection, for all groups. Attempts wait here until the host has accepted the client and the socket has room.
 * If the connection fails, only the attempts that were sent are unknown. Belongs to the client's loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Failed writes reach exceptionCaught.
final class Connection extends SimpleChannelInboundHandler<ClientMessage> {
    /** Silence is counted in checks, not in time, so that a pause of this process does not look like a silent host. */
    static final int SILENT_CHECKS_MAX = 4;
    private static final System.Logger LOGGER = System.getLogger(Connection.class.getName());

    private final Host host;
    private final long clusterId;
    private final LinkedHashSet<Attempt> unsent = new LinkedHashSet<>();
    private final LinkedHashMap<Long, Attempt> sent = new LinkedHashMap<>();
    private @Nullable Channel channel;
    private ClientMessage.@Nullable Welcome welcome;
    private long requestCount;
    private long replyCount;
    private int silentChecks;
    private boolean hasEnded;

    Connection(Host host, long clusterId) {
        super(ClientMessage.class);
        this.host = host;
        this.clusterId = clusterId;
    }

    Optional<InetAddress> remote() {
        return channel != null && channel.remoteAddress() instanceof InetSocketAddress remote
                ? Optional.of(remote.getAddress())
                : Optional.empty();
    }

    void send(Attempt attempt) {
        unsent.add(attempt);
        drain();
    }

    void withdraw(Attempt attempt) {
        unsent.remove(attempt);
        if (sent.remove(attempt.id()) != null && attempt.isWait()) {
            Frames.send(requireNonNull(channel), new ClientMessage.Cancel(attempt.id()));
        }
    }

    private void drain() {
        while (!hasEnded && welcome != null && channel != null && channel.isWritable()
                && !unsent.isEmpty()) {
            Attempt attempt = unsent.removeFirst();
            if (attempt.bodyBytes() > welcome.messageBytesMax()) {
                attempt.fail(Failure.INVALID, "the request has " + attempt.bodyBytes()
                        + " bytes, but the host's messageBytesMax is " + welcome.messageBytesMax()
                        + "; send a smaller request, or raise that limit");
            } else if (attempt.isWait() && welcome.version() < ClientMessage.VERSION_WITH_WAITS) {
                attempt.fail(Failure.REJECTED,
                        "the host's release cannot wait for a key; upgrade the host");
            } else {
                sent.put(++requestCount, attempt);
                Frames.send(channel, attempt.sendAs(requestCount));
            }
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel = context.channel();
        // The range begins at 1, so that an older host names its version, and this client can say what to upgrade.
        Frames.send(channel, new ClientMessage.Hello(1, ClientMessage.VERSION, clusterId));
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        // Netty may report this in the middle of a frame that it writes.
        context.executor().execute(this::drain);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ClientMessage message) {
        if (hasEnded) {
            return;
        }
        switch (message) {
            case ClientMessage.Welcome accepted -> handleWelcome(accepted);
            case ClientMessage.Rejection(String reason) -> end(Failure.REJECTED, reason);
            case ClientMessage.Reply reply -> handleReply(reply);
            case ClientMessage.Working _ -> {
            }
            case ClientMessage.Hello _,ClientMessage.Request _,ClientMessage.Cancel _ ->
                end(Failure.REJECTED,
                        "the other end is not a Jangada ClientService; check the address");
        }
    }

    private void handleWelcome(ClientMessage.Welcome accepted) {
        if (accepted.version() < ClientMessage.VERSION_MIN
                || accepted.version() > ClientMessage.VERSION) {
            end(Failure.REJECTED, "the host uses protocol version " + accepted.version()
                    + ", but this client needs version " + ClientMessage.VERSION_MIN
                    + "; upgrade the host");
            return;
        }
        welcome = accepted;
        host.connected(accepted.memberId());
        drain();
    }

    private void handleReply(ClientMessage.Reply reply) {
        replyCount++;
        Attempt attempt = sent.remove(reply.id());
        if (attempt != null) {
            attempt.replied(reply);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent idle) {
            boolean owesAnswer = welcome == null || replyCount < requestCount;
            silentChecks = owesAnswer && !idle.isFirst() ? silentChecks + 1 : 0;
            if (silentChecks > SILENT_CHECKS_MAX) {
                end(Failure.UNREACHABLE,
                        "the host sent nothing within attemptTimeout, so the client disconnected");
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(Failure.UNREACHABLE, welcome != null
                ? "the connection was closed"
                : "the host closed the connection during the handshake; see the host's log for the reason");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (SocketFailure.isUnexpected(cause)) {
            LOGGER.log(System.Logger.Level.WARNING,
                    "the connection to a host failed unexpectedly: to="
                            + context.channel().remoteAddress(),
                    cause);
        }
        fail(cause);
    }

    void fail(Throwable cause) {
        boolean isTls = TlsFailure.isTls(cause);
        String reason = isTls ? TlsFailure.reason(cause) : describe(cause);
        boolean isMismatch = isTls
                ? !reason.equals(TlsFailure.CLOSED)
                : cause instanceof DecoderException;
        if (isMismatch && welcome == null) {
            end(Failure.REJECTED, isTls
                    ? reason
                    : "the other end uses a different protocol; check that the address belongs to a ClientService");
        } else {
            end(Failure.UNREACHABLE, reason);
        }
    }

    private static String describe(Throwable cause) {
        return cause instanceof SocketException && cause.getMessage() != null
                ? cause.getMessage()
                : cause.toString();
    }

    private void end(Failure failure, String reason) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        while (!sent.isEmpty()) {
            sent.pollFirstEntry().getValue().fail(Failure.UNKNOWN, reason);
        }
        while (!unsent.isEmpty()) {
            unsent.removeFirst().fail(failure, reason);
        }
        host.disconnected(new Outcome.Failed(failure, reason));
        if (channel != null) {
            channel.close();
        }
    }
}
