// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.PeerAddress;
import io.jangada.raftnode.Member;
import io.jangada.wal.disk.Disk;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members of each group of a host. When no group has a peer any more, this class removes it
 * from the network. Thread-safe: one lock.
 */
public final class HostPeers {
    private final Network network;
    private final long memberId;
    private final Disk disk;
    private final Path directory;
    private final Map<Long, Set<Long>> groups = new TreeMap<>();
    private final Set<Long> left = new TreeSet<>();
    /** Groups on the disk that have not started yet, so that their members are unknown. */
    private final Set<Long> unstarted = new TreeSet<>();

    /**
     * Starts without groups.
     *
     * @param directory the directory of the address files
     */
    public HostPeers(Network network, long memberId, Disk disk, Path directory) {
        this.network = network;
        this.memberId = memberId;
        this.disk = disk;
        this.directory = directory;
    }

    /** The file with the addresses of {@code group}. */
    AddressFile file(long group) {
        return new AddressFile(disk, directory, group);
    }

    /** Whether {@code group} had other members when its addresses were written last. */
    public boolean hadOthers(long group) {
        return file(group).read().stream().anyMatch(one -> one.id() != memberId);
    }

    /** Whether this member is the only one of {@code members}. */
    boolean isMember(List<Long> members) {
        return members.equals(List.of(memberId));
    }

    /** Tells the network the addresses of {@code member}. */
    void listensAt(long member, List<HostPort> where) {
        if (member != memberId) {
            network.updatePeer(new PeerAddress(member, where));
        }
    }

    /** Records that the disk has {@code group}, which has not started yet. */
    public synchronized void expect(long group) {
        unstarted.add(group);
    }

    /** Records that {@code group} starts with these members. */
    public synchronized void start(long group, Collection<Long> members) {
        use(group, members);
        unstarted.remove(group);
    }

    /**
     * Records that {@code group} was discarded, and will not start. May write a file: the group's
     * log is no longer needed, even if this member was its only voter.
     */
    public void discarded(long group) {
        AddressFile file = file(group);
        if (file.isOfOnlyVoter()) {
            List<Member> members = file.read();
            file.write(() -> MemberAddresses.encode(members));
        }
        synchronized (this) {
            unstarted.remove(group);
        }
    }

    /** Records that {@code group} has these members. */
    synchronized void use(long group, Collection<Long> members) {
        for (long member : members) {
            left.remove(member);
            groups.computeIfAbsent(member, ignored -> new TreeSet<>()).add(group);
        }
    }

    /** Whether {@code member} has left its last group on this host. */
    public synchronized boolean hasLeft(long member) {
        return left.contains(member);
    }

    /**
     * The members that have left their last group on this host, so that the host can drop its
     * information about them. Empty while a group has not started, because it may have these
     * members.
     */
    public synchronized Set<Long> left() {
        return unstarted.isEmpty() ? Set.copyOf(left) : Set.of();
    }

    /**
     * Removes {@code member} from the network, because no group has it any more. The network then
     * rejects its connections, and it learns that it was removed.
     */
    public synchronized void partFrom(long member) {
        groups.remove(member);
        left.add(member);
        if (member != memberId) {
            network.removePeer(member);
        }
    }

    /** Records that {@code group} no longer has {@code member}. */
    public synchronized void leave(long group, long member) {
        Set<Long> its = groups.get(member);
        if (its != null && its.remove(group) && its.isEmpty()) {
            partFrom(member);
        }
    }
}
