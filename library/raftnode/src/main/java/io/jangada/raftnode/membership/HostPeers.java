// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.PeerAddress;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.Member;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members of each group of a host.
 *
 * <p>On a host with one group, the network refuses a peer that has left the group, and so tells it of its removal. A <em>shared</em> host,
 * which has or had several groups, refuses nobody. A group that lags or is stopped here may have added that peer, which may even lead it.
 *
 * <p>Thread-safe: one lock, not held while a file is written.
 */
public final class HostPeers {
    private final Network network;
    private final long memberId;
    private final Disk disk;
    private final Path directory;
    private final AddressBook book;
    /** By member, the groups that have it. */
    private final Map<Long, Set<Long>> groups = new TreeMap<>();
    private final Set<Long> left = new TreeSet<>();
    /** The peers that the network refuses, with their last addresses. */
    private final Map<Long, List<HostPort>> refused = new TreeMap<>();
    /** Groups on the disk that have not started yet, so that their members are unknown. */
    private final Set<Long> unstarted = new TreeSet<>();
    private final Set<Long> onlyVoterIn = new TreeSet<>();
    private @Nullable Long firstGroup;
    private boolean isShared;

    /**
     * Starts without groups. Reads the disk.
     *
     * @param directory the directory of the address files
     */
    public HostPeers(Network network, long memberId, Disk disk, Path directory) {
        this.network = network;
        this.memberId = memberId;
        this.disk = disk;
        this.directory = directory;
        book = new AddressBook(AddressFile.ofHost(disk, directory));
    }

    public AddressBook book() {
        return book;
    }

    /** The file with the addresses of {@code group}. */
    AddressFile file(long group) {
        return new AddressFile(disk, directory, group);
    }

    /** Whether {@code group} had other members when its addresses were written last. */
    public boolean hadOthers(long group) {
        return file(group).read().stream().anyMatch(one -> one.id() != memberId);
    }

    /** This member and the other members of a stored group, whose log begins with {@code marked}. Reads the disk. */
    public List<Member> storedMembers(long group, ConfState marked) {
        List<Member> written = file(group).read();
        return withAddresses(written.isEmpty()
                ? GroupPeers.ids(marked).stream().map(id -> new Member(id, List.of())).toList()
                : written);
    }

    /** This member and {@code members}, in the order of their IDs, with the latest addresses. */
    public List<Member> withAddresses(List<Member> members) {
        Map<Long, Member> all = new TreeMap<>(Map.of(memberId, new Member(memberId, List.of())));
        members.forEach(one -> all.put(one.id(), one));
        return all.values().stream().map(one -> book.find(one.id()).orElse(one)).toList();
    }

    /** Tells the network the addresses of {@code member}, if there are any. */
    public void listensAt(long member, List<HostPort> where) {
        if (member != memberId && !where.isEmpty()) {
            network.updatePeer(new PeerAddress(member, where));
        }
    }

    /** Records that the disk has {@code group}, which has not started yet. */
    public synchronized void expect(long group) {
        count(group);
        unstarted.add(group);
    }

    /** Records that {@code group} starts with these members. */
    public synchronized void start(long group, Collection<Long> members) {
        count(group);
        use(group, members);
        unstarted.remove(group);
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
        refused.forEach(this::listensAt);
        refused.clear();
    }

    public synchronized boolean isShared() {
        return isShared;
    }

    /** Records the voters of {@code group}. Returns whether the caller must save the {@link #book}. */
    synchronized boolean voters(long group, ConfState confState) {
        if (isOnlyVoter(confState)) {
            onlyVoterIn.add(group);
            return book.onlyVoter(true);
        }
        onlyVoterIn.remove(group);
        return onlyVoterIn.isEmpty() && unstarted.isEmpty() && book.onlyVoter(false);
    }

    boolean isOnlyVoter(ConfState confState) {
        return !confState.isJoint() && confState.voters().equals(List.of(memberId));
    }

    /** Records that {@code group} was discarded. May write files: its log is no longer needed, even if this member was its only voter. */
    public void discarded(long group) {
        AddressFile file = file(group);
        if (file.isOfOnlyVoter()) {
            List<Member> members = file.read();
            file.write(() -> MemberAddresses.encode(members));
        }
        forget(group);
    }

    /** Records that {@code group} was destroyed, and deletes its file. */
    public void destroyed(long group) throws IOException {
        file(group).delete();
        forget(group);
    }

    private void forget(long group) {
        synchronized (this) {
            becomeShared();
            unstarted.remove(group);
            List.copyOf(groups.keySet()).forEach(member -> leave(group, member));
            voters(group, ConfState.EMPTY);
        }
        book.save();
    }

    /** Records that {@code group} has these members. */
    synchronized void use(long group, Collection<Long> members) {
        for (long member : members) {
            left.remove(member);
            refused.remove(member);
            groups.computeIfAbsent(member, ignored -> new TreeSet<>()).add(group);
        }
    }

    /** Whether the network refuses {@code member}, because it has left this host's only group. */
    public synchronized boolean hasLeft(long member) {
        return refused.containsKey(member);
    }

    /**
     * The members that have left their last group on this host, so that the host can drop its
     * information about them. Empty while a group has not started, because it may have these
     * members.
     */
    public synchronized Set<Long> left() {
        return unstarted.isEmpty() ? Set.copyOf(left) : Set.of();
    }

    /** Lets the network refuse {@code member}, which was removed from a group. Returns false, and does nothing, if this host is shared. */
    public synchronized boolean maybeRefuse(long member) {
        if (isShared) {
            return false;
        }
        groups.remove(member);
        left.add(member);
        if (member != memberId) {
            refused.putIfAbsent(member, book.find(member).map(Member::addresses).orElse(List.of()));
            book.remove(member);
            network.removePeer(member);
        }
        return true;
    }

    /** Records that {@code group} no longer has {@code member}. */
    public synchronized void leave(long group, long member) {
        Set<Long> its = groups.get(member);
        if (its != null && its.remove(group) && its.isEmpty() && !maybeRefuse(member)) {
            groups.remove(member);
            left.add(member);
        }
    }
}
