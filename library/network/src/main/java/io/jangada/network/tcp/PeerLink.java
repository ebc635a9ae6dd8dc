// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.NetworkListener;
import io.jangada.network.PeerAddress;
import io.jangada.network.PeerStats;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The stream of messages to one peer, over successive connections. Any thread may send; everything
 * else belongs to the link's event loop.
 *
 * <p>Appends and proposals have a second connection, so that no other message waits behind them.
 * Notes and all acknowledgements share the first one, and so keep their order. The link is only up
 * while both connections are: otherwise a leader could stay in office without replicating.
 *
 * <p>This class keeps the connections open, and {@link LinkWriter} writes the messages to them.
 */
final class PeerLink {
    private static final ByteBuffer NO_BODY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final long id;
    private final EventLoop loop;
    private final Dialer dialer;
    private final TcpLimits limits;
    private final NetworkListener listener;
    /** Whether a connection from the peer is open. */
    private final BooleanSupplier isHeard;
    private final InstantSource clock;
    private final Backoff backoff;
    private final LinkWriter writer;
    private final LinkLog log;
    private final PeerCounters counters = new PeerCounters();
    /** New addresses for the event loop. Any thread sets them, and the loop takes them. */
    private final AtomicReference<@Nullable PeerAddress> replacing = new AtomicReference<>();

    private PeerAddress address;
    /**
     * The next address to try, and the number of addresses that were tried since the last pause.
     */
    private int nextAddress;
    private int triedAddresses;
    /** The number of consecutive failed attempts. */
    private int failures;
    /** The time that the latest ping took; 0 before the first. */
    private long roundTripNanos;
    /** The address where the peer was reached last; empty before that. */
    private Optional<SocketAddress> reached = Optional.empty();
    /** Whether the listener has heard since the last connection that the peer is gone. */
    private boolean isGone;
    /** Whether the listener knows of the current connection. Its first note tells the peer which process sends the messages. */
    private boolean isAnnounced;
    private @Nullable HostPort dialed;
    private @Nullable Attempt attempt;
    private @Nullable Connection connection;
    /** The connection for entries; null whenever {@code connection} is. */
    private @Nullable Connection entries;
    private @Nullable Future<?> retry;
    private boolean closed;

    /** Written by the event loop, read by any thread. */
    private volatile PeerStats.Connection status = new PeerStats.Connection(Optional.empty(), 0,
            "");

    /** The address of the open connections. Written by the event loop, read by any thread. */
    private volatile @Nullable HostPort inUse;

    /** A link that does nothing before {@link #open}. */
    PeerLink(PeerAddress address, EventLoop loop, Executor blocking, Dialer dialer,
            TcpLimits limits,
            NetworkListener listener, BooleanSupplier isHeard, Backoff backoff,
            InstantSource clock) {
        this.id = address.id();
        this.address = address;
        this.loop = loop;
        this.dialer = dialer;
        this.limits = limits;
        this.listener = listener;
        this.isHeard = isHeard;
        this.backoff = backoff;
        this.clock = clock;
        this.writer = new LinkWriter(id, loop, blocking, limits, listener, counters, this::drain);
        this.log = new LinkLog(id, clock);
    }

    PeerCounters counters() {
        return counters;
    }

    PeerStats stats() {
        return new PeerStats(id, status, counters.sent.traffic(), counters.dropped.traffic(),
                counters.received.traffic(), counters.refused.traffic(),
                writer.queued(),
                counters.pings.roundTrips());
    }

    boolean isConnected() {
        return status.since().isPresent();
    }

    boolean isConnectedAt(HostPort place) {
        return place.equals(inUse);
    }

    boolean isCongested() {
        return writer.isCongested();
    }

    /** Queues {@code message} or drops it. */
    void send(long group, Message message) {
        writer.send(group, message);
    }

    /** Sends {@code note}. Drops it if there is no connection or the peer does not read. */
    void note(Bytes note) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> note(note));
            return;
        }
        Connection current = connection;
        if (current != null && current.isWritable()) {
            current.send(FrameKind.NOTE, 0, note.asByteBuffer());
        }
    }

    /** Begins to connect. */
    void open() {
        loop.execute(this::dial);
    }

    /** Connects without further waiting, because the peer has just connected to this member. */
    void peerIsUp() {
        loop.execute(() -> {
            if (retry != null) {
                backoff.reset();
                dial();
            }
        });
    }

    /** Sets new addresses. If the event loop has not taken earlier ones yet, the latest count. */
    void update(PeerAddress replacement) {
        if (replacing.getAndSet(replacement) == null) {
            loop.execute(this::replaceAddress);
        }
    }

    /**
     * Closes the link for good, and drops all waiting messages. Once the future completes, the
     * listener gets no more calls.
     */
    Future<?> close() {
        return loop.submit(() -> {
            closed = true;
            writer.close();
            giveUpAttempt();
            cancelRetry();
            Connection current = connection;
            Connection forEntries = entries;
            if (current != null && forEntries != null) {
                current.close("closed by this member");
                forEntries.close("closed by this member");
            }
            writer.discard();
        });
    }

    private void dial() {
        cancelRetry();
        if (closed || attempt != null || connection != null) {
            return;
        }
        writer.accept(true);
        HostPort next = address.addresses().get(nextAddress % address.addresses().size());
        triedAddresses++;
        dialed = next;
        new Attempt(next, null).begin();
    }

    private void replaceAddress() {
        PeerAddress replacement = replacing.getAndSet(null);
        if (replacement == null) {
            return;
        }
        address = replacement;
        nextAddress = 0;
        triedAddresses = 0;
        boolean still = dialed != null && replacement.addresses().contains(dialed);
        if (still && retry == null) {
            return;
        }
        Connection current = connection;
        if (current != null) {
            current.close("the peer's address has changed");
            return;
        }
        giveUpAttempt();
        backoff.reset();
        dial();
    }

    private void giveUpAttempt() {
        Attempt current = attempt;
        attempt = null;
        if (current != null && current.dialing != null) {
            current.dialing.giveUp();
        }
        if (current != null && current.first != null) {
            current.first.close("the connection attempt was cancelled");
        }
    }

    private void cancelRetry() {
        if (retry != null) {
            retry.cancel(false);
            retry = null;
        }
    }

    private final class Attempt implements Dialer.Attempt {
        private final HostPort target;
        /** The connection for messages, if this attempt opens the one for entries. */
        private final @Nullable Connection first;
        private Dialer.@Nullable Dialing dialing;

        Attempt(HostPort target, @Nullable Connection first) {
            this.target = target;
            this.first = first;
        }

        void begin() {
            attempt = this;
            dialing = dialer.dial(id, target,
                    first == null ? StreamKind.MESSAGES : StreamKind.ENTRIES, loop, this);
        }

        @Override
        public Conversation established(Connection established) {
            established.watch(Math.max(1, limits.times().keepAliveMillis() / 2));
            reached = Optional.ofNullable(established.channel().remoteAddress());
            if (first == null) {
                new Attempt(target, established).begin();
            } else {
                connected(first, established);
            }
            return new Stream(established);
        }

        private void connected(Connection established, Connection forEntries) {
            attempt = null;
            connection = established;
            entries = forEntries;
            inUse = target;
            triedAddresses = 0;
            failures = 0;
            isGone = false;
            backoff.reset();
            status = new PeerStats.Connection(Optional.of(clock.instant()),
                    status.connects() + 1, status.lastFailure());
            writer.forgetUnreachable();
            log.connected(established.remote());
            // Notes that the listener sends in this call leave first.
            isAnnounced = false;
            loop.execute(this::tellConnected);
            loop.execute(PeerLink.this::drain);
        }

        private void tellConnected() {
            if (connection != null) {
                isAnnounced = true;
                listener.connected(id);
            }
        }

        @Override
        public void removed() {
            listener.removedBy(id);
        }

        @Override
        public void rejected() {
            log.rejected();
        }

        /* The attempt has waited already, so the next one needs no long pause. */
        @Override
        public void hung() {
            backoff.reset();
        }

        /*
         * A running peer may refuse at its other addresses, so only the last working one counts. A
         * proxy may refuse for it too, but then the peer's own connections stay open.
         */
        @Override
        public void refusedAt(SocketAddress place) {
            if (!isGone && wasReachedAt(place) && !isHeard.getAsBoolean()) {
                isGone = true;
                listener.gone(id);
            }
        }

        @Override
        public Patience patience() {
            return status.connects() == 0 || isGone
                    ? Patience.after(failures, limits.times())
                    : Patience.afterBreak(failures, TimeUnit.NANOSECONDS.toMillis(roundTripNanos),
                            limits.times());
        }

        @Override
        public boolean wasReachedAt(SocketAddress place) {
            return reached.filter(place::equals).isPresent();
        }

        @Override
        public void failed(String reason) {
            giveUpAttempt();
            failures++;
            nextAddress++;
            disconnected(reason);
        }
    }

    private void disconnected(String reason) {
        writer.accept(false);
        Connection forMessages = connection;
        Connection forEntries = entries;
        connection = null;
        entries = null;
        inUse = null;
        if (forMessages != null && forEntries != null) {
            forMessages.close(reason);
            forEntries.close(reason);
        }
        status = new PeerStats.Connection(Optional.<Instant>empty(), status.connects(), reason);
        writer.discard();
        if (closed) {
            return;
        }
        log.disconnected(reason);
        boolean isRoundOver = triedAddresses == 0
                || triedAddresses >= address.addresses().size();
        triedAddresses = isRoundOver ? 0 : triedAddresses;
        retry = loop.schedule(this::dial, isRoundOver ? backoff.nextMillis() : 0,
                TimeUnit.MILLISECONDS);
    }

    private void drain() {
        Connection current = connection;
        Connection forEntries = entries;
        if (current != null && forEntries != null) {
            if (!isAnnounced) {
                return; // A drain follows the announcement.
            }
            writer.write(current, forEntries);
        } else if (attempt == null) {
            writer.discard();
        }
    }

    /**
     * Handles the frames that the peer returns on this stream: answers to pings, and replies to
     * notes.
     */
    private final class Stream implements Conversation {
        private final Connection self;
        private boolean pinged;
        private long pingedNanos;
        private boolean drained;

        Stream(Connection self) {
            this.self = self;
        }

        @Override
        public void frame(FrameKind kind, long group, ByteBuffer body) throws ProtocolException {
            switch (kind) {
                case PONG -> {
                    if (pinged && connection == self) {
                        roundTripNanos = System.nanoTime() - pingedNanos;
                        counters.pings.count(roundTripNanos);
                    }
                    pinged = false;
                }
                case NOTE -> listener.note(id, Incoming.readNote(body), PeerLink.this::note);
                case HELLO, WELCOME, REFUSAL, PING, MESSAGE, SNAPSHOT_BEGIN, SNAPSHOT_PART,
                        SNAPSHOT_END, SNAPSHOT_ACK, SNAPSHOT_RESULT, QUESTION,
                        ANSWER, REMOVED, CREDENTIAL ->
                    throw new ProtocolException(
                            "peer protocol error: received an unexpected " + kind
                                    + " frame on an outgoing connection");
            }
        }

        /** Called twice within the keep-alive time. A slow peer that still reads is not dead. */
        @Override
        public void idle() {
            boolean reads = self.hasSent() || drained;
            if (pinged && !reads) {
                self.close("nothing heard for " + limits.times().keepAliveMillis()
                        + " ms from the peer");
                return;
            }
            if (!pinged) {
                self.send(FrameKind.PING, 0, NO_BODY.duplicate());
                pingedNanos = System.nanoTime();
            }
            pinged = true;
            drained = false;
        }

        @Override
        public void writable() {
            drained = true;
            if (connection == self || entries == self) {
                drain();
            }
        }

        @Override
        public void closed(String reason) {
            Attempt second = attempt;
            if (connection == self || entries == self) {
                disconnected(reason);
            } else if (second != null && second.first == self) {
                second.failed(reason);
            }
        }
    }
}
