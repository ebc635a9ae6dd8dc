// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.PeerAddress;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.peers.AddressBook.Age;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.Stalls;
import io.jangada.raftnode.wire.internal.ProtocolVersion;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The table of a host's peers: the members of its groups, and strangers. A <em>stranger</em> has introduced itself, but is in no group as
 * far as this host knows. It may be a leader that was added while this host was down. (etcd's transport has "remotes" for that reason.) The
 * host forgets a peer that is in no group, and has been unreachable for 30 s.
 *
 * <p>A peer that has left may return under its ID while this host lags, and may then be its only way to catch up. So the network refuses
 * nobody, unless the application promises that {@linkplain #makeRemovalsFinal removals are final}.
 *
 * <p>A peer's introduction names its protocol version. While the latest one is {@linkplain #isTooOld too old}, the peer counts as
 * unreachable. It may well have data, so a caller that concludes something from a peer's silence must check {@link #runningOlder} first.
 *
 * <p>Thread-safe: one lock for all changes of the table and of the {@link AddressBook}, which come from the node loop and from the threads
 * that start groups. Each change publishes a {@link View}, so readers take no lock. The introductions need none either.
 */
public final class Peers {
    /** What an operator must do about a peer that is {@linkplain #isTooOld too old}. */
    public static final String UPGRADE_ADVICE = "upgrade the cluster through 0.7.0, or stop all members and upgrade them together";

    static final int STRANGERS_MAX = 512;
    private static final Logger LOGGER = System.getLogger(Peers.class.getName());
    /** How long a peer counts as running after its last introduction. Every release sends one each second. */
    private static final long RUNNING_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int DOUBT_SECONDS = 2;
    private static final int FORGET_SECONDS = 30;

    /** One row of the table. */
    static final class Peer {
        private final Set<Long> groups = new HashSet<>();
        private int unreachableSeconds;
        /** Only the node loop writes it, so that loop reads it without the lock. */
        private OptionalLong strangerSinceNanos = OptionalLong.empty();
        /** Written by the network's threads, read by all. */
        private volatile @Nullable Heard last;
        /** Belongs to the node loop. */
        @Nullable
        HeartbeatExchange heartbeats;
    }

    private record Heard(Introduction introduction, long atNanos) {}

    /** A copy for readers. It grows with the number of peers, not of groups. */
    private record View(List<Long> members, Set<Long> all, Set<Long> refused, Set<Long> left,
            boolean areRemovalsFinal) {}

    private final long memberId;
    private final Network network;
    private final AddressBook book;
    private final Clock clock;
    private final Map<Long, Peer> table = new ConcurrentHashMap<>();
    /** The peers with a new connection. The network's threads add them, and the node loop takes them. */
    private final NavigableSet<Long> connected = new ConcurrentSkipListSet<>();
    private final Set<Long> left = new TreeSet<>();
    /** The peers that the network refuses, with their last addresses. */
    private final Map<Long, Member> refused = new TreeMap<>();
    /** Groups on the disk that have not started yet, so that their members are unknown. */
    private final Set<Long> unstarted = new TreeSet<>();
    private final Set<Long> onlyVoterIn = new HashSet<>();
    private @Nullable Long firstGroup;
    private boolean areRemovalsFinal;
    /** Written under the lock, read by all. */
    private volatile View view = new View(List.of(), Set.of(), Set.of(), Set.of(), false);
    /** Written by the node loop, read by all. */
    private volatile Stalls ownStalls = Stalls.NONE;
    /** Written by the node loop, read by any thread. */
    private volatile boolean isLeaving;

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

    /** Whether the network reaches {@code peer}, and this host does not ignore it as {@linkplain #isTooOld too old}. */
    public boolean isConnected(long peer) {
        return network.isConnected(peer) && !isTooOld(peer);
    }

    public void send(long peer, PeerMessage message) {
        network.sendNote(peer, message.encode());
    }

    Peer add(long id) {
        return table.computeIfAbsent(id, _ -> new Peer());
    }

    @Nullable
    Peer find(long id) {
        return table.get(id);
    }

    void forEach(BiConsumer<Long, Peer> action) {
        table.forEach(action);
    }

    /** Keeps the latest introduction of a peer, and logs when this host begins or ceases to refuse its release. */
    public void introduced(long id, Introduction introduction) {
        boolean wasTooOld = isTooOld(id);
        add(id).last = new Heard(introduction, clock.nanos());
        if (introduction.isTooOld() && !wasTooOld) {
            LOGGER.log(Level.ERROR, "refusing a peer that runs a release older than 0.7.0 peer="
                    + Long.toHexString(id) + " hint=\"" + UPGRADE_ADVICE + "\"");
        } else if (wasTooOld && !introduction.isTooOld()) {
            LOGGER.log(Level.INFO,
                    "accepting a peer that was upgraded peer=" + Long.toHexString(id));
        }
    }

    /** Null unless the peer {@link #isAccepted}. This is no Optional, because a leader calls it while it sends entries. */
    public @Nullable Introduction introduction(long id) {
        Heard last = heard(id);
        return last == null || last.introduction().isTooOld() ? null : last.introduction();
    }

    /** Whether {@code id} is this host, or a peer whose latest introduction names a release that this host talks to. */
    public boolean isAccepted(long id) {
        return id == memberId || introduction(id) != null;
    }

    /** Whether the peer's latest introduction names a release that reports history IDs. */
    public boolean knowsHistories(long id) {
        Introduction last = introduction(id);
        return last != null && last.protocolVersion() >= ProtocolVersion.HISTORIES;
    }

    /** Whether the peer's latest introduction names a release before 0.7.0. False if it has sent none. */
    public boolean isTooOld(long id) {
        Heard last = heard(id);
        return last != null && last.introduction().isTooOld();
    }

    /** The peers that are {@linkplain #isTooOld too old} and still run, sorted. */
    public List<Long> runningOlder() {
        return table.keySet().stream()
                .filter(id -> isTooOld(id) && introductionAgeNanos(id) < RUNNING_NANOS).sorted()
                .toList();
    }

    /** The age of the peer's latest introduction. */
    public long introductionAgeNanos(long id) {
        Heard last = heard(id);
        return last == null ? Long.MAX_VALUE : clock.nanos() - last.atNanos();
    }

    private @Nullable Heard heard(long id) {
        Peer peer = table.get(id);
        return peer == null ? null : peer.last;
    }

    /** The last known stalls of a peer, or of this host. */
    public Stalls stalls(long id) {
        if (id == memberId) {
            return isLeaving ? new Stalls(ownStalls.disk(), true, GroupSet.NONE) : ownStalls;
        }
        Introduction last = introduction(id);
        return last == null ? Stalls.NONE : last.stalls();
    }

    public void ownStalls(Stalls now) {
        ownStalls = now;
    }

    /** From now on, this host counts as one that applies nothing. So peers give it no leadership, but still count its votes. */
    public void leave() {
        isLeaving = true;
    }

    /** Notes where a peer says that it listens. If it is a new stranger and there is room, connects to it. Node loop. */
    public synchronized void admit(Member self) {
        Peer peer = add(self.id());
        book.claimed(self);
        if (peer.groups.isEmpty() && peer.strangerSinceNanos.isEmpty()
                && ids(one -> one.strangerSinceNanos.isPresent()).size() < STRANGERS_MAX) {
            peer.strangerSinceNanos = OptionalLong.of(clock.nanos());
            book.connectToStranger(self.id());
            publish();
        }
    }

    /** Whether the peer came as a stranger less than {@code age} ago. Node loop. */
    public boolean isNewerThan(long id, Duration age) {
        OptionalLong sinceNanos = add(id).strangerSinceNanos;
        return sinceNanos.isPresent() && clock.nanos() - sinceNanos.getAsLong() < age.toNanos();
    }

    /** The other members of all groups, in a new set. */
    public Set<Long> members() {
        return new TreeSet<>(view.members());
    }

    /** The other members and the strangers, sorted. Immutable. */
    public Set<Long> all() {
        return view.all();
    }

    /** Records a new connection to {@code peer}. Takes no lock. */
    public void connected(long peer) {
        connected.add(peer);
    }

    /** Lets the book find out which addresses work. Node loop, several times a second. */
    public synchronized void checkAddresses() {
        for (Long id = connected.pollFirst(); id != null; id = connected.pollFirst()) {
            book.connected(id);
        }
        book.search();
    }

    public synchronized AddressBook.Known addresses(long id) {
        return book.known(id);
    }

    /** See {@link Network#locate}. */
    public CompletableFuture<Optional<HostPort>> locate(PeerAddress member) {
        return network.locate(member);
    }

    /** Records that the member has just answered at {@code address}. */
    public synchronized void answered(long id, HostPort address) {
        book.answered(id, address);
    }

    /** Lets a second pass. Node loop. */
    public synchronized void tick() {
        table.forEach((id, peer) -> {
            peer.unreachableSeconds = id == memberId || network.isConnected(id)
                    ? 0
                    : peer.unreachableSeconds + 1;
            if (peer.unreachableSeconds >= FORGET_SECONDS && peer.groups.isEmpty()
                    && peer.heartbeats == null) {
                table.remove(id);
                book.disconnect(id);
                publish();
            } else if (peer.unreachableSeconds >= DOUBT_SECONDS) {
                book.doubt(id);
            }
        });
        if (unstarted.isEmpty()) {
            book.retain(id -> id == memberId || table.containsKey(id));
        }
    }

    /** Records that the disk has {@code group}, which has not started yet. */
    public synchronized void expect(long group) {
        count(group);
        unstarted.add(group);
        publish();
    }

    /** Takes the members in a configuration of {@code group}, and connects to them. Returns whether the caller must save the book. */
    public synchronized boolean configure(long group, List<Member> members) {
        boolean isUnsaved = book.configure(members);
        use(group, members.stream().map(Member::id).toList());
        publish();
        return isUnsaved;
    }

    /** Records that {@code group} starts with these members. Other peers that it has named may be no members, or new ones. */
    public synchronized void start(long group, Collection<Long> members, ConfState applied) {
        count(group);
        table.values().forEach(peer -> peer.groups.remove(group));
        use(group, members);
        unstarted.remove(group);
        recordVoters(group, applied);
        publish();
    }

    /** Records a new membership of {@code group}, which came with the addresses {@code told}. Removed members {@link #leave} later. */
    synchronized void change(long group, ConfState next, List<Member> told, Age age) {
        use(group, AppliedMembership.ids(next));
        book.learn(told, age);
        recordVoters(group, next);
        publish();
    }

    /** Takes addresses that come without a change of members. */
    public synchronized void learn(List<Member> told, Age age) {
        book.learn(told, age);
    }

    private void recordVoters(long group, ConfState confState) {
        if (OnlyVoter.is(memberId, confState)) {
            onlyVoterIn.add(group);
        } else {
            onlyVoterIn.remove(group);
        }
        if (!onlyVoterIn.isEmpty() || unstarted.isEmpty()) {
            book.onlyVoter(!onlyVoterIn.isEmpty());
        }
    }

    private void count(long group) {
        if (firstGroup == null) {
            firstGroup = group;
        } else if (firstGroup != group) {
            becomeShared();
        }
    }

    /** Records that groups come and go on this host. */
    public synchronized void becomeShared() {
        book.becomeShared();
    }

    /** Records that the cluster has one group, and never adds a removed ID again. No later change can then outdate a removal. */
    public synchronized void makeRemovalsFinal() {
        areRemovalsFinal = true;
        publish();
    }

    public boolean areRemovalsFinal() {
        return view.areRemovalsFinal();
    }

    private void use(long group, Collection<Long> members) {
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
            book.learn(List.of(last), Age.UNKNOWN);
        }
        book.connect(member);
    }

    /** Records that {@code group} no longer has {@code member}. Node loop. */
    public synchronized void leave(long group, long member) {
        if (maybeLeaveLast(group, member)) {
            maybeRefuse(member);
            publish();
        }
    }

    /** Takes {@code member} out of {@code group}, and returns whether that was its last group. */
    private boolean maybeLeaveLast(long group, long member) {
        Peer peer = table.get(member);
        boolean wasLast = peer != null && peer.groups.remove(group) && peer.groups.isEmpty();
        if (wasLast) {
            left.add(member);
        }
        return wasLast;
    }

    /** Records that this host no longer has {@code group}. */
    synchronized void forgetGroup(long group) {
        becomeShared();
        unstarted.remove(group);
        table.keySet().forEach(member -> maybeLeaveLast(group, member));
        recordVoters(group, ConfState.EMPTY);
        publish();
    }

    /** Lets the network refuse {@code member}, which was removed from a group, if removals are final. Node loop. */
    public synchronized void maybeRefuse(long member) {
        if (areRemovalsFinal && member != memberId) {
            Peer peer = add(member);
            peer.groups.clear();
            peer.strangerSinceNanos = OptionalLong.empty();
            left.add(member);
            refused.putIfAbsent(member, book.member(member));
            book.remove(member);
            network.removePeer(member);
            publish();
        }
    }

    /** Whether the network refuses {@code member}, because it was removed for good. */
    public boolean isRefused(long member) {
        return view.refused().contains(member);
    }

    /**
     * The members that have left their last group on this host, so that the host can drop its records of them. Empty while a group has not
     * started, because it may have these members.
     */
    public Set<Long> left() {
        return view.left();
    }

    private void publish() {
        Set<Long> all = new TreeSet<>(
                ids(peer -> !peer.groups.isEmpty() || peer.strangerSinceNanos.isPresent()));
        view = new View(ids(peer -> !peer.groups.isEmpty()), Collections.unmodifiableSet(all),
                Set.copyOf(refused.keySet()), unstarted.isEmpty() ? Set.copyOf(left) : Set.of(),
                areRemovalsFinal);
    }

    private List<Long> ids(Predicate<Peer> condition) {
        return table.entrySet().stream()
                .filter(row -> row.getKey() != memberId && condition.test(row.getValue()))
                .map(Map.Entry::getKey).toList();
    }
}
