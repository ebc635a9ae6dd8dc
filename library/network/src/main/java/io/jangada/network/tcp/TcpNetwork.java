// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.ListenException;
import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.network.PeerAddress;
import io.jangada.network.PeerStats;
import io.jangada.network.SnapshotSource;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A network over TCP. Each member connects to each peer, and sends only on its own connections:
 * one for appends and proposals, and one for all other messages. Each snapshot has its own
 * connection too.
 *
 * <p>Both ends introduce themselves within a time limit. A member refuses a connection from another
 * cluster, for another member, with another protocol version, from a removed member, or from one
 * that its {@link Admission} refuses, and both ends learn the reason.
 *
 * <p>If a peer is unreachable, this member tries again after growing pauses,
 * and at once when the peer connects. A connection without received data is closed. The peer's
 * event loop encodes messages, and sends all waiting ones together. If a peer does not read, its
 * queue fills up and then drops messages, without an effect on other peers.
 *
 * <p>Thread-safe: a lock guards the set of peers, which rarely changes; senders read a published
 * copy.
 */
public final class TcpNetwork implements Network {
    /**
     * The number of removed members that are refused. Beyond it, the one that was removed first is
     * forgotten.
     */
    private static final int REMOVED_MAX = 1024;
    private static final long CLOSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final TcpIdentity identity;
    private final List<HostPort> listen;
    private final TcpLimits limits;
    private final TcpRuntime runtime;
    private final ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE,
            true);
    private final TcpOptions options;
    private final Pace pace;
    private final TransferLevels levels;
    private final Dialer dialer;
    private final TransferSlots snapshots;
    private final Set<SnapshotSend> sending = ConcurrentHashMap.newKeySet();
    private final PeerCounters strangers = new PeerCounters();

    private final Map<Long, PeerAddress> addresses = new TreeMap<>(Long::compareUnsigned);
    private final Set<Long> removed = new LinkedHashSet<>();
    private @Nullable NetworkListener listener;
    private @Nullable Acceptor acceptor;
    private boolean closed;

    /** Written under the lock, read by senders. A published map never changes. */
    private volatile LongObjectMap<PeerLink> links = new LongObjectHashMap<>();
    /** A copy of {@code removed}, written under the lock, read by event loops. */
    private volatile Set<Long> refused = Set.of();
    /** Written once by start, read by any thread. */
    private volatile List<HostPort> bound = List.of();

    /** A network without TLS and compression: see {@link TcpOptions#PLAIN}. */
    public TcpNetwork(TcpIdentity identity, List<HostPort> listen, TcpLimits limits,
            TcpRuntime runtime) {
        this(identity, listen, TcpOptions.PLAIN, limits, runtime);
    }

    /**
     * A network that does nothing before {@link #start}.
     *
     * @param identity this member
     * @param listen the addresses to listen on; port 0 takes any free port
     * @throws IllegalArgumentException if the runtime's event loops use neither epoll nor NIO
     */
    public TcpNetwork(TcpIdentity identity, List<HostPort> listen, TcpOptions options,
            TcpLimits limits, TcpRuntime runtime) {
        this.identity = identity;
        this.listen = List.copyOf(listen);
        this.limits = limits;
        this.runtime = runtime;
        this.levels = new TransferLevels(runtime.clock());
        this.pace = new Pace(limits.snapshots().bytesPerSecondMax());
        this.options = options;
        this.snapshots = new TransferSlots(limits.snapshots().sendsMax());
        this.dialer = new Dialer(identity, limits, runtime, channels, options, Names.SYSTEM);
    }

    /**
     * The bound addresses with their actual ports, in the given order. Empty before {@link #start}.
     */
    public List<HostPort> boundAddresses() {
        return bound;
    }

    @Override
    public synchronized void start(NetworkListener listener) throws ListenException {
        if (this.listener != null || closed) {
            throw new IllegalStateException(
                    "cannot start the network: it was already started or closed");
        }
        var accepting = new Acceptor(identity, limits, runtime, channels, new KnownPeers(),
                listener, options);
        bound = List.copyOf(accepting.listen(listen));
        this.listener = listener;
        this.acceptor = accepting;
        addresses.values().forEach(peer -> link(peer, listener));
    }

    @Override
    public void send(long group, Message message) {
        PeerLink link = links.get(message.to());
        if (link != null) {
            link.send(group, message);
            return;
        }
        unknownPeer(group, message);
    }

    @Override
    public void sendNote(long peer, Bytes note) {
        if (note.size() > NOTE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a control message of " + note.size() + " bytes exceeds the limit of "
                            + NOTE_BYTES_MAX + " bytes");
        }
        PeerLink link = links.get(peer);
        if (link != null) {
            link.note(note);
        }
    }

    /**
     * Without a link, nothing records that the core was notified. So the core is notified each
     * time, and probes the peer.
     */
    private void unknownPeer(long group, Message message) {
        NetworkListener now = listenerIfOpen();
        if (now == null) {
            return;
        }
        now.dropped(group, message);
        runtime.loops().next().execute(() -> {
            NetworkListener to = listenerIfOpen();
            if (to != null) {
                to.unreachable(group, message.to());
            }
        });
    }

    private synchronized @Nullable NetworkListener listenerIfOpen() {
        return closed ? null : listener;
    }

    @Override
    public void sendSnapshot(long group, Message.InstallSnapshot message, SnapshotSource source,
            Consumer<Boolean> delivered) {
        Optional<PeerAddress> peer = address(message.to());
        if (peer.isEmpty() || !snapshots.maybeTake(message.to())) {
            failSnapshot(source, delivered);
            return;
        }
        var loop = runtime.loops().next();
        var ending = new SnapshotEnding(message.to(), delivered);
        var send = new SnapshotSend(group, message, source, ending, limits, loop,
                runtime.blocking(), pace, levels);
        ending.send = send;
        sending.add(send);
        send.start(dialer, peer.get());
    }

    /** The addresses at which this network dials {@code peer}; empty if the peer is unknown, or this network is not running. Any thread. */
    public synchronized Optional<PeerAddress> address(long peer) {
        return closed || listener == null
                ? Optional.empty()
                : Optional.ofNullable(addresses.get(peer));
    }

    private void failSnapshot(SnapshotSource source, Consumer<Boolean> delivered) {
        Runnable fail = () -> {
            source.close();
            delivered.accept(false);
        };
        try {
            runtime.blocking().execute(fail);
        } catch (RejectedExecutionException _) {
            fail.run();
        }
    }

    /**
     * Releases the snapshot's slot before it reports the result, so that the next snapshot can
     * begin.
     */
    private final class SnapshotEnding implements Consumer<Boolean> {
        private final long peer;
        private final Consumer<Boolean> delivered;
        private @Nullable SnapshotSend send;

        SnapshotEnding(long peer, Consumer<Boolean> delivered) {
            this.peer = peer;
            this.delivered = delivered;
        }

        @Override
        public void accept(Boolean success) {
            if (send != null) {
                sending.remove(send);
            }
            snapshots.release(peer);
            delivered.accept(success);
        }
    }

    @Override
    public void addPeer(PeerAddress peer) {
        updatePeer(peer);
    }

    @Override
    public synchronized void updatePeer(PeerAddress peer) {
        if (peer.id() == identity.memberId()) {
            throw new IllegalArgumentException(
                    "member " + Long.toHexString(peer.id()) + " cannot be added as its own peer");
        }
        if (removed.remove(peer.id())) {
            refused = Set.copyOf(removed);
        }
        // Each group that starts repeats its peers' addresses. That must not end the pause before the next attempt.
        boolean isNews = !peer.equals(addresses.put(peer.id(), peer));
        NetworkListener to = listener;
        if (to == null || closed) {
            return;
        }
        PeerLink link = links.get(peer.id());
        if (link == null) {
            link(peer, to);
        } else if (isNews) {
            link.update(peer);
        }
    }

    @Override
    public synchronized void removePeer(long peer) {
        removed.add(peer);
        if (removed.size() > REMOVED_MAX) {
            removed.remove(removed.iterator().next());
        }
        refused = Set.copyOf(removed);
        forgetPeer(peer);
        if (acceptor != null) {
            acceptor.disconnect(peer, "the peer was removed from the cluster");
        }
    }

    @Override
    public synchronized void forgetPeer(long peer) {
        addresses.remove(peer);
        PeerLink link = links.get(peer);
        if (link != null) {
            var fewer = copyOfLinks();
            fewer.remove(peer);
            links = fewer;
            var _ = link.close();
        }
    }

    private void link(PeerAddress peer, NetworkListener to) {
        var backoff = new Backoff(limits.times(),
                new SplittableRandom(runtime.random().nextLong()));
        Acceptor accepting = Objects.requireNonNull(acceptor);
        var link = new PeerLink(peer, runtime.loops().next(), runtime.blocking(), dialer, limits,
                to,
                () -> accepting.hears(peer.id()), backoff, runtime.clock());
        var more = copyOfLinks();
        more.put(peer.id(), link);
        links = more;
        link.open();
    }

    private LongObjectMap<PeerLink> copyOfLinks() {
        var copy = new LongObjectHashMap<PeerLink>();
        links.entries().forEach(entry -> copy.put(entry.key(), entry.value()));
        return copy;
    }

    private final class KnownPeers implements Acceptor.Peers {
        @Override
        public boolean isRemoved(long peer) {
            return refused.contains(peer);
        }

        @Override
        public void connected(long peer) {
            PeerLink link = links.get(peer);
            if (link != null) {
                link.peerIsUp();
            }
        }

        @Override
        public PeerCounters counters(long peer) {
            PeerLink link = links.get(peer);
            return link == null ? strangers : link.counters();
        }
    }

    @Override
    public synchronized List<PeerStats> stats() {
        var stats = new ArrayList<PeerStats>();
        for (long peer : addresses.keySet()) {
            PeerLink link = links.get(peer);
            if (link != null) {
                stats.add(link.stats());
            }
        }
        return stats;
    }

    @Override
    public boolean isConnected(long peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isConnected();
    }

    @Override
    public CompletableFuture<Optional<HostPort>> locate(PeerAddress member) {
        boolean listensNowhere = member.id() == identity.memberId() && bound.isEmpty();
        if (listensNowhere || !options.hooks().locatesMembers()) {
            return Network.super.locate(member);
        }
        return new AddressProbe(member, address -> isInUse(member.id(), address), dialer,
                runtime.loops().next(), Patience.full(limits.times())).start();
    }

    /**
     * Tries whether a new connection to {@code peer} would pass, with the TLS files that both ends have now. The open connections stay.
     * Any thread; does not block.
     *
     * @return why all of the peer's addresses fail; empty if one passes, the peer is unknown, or this network is not running
     */
    public CompletableFuture<Optional<String>> tryConnection(long peer) {
        Optional<PeerAddress> known = address(peer);
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        var probe = new AddressProbe(known.get(), _ -> false, dialer, runtime.loops().next(),
                Patience.full(limits.times()));
        return probe.start().thenApply(found -> Optional.of(probe.failures())
                .filter(failures -> found.isEmpty() && !failures.isEmpty()));
    }

    private boolean isInUse(long member, HostPort address) {
        PeerLink link = links.get(member);
        return member == identity.memberId()
                ? bound.contains(address)
                : link != null && link.isConnectedAt(address);
    }

    @Override
    public boolean isCongested(long peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isCongested();
    }

    @Override
    public void close() {
        var closing = new ArrayList<Future<?>>();
        synchronized (this) {
            closed = true;
            links.values().forEach(link -> closing.add(link.close()));
            links = new LongObjectHashMap<>();
        }
        sending.forEach(send -> send.cancel("this member is stopping"));
        closing.add(channels.close());
        if (!isEventLoop(runtime.loops())) {
            await(closing);
        }
    }

    /*
     * Connections that are still open after this time close later. They deliver no more messages.
     */
    private static void await(List<Future<?>> closing) {
        long end = System.nanoTime() + CLOSE_NANOS_MAX;
        for (Future<?> one : closing) {
            boolean _ = one.awaitUninterruptibly(Math.max(1, end - System.nanoTime()),
                    TimeUnit.NANOSECONDS);
        }
    }

    private static boolean isEventLoop(EventLoopGroup loops) {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop()) {
                return true;
            }
        }
        return false;
    }
}
