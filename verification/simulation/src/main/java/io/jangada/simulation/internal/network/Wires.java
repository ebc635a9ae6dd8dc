// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.network;

import io.jangada.network.Courier;
import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.Size;
import io.jangada.simulation.internal.check.InterruptFlags;
import io.jangada.simulation.internal.check.Invariants;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The connections between members, with the faults of the scenario. As long as a connection lasts,
 * Raft messages may arrive late, out of order or twice. But no message overtakes an earlier note,
 * for example the one that identifies the sender at the start of a connection. When a connection
 * breaks, everything on its way is lost. A cut link silently drops everything; after a while its
 * connection breaks, too. In some seeds, connections have a {@link Bandwidth}.
 */
public final class Wires implements Courier {
    private static final Duration QUICK = Duration.ofNanos(20_000);
    private static final Duration SLOW = Duration.ofMillis(2);
    private static final Duration LATE = Duration.ofSeconds(30);
    private static final int ONE_BY_ITSELF = 8;
    /** How many of 1,000 messages other than votes arrive late. */
    private static final int LATE_MESSAGES = 50;
    /** How many of 1,000 votes arrive late. The share is high because votes are rare. */
    private static final int LATE_VOTES = 400;

    private record Link(long from, long to) implements Comparable<Link> {
        @Override
        public int compareTo(Link that) {
            int byFrom = Long.compare(from, that.from);
            return byFrom != 0 ? byFrom : Long.compare(to, that.to);
        }
    }

    /** One connection, until it breaks. */
    private static final class Connection {
        /** The last piece sent, and its time of arrival. */
        private Piece last = new Piece(-1);
        private long dueNanos;
        private long lastNoteNanos;
        private boolean broken;
        /** Null if the bandwidth is unlimited. */
        private final @Nullable Bandwidth bandwidth;

        Connection(@Nullable Bandwidth bandwidth) {
            this.bandwidth = bandwidth;
        }
    }

    private final EventLoop loop;
    private final Chance chance;
    private final Set<Fault> faults;
    /** Whether messages that leave together mostly arrive together, as in a stream. */
    private final boolean inPieces;
    private final Optional<Bandwidth.Limits> limits;
    /**
     * Whether a sender learns that a link is congested. An application's own network may not report that; buffers then
     * overflow.
     */
    private final boolean reportsCongestion;
    /** Returns the checks of a group. */
    private final LongFunction<Invariants> invariants;
    private final Silences silences;
    private final InterruptFlags flags;
    private final Trace trace;
    private final Clock clock;
    private final LoopbackHub hub = new LoopbackHub(this);
    private final Map<Link, Connection> connections = new TreeMap<>();
    private final Map<Long, Endpoint> endpoints = new TreeMap<>();
    private final Set<Link> cut = new HashSet<>();
    /** The links whose members have not agreed yet that they belong to the same cluster. */
    private final Set<Link> unadmitted = new HashSet<>();
    private long crawlsTo;
    private long crawlsFrom;
    private Duration crawl = Duration.ZERO;
    private boolean healed;
    private boolean arrives;
    /** The group of the message that is being sent. A parcel does not name it. */
    private long sendingGroup;

    public Wires(EventLoop loop, Clock clock, Scenario scenario,
            LongFunction<Invariants> invariants,
            InterruptFlags flags, Trace trace) {
        this.flags = flags;
        this.loop = loop;
        this.clock = clock;
        chance = Chance.of(scenario.seed(), "wires");
        faults = scenario.faults();
        inPieces = scenario.count(Size.CROWD) > 1;
        limits = Bandwidth.Limits.of(scenario.seed());
        reportsCongestion = Chance.of(scenario.seed(), "congestion").once(2);
        limits.ifPresent(narrow -> trace.tell("links have " + narrow));
        this.invariants = invariants;
        this.trace = trace;
        silences = new Silences(scenario, clock);
    }

    public Silences silences() {
        return silences;
    }

    /**
     * Connects {@code member} to the network. The member gets a message in the task that delivers it, and any other event in a
     * later task.
     */
    public Network join(long member) {
        Endpoint endpoint = new Endpoint(hub.join(member, task -> {
            if (arrives) {
                task.run();
            } else {
                loop.execute(task);
            }
        }), peer -> isCongested(member, peer), group -> {
            sendingGroup = group;
            silences.sent(group);
        });
        endpoints.put(member, endpoint);
        return endpoint;
    }

    /**
     * Drops everything from {@code from} to {@code to} from now on. The two members learn of it
     * only later.
     */
    public void cut(long from, long to) {
        Link link = new Link(from, to);
        if (cut.add(link)) {
            later(clock.nanos() + chance.nanos(Duration.ofMillis(100), Duration.ofSeconds(3)),
                    () -> {
                        if (cut.contains(link)) {
                            disconnect(link);
                        }
                    });
        }
    }

    /** Cuts the link in both directions. */
    public void part(long one, long other) {
        cut(one, other);
        cut(other, one);
    }

    /**
     * Adds {@code longer} to the delay of all messages to {@code member} if {@code comes} is true, or else of all messages
     * from it. Only one member has such a delay at a time.
     */
    public void crawl(long member, boolean comes, Duration longer) {
        crawlsTo = comes ? member : 0;
        crawlsFrom = comes ? 0 : member;
        crawl = longer;
    }

    /** Drops everything between the two members, until each has {@linkplain #admit admitted} the other. */
    public void awaitHandshakes(long one, long other) {
        unadmitted.add(new Link(one, other));
        unadmitted.add(new Link(other, one));
    }

    /** Whether the link works, but still lacks its handshake. */
    public boolean awaitsHandshake(long from, long to) {
        Link link = new Link(from, to);
        return unadmitted.contains(link) && !cut.contains(link);
    }

    /** Connects {@code from} to {@code to} after their handshake. */
    public void admit(long from, long to) {
        Link link = new Link(from, to);
        unadmitted.remove(link);
        connect(link);
    }

    /**
     * Repairs all links at the end of a fault. After {@link #healForGood} it does nothing: that fault is repaired already, and a link may
     * now be cut for an {@code Outage}.
     */
    public void heal() {
        if (!healed) {
            mend();
        }
    }

    private void mend() {
        Set<Link> mended = Set.copyOf(cut);
        cut.clear();
        hub.healLinks();
        mended.stream().sorted().forEach(this::connect);
    }

    /** Repairs all links for good: every message arrives once and soon. */
    public void healForGood() {
        healed = true;
        mend();
    }

    /** Breaks the connection from {@code from} to {@code to}, and opens it again after {@code span}. */
    public void flap(long from, long to, Duration span) {
        Link link = new Link(from, to);
        disconnect(link);
        later(clock.nanos() + span.toNanos(), () -> connect(link));
    }

    /** Tells {@code to}, after a short random delay, that the process of {@code gone} has ended. */
    public void reportGone(long to, long gone) {
        Endpoint endpoint = endpoints.get(to);
        if (endpoint != null) {
            later(clock.nanos() + chance.nanos(QUICK, SLOW), () -> endpoint.reportGone(gone));
        }
    }

    /**
     * Ends the connections of the process of {@code member}.
     *
     * @param isRefusing whether its machine still runs, and refuses new connections. Only then do the
     *     peers that reach it hear that it is gone
     */
    public void ended(long member, boolean isRefusing) {
        Endpoint ended = endpoints.remove(member);
        endpoints.forEach((peer, endpoint) -> {
            if (isRefusing && endpoint.isConnected(member) && !cut.contains(new Link(peer, member))
                    && !cut.contains(new Link(member, peer))) {
                reportGone(peer, member);
            }
            hub.disconnect(peer, member); // Otherwise the hub would tell all peers at once.
        });
        if (ended != null) {
            ended.close();
        }
        connections.forEach((link, connection) -> {
            if (link.from == member || link.to == member) {
                connection.broken = true;
            }
        });
        connections.keySet().removeIf(link -> link.from == member || link.to == member);
    }

    /** A process of {@code member} is about to start. It cannot connect over cut links. */
    public void beginning(long member) {
        cut.stream().filter(link -> link.from == member || link.to == member)
                .forEach(link -> hub.cut(link.from, link.to));
    }

    /** The size of the messages that wait in the buffer of the link. */
    public long queuedBytes(long from, long to) {
        Connection connection = connections.get(new Link(from, to));
        return connection == null || connection.bandwidth == null
                ? 0
                : connection.bandwidth.queuedBytes(clock.nanos());
    }

    /**
     * Whether the sender sees the link as congested. As in the real network, that begins when a quarter of the link's buffer
     * is full.
     */
    private boolean isCongested(long from, long to) {
        return !healed && reportsCongestion && limits.isPresent()
                && queuedBytes(from, to) > limits.get().bufferBytes() / 4;
    }

    private void disconnect(Link link) {
        hub.disconnect(link.from, link.to);
        Connection connection = connections.remove(link);
        if (connection != null) {
            connection.broken = true;
        }
    }

    private void connect(Link link) {
        if (!cut.contains(link)) {
            disconnect(link);
            hub.connect(link.from, link.to);
        }
    }

    @Override
    public void carry(Parcel parcel, Runnable deliver, Runnable lose) {
        flags.check("the network");
        Invariants checks = invariants.apply(sendingGroup);
        parcel.message().ifPresent(message -> sent(parcel, message, checks));
        Link link = new Link(parcel.from(), parcel.to());
        if (unadmitted.contains(link)) {
            lose.run();
            return;
        }
        RarePoints.Kind kind = MessageMarks.kind(parcel.message());
        if (cut.contains(link)) {
            trace.marks().see(kind, RarePoints.Fate.CUT);
            lose.run();
            return;
        }
        if (!healed && faults.contains(Fault.LOSS) && chance.permille(5)) {
            trace.marks().see(kind, RarePoints.Fate.LOST);
            lose.run();
            flap(link.from, link.to, chance.span(SLOW, Duration.ofSeconds(1)));
            return;
        }
        boolean late = !healed && faults.contains(Fault.DELAY)
                && chance.permille(kind == RarePoints.Kind.VOTE ? LATE_VOTES : LATE_MESSAGES);
        if (late) {
            trace.marks().see(kind, RarePoints.Fate.LATE);
        }
        Connection connection = connections.computeIfAbsent(link,
                _ -> new Connection(limits.map(Bandwidth::new).orElse(null)));
        Bandwidth bandwidth = healed ? null : connection.bandwidth;
        long waitNanos = 0;
        if (bandwidth != null && Bandwidth.limits(kind)) {
            if (!bandwidth.offer(parcel.message().orElseThrow(), clock.nanos())) {
                trace.marks().see(RarePoints.Point.BUFFER_FULL);
                lose.run();
                return;
            }
            waitNanos = bandwidth.waitNanos(clock.nanos());
        }
        boolean byItself = late || bandwidth != null || !inPieces || chance.once(ONE_BY_ITSELF);
        if (byItself || !connection.last.takes(clock.nanos())) {
            begin(link, connection, late, waitNanos);
        }
        if (parcel.message().isEmpty()) {
            connection.lastNoteNanos = connection.dueNanos;
        }
        Runnable bring = () -> {
            parcel.message().ifPresent(checks::arrived);
            arrives = true;
            try {
                deliver.run();
            } finally {
                arrives = false;
            }
        };
        connection.last.add(arrival(link, connection, bring, () -> {
            trace.marks().see(kind, RarePoints.Fate.BROKEN);
            lose.run();
        }));
        if (!healed && faults.contains(Fault.REPLAY) && mayComeTwice(parcel)
                && chance.permille(30)) {
            trace.marks().see(kind, RarePoints.Fate.TWICE);
            later(connection.dueNanos + chance.nanos(QUICK, chance.once(4) ? LATE : SLOW),
                    arrival(link, connection, bring, () -> {}));
        }
    }

    /** Begins a new {@link Piece}, whose messages arrive together. It waits {@code waitNanos} for the link before it leaves. */
    private void begin(Link link, Connection connection, boolean late, long waitNanos) {
        long now = clock.nanos();
        long span = waitNanos + chance.nanos(QUICK, late ? Duration.ofSeconds(2) : SLOW);
        if (!healed && (link.to == crawlsTo || link.from == crawlsFrom)) {
            span += crawl.toNanos();
        }
        /* The margin exceeds the random delay of a task, so that the note certainly comes first. */
        connection.dueNanos = Math.max(now + span,
                connection.lastNoteNanos + Testbed.TURN_NANOS_MAX);
        connection.last = new Piece(now);
        later(connection.dueNanos, connection.last::open);
    }

    private Runnable arrival(Link link, Connection connection, Runnable bring, Runnable lose) {
        return () -> {
            if (connection.broken || cut.contains(link)) {
                lose.run();
            } else {
                bring.run();
            }
        };
    }

    private void sent(Parcel parcel, Message message, Invariants checks) {
        trace.count(parcel.from() << Integer.SIZE | parcel.to(), message.term());
        checks.sent(parcel.from(), message);
        MessageMarks.sent(trace.marks(), parcel.from(), message);
    }

    private void later(long dueNanos, Runnable task) {
        loop.schedule(task, dueNanos - clock.nanos());
    }

    /**
     * Whether the simulator may deliver the parcel twice. Raft tolerates that for every message except a proposal, where each
     * copy would become an entry. Real connections deliver a proposal at most once.
     */
    private static boolean mayComeTwice(Parcel parcel) {
        return parcel.message().filter(message -> !(message instanceof Message.Propose))
                .isPresent();
    }
}
