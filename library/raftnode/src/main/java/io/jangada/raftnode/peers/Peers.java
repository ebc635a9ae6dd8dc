// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.network.Network;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.Stalls;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The table of a host's peers: the members of its groups, and strangers. A <em>stranger</em> has introduced itself, but is in no group as
 * far as this host knows. It may be a leader that was added while this host was down. (etcd's transport has "remotes" for that reason.) The
 * host forgets a peer that is in no group, and has been unreachable for 30 s.
 *
 * <p>On a host with one group, the network refuses a peer that has left the group, and so tells it of its removal. A <em>shared</em> host,
 * which has or had several groups, refuses nobody. A group that lags or is stopped here may have added that peer, which may even lead it.
 *
 * <p>Thread-safe: one lock for changes of the groups. The introductions need none.
 */
public final class Peers {
    static final int STRANGERS_MAX = 512;
    private static final int DOUBT_SECONDS = 2;
    private static final int FORGET_SECONDS = 30;

    private final long memberId;
    private final Network network;
    private final AddressBook book;
    private final Clock clock;
    private final Map<Long, Peer> table = new ConcurrentHashMap<>();
    private final Set<Long> left = new TreeSet<>();
    /** The peers that the network refuses, with their last addresses. */
    private final Map<Long, Member> refused = new TreeMap<>();
    /** Groups on the disk that have not started yet, so that their members are unknown. */
    private final Set<Long> unstarted = new TreeSet<>();
    private @Nullable Long firstGroup;
    private boolean isShared;
    /** Written by the node loop, read by all. */
    private volatile Stalls ownStalls = Stalls.NONE;

    public Peers(long memberId, Network network, AddressBook book, Clock clock) {
        this.memberId = memberId;
        this.network = network;
        this.book = book;
        this.clock = clock;
    }

    /** This host's own ID. */
    public long memberId() {
        return memberId;
    }

    public AddressBook book() {
        return book;
    }

    public boolean isConnected(long peer) {
        return network.isConnected(peer);
    }

    public void send(long peer, PeerMessage message) {
        network.sendNote(peer, message.encode());
    }

    Peer add(long id) {
        return table.computeIfAbsent(id, ignored -> new Peer());
    }

    @Nullable
    Peer find(long id) {
        return table.get(id);
    }

    void forEach(BiConsumer<Long, Peer> action) {
        table.forEach(action);
    }

    /** Keeps the latest introduction of a peer. */
    public void introduced(long id, Introduction introduction) {
        Peer peer = add(id);
        peer.introducedNanos = clock.nanos();
        peer.introduction = introduction;
    }

    /** Null if the peer has not introduced itself. This is no Optional, because a leader calls it while it sends entries. */
    public @Nullable Introduction introduction(long id) {
        Peer peer = table.get(id);
        return peer == null ? null : peer.introduction;
    }

    /** The age of the peer's {@link #introduction}. */
    public long introductionAgeNanos(long id) {
        Peer peer = table.get(id);
        return peer == null ? Long.MAX_VALUE : clock.nanos() - peer.introducedNanos;
    }

    /** The last known stalls of a peer, or of this host. */
    public Stalls stalls(long id) {
        if (id == memberId) {
            return ownStalls;
        }
        Introduction last = introduction(id);
        return last == null ? Stalls.NONE : last.stalls();
    }

    public void ownStalls(Stalls now) {
        ownStalls = now;
    }

    /** Notes where a peer says that it listens. If it is a new stranger and there is room, connects to it. Node loop. */
    public synchronized void admit(Member self) {
        Peer peer = add(self.id());
        book.claimed(self);
        if (peer.groups.isEmpty() && peer.strangerSinceNanos.isEmpty()
                && ids(one -> one.strangerSinceNanos.isPresent()).size() < STRANGERS_MAX) {
            peer.strangerSinceNanos = OptionalLong.of(clock.nanos());
            book.connectToStranger(self.id());
        }
    }

    /** Whether the peer came as a stranger less than {@code age} ago. Node loop. */
    public boolean isNewerThan(long id, Duration age) {
        OptionalLong sinceNanos = add(id).strangerSinceNanos;
        return sinceNanos.isPresent() && clock.nanos() - sinceNanos.getAsLong() < age.toNanos();
    }

    /** The other members of all groups, in a new set. */
    public Set<Long> members() {
        return ids(peer -> !peer.groups.isEmpty());
    }

    /** The other members and the strangers, in a new set. Node loop. */
    public Set<Long> all() {
        return ids(peer -> !peer.groups.isEmpty() || peer.strangerSinceNanos.isPresent());
    }

    private synchronized Set<Long> ids(Predicate<Peer> condition) {
        Set<Long> ids = new TreeSet<>();
        table.forEach((id, peer) -> {
            if (id != memberId && condition.test(peer)) {
                ids.add(id);
            }
        });
        return ids;
    }

    /** Lets a second pass. Node loop. */
    public synchronized void tick() {
        table.forEach((id, peer) -> {
            peer.unreachableSeconds = id == memberId || isConnected(id)
                    ? 0
                    : peer.unreachableSeconds + 1;
            if (peer.unreachableSeconds >= FORGET_SECONDS && peer.groups.isEmpty()
                    && peer.heartbeats == null) {
                table.remove(id);
                book.disconnect(id);
            } else if (peer.unreachableSeconds >= DOUBT_SECONDS) {
                book.doubt(id);
            }
        });
        if (knowsAllGroups()) {
            book.retain(id -> id == memberId || table.containsKey(id));
        }
    }

    /** Records that the disk has {@code group}, which has not started yet. */
    public synchronized void expect(long group) {
        count(group);
        unstarted.add(group);
    }

    /** Takes the members in a configuration of {@code group}, and connects to them. Returns whether the caller must save the book. */
    public synchronized boolean configure(long group, List<Member> members) {
        boolean isUnsaved = book.configure(members);
        use(group, members.stream().map(Member::id).toList());
        return isUnsaved;
    }

    /** Records that {@code group} starts with these members. Other peers that it has named may be no members, or new ones. */
    public synchronized void start(long group, Collection<Long> members) {
        count(group);
        table.values().forEach(peer -> peer.groups.remove(group));
        use(group, members);
        unstarted.remove(group);
    }

    synchronized boolean knowsAllGroups() {
        return unstarted.isEmpty();
    }

    private void count(long group) {
        if (firstGroup == null) {
            firstGroup = group;
        } else if (firstGroup != group) {
            becomeShared();
        }
    }

    /** Records that groups come and go on this host, and admits the refused peers again. */
    public synchronized void becomeShared() {
        isShared = true;
        List.copyOf(refused.keySet()).forEach(this::connect);
    }

    public synchronized boolean isShared() {
        return isShared;
    }

    /** Records that {@code group} has these members, and connects to them. */
    public synchronized void use(long group, Collection<Long> members) {
        for (long member : members) {
            left.remove(member);
            add(member).groups.add(group);
            connect(member);
        }
    }

    private void connect(long member) {
        Member last = refused.remove(member);
        if (last != null) {
            add(member).unreachableSeconds = 0;
            book.recall(List.of(last));
        }
        book.connect(member);
    }

    /** Records that {@code group} no longer has {@code member}. Node loop, unless this host is shared. */
    public synchronized void leave(long group, long member) {
        Peer peer = table.get(member);
        if (peer != null && peer.groups.remove(group) && peer.groups.isEmpty()) {
            left.add(member);
            maybeRefuse(member);
        }
    }

    /** Records that this host no longer has {@code group}. */
    synchronized void forgetGroup(long group) {
        becomeShared();
        unstarted.remove(group);
        table.keySet().forEach(member -> leave(group, member));
    }

    /** Lets the network refuse {@code member}, which was removed from a group, unless this host is shared. Node loop. */
    public synchronized void maybeRefuse(long member) {
        if (!isShared && member != memberId) {
            Peer peer = add(member);
            peer.groups.clear();
            peer.strangerSinceNanos = OptionalLong.empty();
            left.add(member);
            refused.putIfAbsent(member, book.member(member));
            book.remove(member);
            network.removePeer(member);
        }
    }

    /** Whether the network refuses {@code member}, because it has left this host's only group. */
    public synchronized boolean isRefused(long member) {
        return refused.containsKey(member);
    }

    /**
     * The members that have left their last group on this host, so that the host can drop its records of them. Empty while a group has not
     * started, because it may have these members.
     */
    public synchronized Set<Long> left() {
        return knowsAllGroups() ? Set.copyOf(left) : Set.of();
    }
}
