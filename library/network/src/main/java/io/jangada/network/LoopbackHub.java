// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import io.jangada.raft.model.Message;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects members in one process without sockets. Each member gets a {@link Network}. Messages
 * pass through the codec, and the recipient's executor delivers them in their original order,
 * unless a {@link Courier} changes that. If the executors are deterministic, so is everything here.
 * Links can be cut, in each direction separately. Thread-safe: one lock, held only for look-ups.
 */
public final class LoopbackHub {
    private record Link(long from, long to) {}

    private final Map<Long, LoopbackNetwork> members = new TreeMap<>();
    private final Set<Link> cut = new HashSet<>();
    private final Set<Long> isolated = new HashSet<>();
    /** The links that were cut when one of their members started, in that order. */
    private final Set<Link> unmet = new LinkedHashSet<>();

    private final Courier courier;

    /** A hub without members that delivers everything at once and in order. */
    public LoopbackHub() {
        this(Courier.PROMPT);
    }

    /** A hub without members that uses {@code courier} for all deliveries. */
    public LoopbackHub(Courier courier) {
        this.courier = courier;
    }

    /**
     * Creates the network of a member. Peers need not be added: every started member of the hub is
     * reachable, unless one side has removed the other.
     *
     * @param member the member's ID; never 0. A member that joins again replaces its closed
     *     network
     * @param executor delivers messages to the member, in order, one task at a time
     * @throws IllegalArgumentException if the ID is 0 or in use
     */
    public synchronized Network join(long member, Executor executor) {
        if (member == 0 || members.containsKey(member)) {
            throw new IllegalArgumentException(
                    "member ID " + member + " cannot join: the ID must not be 0 or already in use");
        }
        var network = new LoopbackNetwork(this, member, executor);
        members.put(member, network);
        return network;
    }

    /** Drops all messages from {@code from} to {@code to} until {@link #heal}. */
    public synchronized void cut(long from, long to) {
        cut.add(new Link(from, to));
    }

    /** Cuts all links of {@code member}, in both directions, until {@link #heal}. */
    public synchronized void isolate(long member) {
        isolated.add(member);
    }

    /** Whether messages from {@code from} to {@code to} are dropped. */
    public synchronized boolean isCut(long from, long to) {
        return isolated.contains(from) || isolated.contains(to)
                || cut.contains(new Link(from, to));
    }

    /** Restores all links. Members whose link was cut when one of them started connect now. */
    public void heal() {
        reopen().forEach(link -> connect(link.from(), link.to()));
    }

    /** Like {@link #heal}, for a caller that {@linkplain #connect connects} the members itself. */
    public void healLinks() {
        List<Link> _ = reopen();
    }

    private synchronized List<Link> reopen() {
        cut.clear();
        isolated.clear();
        List<Link> waiting = List.copyOf(unmet);
        unmet.clear();
        return waiting;
    }

    /** Breaks the connection from {@code from} to {@code to}, until {@link #connect}. */
    public void disconnect(long from, long to) {
        LoopbackNetwork sender = member(from);
        if (sender != null) {
            sender.lose(to);
        }
    }

    /** Connects {@code from} to {@code to} again, if both are started and the link works. */
    public void connect(long from, long to) {
        LoopbackNetwork sender = member(from);
        LoopbackNetwork recipient = reach(from, to);
        if (sender != null && recipient != null && sender.isStarted() && recipient.isStarted()) {
            sender.meet(to);
        }
    }

    private synchronized @Nullable LoopbackNetwork member(long id) {
        return members.get(id);
    }

    /** Connects {@code started} with all members that can reach it. */
    void announce(LoopbackNetwork started) {
        List<LoopbackNetwork> others;
        synchronized (this) {
            others = List.copyOf(members.values());
        }
        for (LoopbackNetwork other : others) {
            if (other != started && other.isStarted()) {
                meet(started, other);
                meet(other, started);
            }
        }
    }

    private void meet(LoopbackNetwork one, LoopbackNetwork other) {
        if (reach(one.member(), other.member()) != null) {
            one.meet(other.member());
        } else {
            remember(new Link(one.member(), other.member()));
        }
    }

    private synchronized void remember(Link cutOff) {
        unmet.add(cutOff);
    }

    /**
     * Gives {@code message}, of {@code bytes}, to the courier. Returns false if no link leads to
     * its recipient.
     */
    boolean send(long from, long group, Message message, long bytes) {
        LoopbackNetwork present = reach(from, message.to());
        if (present == null || !present.admits(from)) {
            return false;
        }
        carry(from, message.to(), Optional.of(message),
                recipient -> recipient.accept(from, group, message, bytes), () -> {});
        return true;
    }

    /**
     * Gives a delivery to the courier. The recipient is the member at the other end of the link at
     * the time of arrival.
     */
    void carry(long from, long to, Optional<Message> message, Consumer<LoopbackNetwork> deliver,
            Runnable lose) {
        courier.carry(new Courier.Parcel(from, to, message), () -> {
            LoopbackNetwork recipient = reach(from, to);
            if (recipient != null && recipient.admits(from)) {
                deliver.accept(recipient);
            } else {
                lose.run();
            }
        }, lose);
    }

    /** Whether {@code by} is reachable and has removed {@code member}. */
    boolean hasRemoved(long by, long member) {
        LoopbackNetwork present = reach(member, by);
        return present != null && present.hasRemoved(member);
    }

    /** The network at the other end of a working link; null if there is none. */
    synchronized @Nullable LoopbackNetwork reach(long from, long to) {
        return isCut(from, to) ? null : members.get(to);
    }

    void leave(LoopbackNetwork network) {
        List<LoopbackNetwork> others;
        synchronized (this) {
            if (!members.remove(network.member(), network)) {
                return;
            }
            others = List.copyOf(members.values());
        }
        long left = network.member();
        for (LoopbackNetwork other : others) {
            // A refusal needs a link that works in both directions.
            if (isCut(other.member(), left) || isCut(left, other.member())) {
                other.lose(left);
            } else {
                other.findGone(left);
            }
        }
    }
}
