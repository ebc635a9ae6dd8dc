// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.FairLimit;
import io.jangada.client.internal.Frames;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.network.internal.ChannelTimers;
import io.jangada.network.internal.SocketFailure;
import io.jangada.network.tls.TlsFailure;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The host's end of one connection: the handshake, the limits and the replies. Belongs to the service's loop. */
@SuppressWarnings("FutureReturnValueIgnored") // Failed writes reach exceptionCaught.
final class ServedClient extends SimpleChannelInboundHandler<ClientMessage> {
    private static final long HELLO_SECONDS_MAX = 10;
    private static final Outcome NO_MEMORY = new Outcome.Failed(Failure.REFUSED,
            "the host has reached its memory limit for pending requests; retry later");
    private static final Outcome CANCELLED = new Outcome.Failed(Failure.REFUSED,
            "the client has cancelled the wait");

    private enum State {
        NEW, ACCEPTED, CLOSING
    }

    private final ServiceParts parts;
    private final ServiceSettings settings;
    private final Channel channel;
    private final ByteBudget requests;
    private final ByteBudget answers;
    private final FairLimit calls;
    /** The outcomes of the open waits, by the ID of their request. */
    private final Map<Long, CompletableFuture<Outcome>> waits = new HashMap<>();
    private State state = State.NEW;
    private @Nullable Caller caller;
    private int openCount;
    private boolean isSignalScheduled;

    ServedClient(ServiceParts parts, Channel channel, ByteBudget requests, ByteBudget answers) {
        super(ClientMessage.class);
        this.parts = parts;
        this.channel = channel;
        this.requests = requests;
        this.answers = answers;
        settings = parts.settings();
        calls = new FairLimit(settings.openCallsMax());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ChannelTimers.schedule(channel, () -> {
            if (state == State.NEW) {
                channel.close();
            }
        }, HELLO_SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ClientMessage message) {
        if (state == State.ACCEPTED && message instanceof ClientMessage.Request request) {
            handleRequest(request);
        } else if (state == State.ACCEPTED && message instanceof ClientMessage.Cancel(long id)) {
            Optional.ofNullable(waits.get(id)).ifPresent(wait -> wait.complete(CANCELLED));
        } else if (state == State.NEW && message instanceof ClientMessage.Hello hello) {
            handleHello(hello);
        } else {
            reject("protocol error: the client sent an unexpected "
                    + message.getClass().getSimpleName()
                    + " message");
        }
    }

    private void handleHello(ClientMessage.Hello hello) {
        if (settings.requiresTls() && channel.pipeline().get(SslHandler.class) == null) {
            reject("the host requires TLS, but the client does not use it; configure TLS on the client");
        } else if (hello.versionMin() > ClientMessage.VERSION
                || hello.versionMax() < ClientMessage.VERSION_MIN) {
            reject("the host uses protocol versions " + ClientMessage.VERSION_MIN + " to "
                    + ClientMessage.VERSION
                    + ", but the client supports " + hello.versionMin() + " to "
                    + hello.versionMax() + "; upgrade the "
                    + (hello.versionMax() < ClientMessage.VERSION_MIN ? "client" : "host"));
        } else if (hello.clusterId() != settings.clusterId()) {
            reject("the host belongs to cluster " + Long.toHexString(settings.clusterId())
                    + ", not " + Long.toHexString(hello.clusterId())
                    + "; check the client's cluster ID and addresses");
        } else {
            state = State.ACCEPTED;
            caller = Caller.of(channel);
            Frames.send(channel,
                    new ClientMessage.Welcome(Math.min(hello.versionMax(), ClientMessage.VERSION),
                            settings.memberId(), settings.messageBytesMax()));
        }
    }

    private void handleRequest(ClientMessage.Request request) {
        int bytes = request.operation().body().size();
        if (!calls.maybeTake(request.group(), 1)) {
            reply(request,
                    new Outcome.Failed(Failure.REFUSED,
                            "the connection has reached its limit of " + settings.openCallsMax()
                                    + " open calls; retry when some have completed"));
        } else if (!requests.maybeTake(request.group(), bytes)) {
            calls.release(request.group(), 1);
            reply(request, NO_MEMORY);
        } else {
            openCount++;
            CompletableFuture<Outcome> running = run(request, requireNonNull(caller));
            if (request.operation() instanceof Operation.Wait) {
                waits.put(request.id(), running);
            }
            running.thenAccept(outcome -> {
                Outcome admitted = admit(request, outcome);
                parts.threads().maybeExecute(() -> {
                    openCount--;
                    waits.remove(request.id(), running);
                    calls.release(request.group(), 1);
                    requests.release(request.group(), bytes);
                    reply(request, admitted);
                });
            });
        }
    }

    private CompletableFuture<Outcome> run(ClientMessage.Request request, Caller from) {
        return request.operation() instanceof Operation.Admin admin
                ? parts.administration().run(request.group(), admin, from)
                : parts.groups().run(request, from);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof LongFrames.Dropped(long id) && state == State.ACCEPTED) {
            Frames.send(channel, new ClientMessage.Reply(id, Placement.NONE, NO_MEMORY));
        }
    }

    /** Takes the memory for an answer, or drops the answer. The thread that made the answer calls this, before it makes the next. */
    private Outcome admit(ClientMessage.Request request, Outcome outcome) {
        int bytes = valueBytes(outcome);
        if (bytes > settings.messageBytesMax()
                && !(request.operation() instanceof Operation.Admin)) {
            return ServedGroup.undeliverable(request.operation(),
                    "the result has " + bytes
                            + " bytes, which exceeds the host's messageBytesMax of "
                            + settings.messageBytesMax());
        }
        return answers.maybeTake(request.group(), bytes)
                ? outcome
                : new Outcome.Failed(Failure.UNKNOWN,
                        "the host dropped the response, because it has reached its memory limit for unsent"
                                + " responses; the request may have taken effect");
    }

    private static int valueBytes(Outcome outcome) {
        return outcome instanceof Outcome.Done done ? done.value().size() : 0;
    }

    private void reply(ClientMessage.Request request, Outcome outcome) {
        int bytes = valueBytes(outcome);
        if (!channel.isActive()) {
            answers.release(request.group(), bytes);
            return;
        }
        Frames.send(channel,
                new ClientMessage.Reply(request.id(), parts.groups().placement(request, outcome),
                        outcome))
                .addListener(_ -> answers.release(request.group(), bytes));
    }

    /** Netty calls this for a part of a frame too, so a client on a slow link hears from the host while it sends. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        scheduleSignal();
    }

    private void scheduleSignal() {
        if (state == State.ACCEPTED && !isSignalScheduled && channel.isActive()) {
            isSignalScheduled = true;
            ChannelTimers.schedule(channel, this::signal, ClientMessage.Working.INTERVAL_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void signal() {
        isSignalScheduled = false;
        if (channel.isWritable()) {
            Frames.send(channel, new ClientMessage.Working());
        }
        if (openCount > 0) {
            scheduleSignal();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        List.copyOf(waits.values()).forEach(wait -> wait.complete(CANCELLED));
        context.fireChannelInactive();
    }

    /** The host reads no requests while the client reads no replies. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        channel.config().setAutoRead(channel.isWritable());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (SocketFailure.isUnexpected(cause)) {
            parts.warnings().warn("a client connection failed unexpectedly",
                    "from=" + channel.remoteAddress(), cause);
        }
        if (TlsFailure.isTls(cause)) {
            warn(TlsFailure.reason(cause));
        } else if (cause instanceof DecoderException) {
            reject("the host cannot decode the client's message: " + cause.getMessage());
        } else if (!(cause instanceof IOException)) {
            warn(cause.toString());
        }
        state = State.CLOSING;
        channel.close();
    }

    private void reject(String reason) {
        if (state != State.CLOSING) {
            state = State.CLOSING;
            warn(reason);
            channel.writeAndFlush(new ClientMessage.Rejection(reason))
                    .addListener(ChannelFutureListener.CLOSE);
        }
    }

    private void warn(String reason) {
        parts.warnings().warn("closed a client connection",
                reason + " from=" + channel.remoteAddress());
    }
}
