// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Records the network's events. A test controls its behaviour through the fields. */
public final class RecordingListener implements NetworkListener {
    /** The messages that arrived. */
    public final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
    /** The group of each message that arrived. */
    public final BlockingQueue<Long> groups = new LinkedBlockingQueue<>();
    /** The peers that were reported as unreachable. */
    public final BlockingQueue<Long> unreachable = new LinkedBlockingQueue<>();
    /** The messages that were certainly not sent. */
    public final BlockingQueue<Message> dropped = new LinkedBlockingQueue<>();
    /** Notes that arrived. */
    public final BlockingQueue<Bytes> notes = new LinkedBlockingQueue<>();
    /** Receives the reply callback of each note. */
    public volatile Consumer<Consumer<Bytes>> onNote = _ -> {};
    /** The peers that connected. */
    public final BlockingQueue<Long> connected = new LinkedBlockingQueue<>();
    /** The peers whose process has ended. */
    public final BlockingQueue<Long> gone = new LinkedBlockingQueue<>();
    /** The peers that reported this member as removed. */
    public final BlockingQueue<Long> removedBy = new LinkedBlockingQueue<>();
    /** The rosters that this listener returns, by group. */
    public final Map<Long, Bytes> rosters = new ConcurrentHashMap<>();
    /** Snapshots that arrived whole. */
    public final BlockingQueue<Bytes> snapshots = new LinkedBlockingQueue<>();
    /** The header of the offered snapshot. */
    public final CompletableFuture<Message.InstallSnapshot> header = new CompletableFuture<>();
    /** Completed by an abort. */
    public final CompletableFuture<Boolean> aborted = new CompletableFuture<>();
    /** How many sinks were opened. */
    public final AtomicInteger opened = new AtomicInteger();
    /** Runs when a peer connects. */
    public volatile LongConsumer onConnected = _ -> {};
    /** Whether messages are refused. */
    public volatile boolean busy;
    /** Whether snapshots are refused. */
    public volatile boolean wantsNone;
    /** Whether snapshots are refused when they are complete. */
    public volatile boolean rejects;
    /** Writes fail from this position on. */
    public volatile long failsAt = Long.MAX_VALUE;

    /** Whether to keep the received part of a broken transfer. */
    public volatile boolean keeps;
    /** The part that was kept of a broken transfer. */
    public final AtomicReference<Bytes> partial = new AtomicReference<>(Bytes.EMPTY);
    private final AtomicReference<@Nullable SnapshotOffer> partialOffer = new AtomicReference<>();

    @Override
    public void gone(long peer) {
        gone.add(peer);
    }

    @Override
    public void removedBy(long peer) {
        removedBy.add(peer);
    }

    @Override
    public Optional<Bytes> roster(long group) {
        return Optional.ofNullable(rosters.get(group));
    }

    @Override
    public boolean receive(long group, Message message) {
        if (busy) {
            return false;
        }
        groups.add(group);
        received.add(message);
        return true;
    }

    @Override
    public void unreachable(long group, long peer) {
        unreachable.add(peer);
    }

    @Override
    public void connected(long peer) {
        onConnected.accept(peer);
        connected.add(peer);
    }

    @Override
    public void note(long from, Bytes note, Consumer<Bytes> reply) {
        notes.add(note);
        onNote.accept(reply);
    }

    @Override
    public void dropped(long group, Message message) {
        dropped.add(message);
    }

    @Override
    public Optional<SnapshotSink> openSnapshot(long group, long from, SnapshotOffer offer) {
        header.complete(offer.header());
        opened.incrementAndGet();
        Bytes begin = partial.getAndSet(Bytes.EMPTY);
        SnapshotOffer before = partialOffer.getAndSet(offer);
        boolean same = before != null && before.isSameContent(offer);
        return wantsNone
                ? Optional.empty()
                : Optional.of(new Sink(offer.totalBytes(), same ? begin : Bytes.EMPTY));
    }

    /** The next message; waits for it. */
    public Message next() throws InterruptedException {
        return next(received);
    }

    /** Waits for the next element of {@code queue}, and returns it. */
    public static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return queue.take();
    }

    private final class Sink implements SnapshotSink {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final long totalBytes;

        Sink(long totalBytes, Bytes begin) {
            this.totalBytes = totalBytes;
            bytes.writeBytes(begin.toByteArray());
        }

        @Override
        public long position() {
            return bytes.size();
        }

        @Override
        public void write(long position, Bytes part) throws IOException {
            if (position >= failsAt) {
                throw new IOException("disk full");
            }
            if (position != bytes.size()) {
                throw new IOException("a gap at " + position);
            }
            bytes.write(part.toByteArray());
        }

        @Override
        public boolean complete() throws IOException {
            if (bytes.size() != totalBytes) {
                throw new IOException(bytes.size() + " of " + totalBytes);
            }
            snapshots.add(Bytes.wrap(bytes.toByteArray()));
            return !rejects;
        }

        @Override
        public void abort() {
            if (keeps) {
                partial.set(Bytes.wrap(bytes.toByteArray()));
            }
            aborted.complete(true);
        }
    }
}
