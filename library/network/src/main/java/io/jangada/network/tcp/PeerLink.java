// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.NetworkListener;
import io.jangada.network.PeerAddress;
import io.jangada.network.PeerStats;
import io.jangada.network.codec.MessageCodec;
import io.jangada.network.tcp.PeerQueue.Queued;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The stream of messages to one peer, over successive connections. Any thread may send; everything
 * else belongs to the link's event loop.
 *
 * <p>Appends and proposals have a second connection, so that no other message waits behind them.
 * Notes and all acknowledgements share the first one, and so keep their order. The link is only up
 * while both connections are: otherwise a leader could stay in office without replicating. A peer
 * of an earlier release gets everything on one connection.
 *
 * <p>During an attempt to connect, messages wait in the queue. If the attempt fails, they are
 * dropped, and so are all messages during the pause before the next attempt. So no old messages are
 * sent after an outage. One task at a time drains the queue. The sender that starts this task sets
 * {@code draining}. The task clears it before it checks the queue again, so that it misses no
 * message. The flag stays set while an attempt to connect runs.
 */
final class PeerLink {
    private static final System.Logger LOG = System.getLogger(PeerLink.class.getName());
    /** Frames are collected in buffers of this size. A larger frame gets its own buffer. */
    private static final int BATCH_BYTES = 64 << 10;
    /** After this number of messages, the event loop serves its other connections. */
    private static final int BATCH_MESSAGES = 1024;
    private static final ByteBuffer NO_BODY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final long id;
    private final EventLoop loop;
    private final Executor blocking;
    private final Dialer dialer;
    private final TcpLimits limits;
    private final NetworkListener listener;
    /** Whether a connection from the peer is open. */
    private final BooleanSupplier isHeard;
    private final InstantSource clock;
    private final Backoff backoff;
    private final PeerQueue queue;
    private final LinkLog log;
    private final PeerCounters counters = new PeerCounters();
    private final AtomicBoolean draining = new AtomicBoolean();
    /** The groups that were notified that the peer is unreachable. */
    private final Set<Long> told = ConcurrentHashMap.newKeySet();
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
    /**
     * The connection for entries; null whenever {@code connection} is. The two are the same for a
     * peer of an earlier release.
     */
    private @Nullable Connection entries;
    /** The messages that another thread compresses. Later entries wait for them. */
    private @Nullable DeflatedBatch deflating;
    private @Nullable Future<?> retry;
    private boolean closed;

    /** Whether messages may be queued. Written by the event loop, read by senders. */
    private volatile boolean accepting = true;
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
        this.blocking = blocking;
        this.dialer = dialer;
        this.limits = limits;
        this.listener = listener;
        this.isHeard = isHeard;
        this.backoff = backoff;
        this.clock = clock;
        this.queue = new PeerQueue(limits);
        this.log = new LinkLog(id, clock);
    }

    PeerCounters counters() {
        return counters;
    }

    PeerStats stats() {
        return new PeerStats(id, status, counters.sent.traffic(), counters.dropped.traffic(),
                counters.received.traffic(), counters.refused.traffic(),
                new PeerStats.Traffic(queue.messages(), queue.bytes()),
                counters.pings.roundTrips());
    }

    boolean isConnected() {
        return status.since().isPresent();
    }

    boolean isConnectedAt(HostPort place) {
        return place.equals(inUse);
    }

    boolean isCongested() {
        return queue.isCongested();
    }

    /** Queues {@code message} or drops it. */
    void send(long group, Message message) {
        long bytes = MessageCodec.encodedBytes(message);
        if (!accepting || isTooLarge(bytes)
                || !queue.offer(new Queued(group, message, bytes))) {
            drop(group, message, bytes);
            return;
        }
        if (!draining.get() && draining.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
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
            accepting = false;
            giveUpAttempt();
            cancelRetry();
            Connection current = connection;
            Connection forEntries = entries;
            if (current != null && forEntries != null) {
                current.close("closed by this member");
                forEntries.close("closed by this member");
            }
            discard();
        });
    }

    private boolean isTooLarge(long bytes) {
        if (bytes <= limits.frameBytesMax() - Frame.HEAD_BYTES) {
            return false;
        }
        if (told.isEmpty()) {
            LOG.log(System.Logger.Level.ERROR,
                    () -> "dropped a message that exceeds the frame limit of "
                            + limits.frameBytesMax() + " bytes (TcpLimits.frameBytesMax) bytes="
                            + bytes + " peer=" + Long.toHexString(id));
        }
        return true;
    }

    private void drop(long group, Message message, long bytes) {
        counters.dropped.count(bytes);
        listener.dropped(group, message);
        if (told.add(group)) {
            loop.execute(() -> {
                if (!closed) {
                    listener.unreachable(group, id);
                }
            });
        }
    }

    private void dial() {
        cancelRetry();
        if (closed || attempt != null || connection != null) {
            return;
        }
        accepting = true;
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
        private boolean acceptsEntries;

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
        public void acceptsEntries() {
            acceptsEntries = true;
        }

        @Override
        public Conversation established(Connection established) {
            established.watch(Math.max(1, limits.times().keepAliveMillis() / 2));
            reached = Optional.ofNullable(established.channel().remoteAddress());
            if (first != null) {
                connected(first, established);
            } else if (acceptsEntries) {
                new Attempt(target, established).begin();
            } else {
                connected(established, established);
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
            told.clear();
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
        accepting = false;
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
        discard();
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
            draining.set(false);
            write(current, StreamKind.MESSAGES);
            write(forEntries, StreamKind.ENTRIES);
            goOn(current, forEntries);
        } else if (attempt == null) {
            discard();
        }
    }

    private void discard() {
        draining.set(false);
        DeflatedBatch unsent = deflating;
        deflating = null;
        if (unsent != null) {
            unsent.messages().forEach(one -> drop(one.group(), one.message(), one.bytes()));
        }
        for (Queued queued = queue.poll(); queued != null; queued = queue.poll()) {
            drop(queued.group(), queued.message(), queued.bytes());
        }
    }

    private void write(Connection current, StreamKind stream) {
        if (!canWrite(current, stream)) {
            return;
        }
        if (stream == StreamKind.ENTRIES && current.compression() == Compression.DEFLATE) {
            deflate(current);
            return;
        }
        ByteBuf batch = null;
        for (int i = 0; i < BATCH_MESSAGES && current.isWritable(); i++) {
            Queued next = queue.poll(stream);
            if (next == null) {
                break;
            }
            int frameBytes = Frame.OVERHEAD_BYTES + (int) next.bytes();
            if (batch == null || batch.writableBytes() < frameBytes) {
                if (batch != null) {
                    current.write(batch);
                }
                batch = buffer(current, frameBytes);
            }
            Frame.append(batch, next.group(), next.message(), (int) next.bytes());
            counters.sent.count(frameBytes);
        }
        if (batch != null) {
            current.write(batch);
        }
        current.flush();
    }

    private void deflate(Connection current) {
        DeflatedBatch batch = new DeflatedBatch(queue);
        deflating = batch;
        CompletableFuture<?> unusedEnd = CompletableFuture.runAsync(batch::deflate, blocking)
                .thenRunAsync(() -> {
                    if (deflating == batch) {
                        deflating = null;
                        batch.sendOver(current, counters);
                        drain();
                    }
                }, loop).exceptionally(failure -> {
                    current.close("messages cannot be compressed: " + failure.getCause());
                    return null;
                });
    }

    private boolean canWrite(Connection current, StreamKind stream) {
        return !queue.isEmpty(stream) && current.isWritable()
                && (stream != StreamKind.ENTRIES || deflating == null);
    }

    private ByteBuf buffer(Connection current, int frameBytes) {
        long waiting = queue.bytes() + (long) queue.messages() * Frame.OVERHEAD_BYTES;
        int bytes = (int) Math.max(frameBytes, Math.min(BATCH_BYTES, frameBytes + waiting));
        return current.allocator().directBuffer(bytes, bytes);
    }

    private void goOn(Connection current, Connection forEntries) {
        if (queue.isEmpty()) {
            if (!told.isEmpty()) {
                told.clear();
            }
            return;
        }
        // If the connection is full, writable() continues later.
        if ((canWrite(current, StreamKind.MESSAGES) || canWrite(forEntries, StreamKind.ENTRIES))
                && draining.compareAndSet(false, true)) {
            loop.execute(this::drain);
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
