// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.PeerAddress;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Decides where each member listens, for all groups of a host. No other class gives the network an address.
 *
 * <pre>
 * source                                          what it does
 * a configuration, or a change that commits now   replaces the address
 * old entries, snapshots, a group's file          fill a gap; otherwise they are a hint
 * the member's own introduction                   is a hint
 * </pre>
 *
 * <p>Nothing tells the age of an old entry. So the hints count only once the member is unreachable: the network then tries them too. If
 * both hints agree, they replace the address. The member's word alone does not, because a proxy may stand between the hosts.
 *
 * <p>One {@link AddressFile} keeps the book, and whether this member is the only voter of any group. A group whose members never change
 * therefore needs no file.
 *
 * <p>Only {@link Peers} changes the book, under its lock. Any thread may call the public methods, which use the published content.
 */
public final class AddressBook {
    /** Whether addresses are newer than all others. */
    public enum Age {
        NEWEST, UNKNOWN
    }

    private record Content(Map<Long, List<HostPort>> current, List<HostPort> ownClaim,
            boolean isOnlyVoter, long changeCount) {
        Bytes encode() {
            return MemberAddresses.encode(
                    current.entrySet().stream().filter(one -> !one.getValue().isEmpty())
                            .map(one -> new Member(one.getKey(), one.getValue())).toList(),
                    isOnlyVoter ? AddressFile.ONLY_VOTER : Bytes.EMPTY);
        }
    }

    private static final class Addresses {
        private List<HostPort> current = List.of();
        /** Whether {@link #current} has only filled a gap, so that later entries replace it. */
        private boolean isProvisional = true;
        private List<HostPort> configured = List.of();
        private List<HostPort> recalled = List.of();
        private List<HostPort> claimed = List.of();
        private boolean isInDoubt;
        private boolean isWanted;
        /** What the network has. */
        private List<HostPort> dialed = List.of();
    }

    private final long memberId;
    private final Network network;
    private final AddressFile file;
    private final Executor fileWork;
    private final Map<Long, Addresses> members = new HashMap<>();
    private boolean isOnlyVoter;
    private long changeCount;
    private long lastAddressChange;
    /** Written with each change, read by all. */
    private volatile Content content = new Content(Map.of(), List.of(), false, 0);
    /** Written under the file's lock, read by all. */
    private volatile long savedCount;

    /** Reads {@code file}. */
    public AddressBook(long memberId, Network network, AddressFile file, Executor fileWork) {
        this.memberId = memberId;
        this.network = network;
        this.file = file;
        this.fileWork = fileWork;
        for (Member member : file.read()) {
            of(member.id()).current = member.addresses();
            of(member.id()).isProvisional = false;
        }
        isOnlyVoter = file.isOfOnlyVoter();
        publish();
    }

    /** The IDs of all members in the book. */
    public List<Long> ids() {
        return List.copyOf(content.current().keySet());
    }

    /** The member {@code id}; without addresses if the book has none. */
    public Member member(long id) {
        return new Member(id, content.current().getOrDefault(id, List.of()));
    }

    /** This member's word on where it listens. It includes the configured address, because an update may be older than this start. */
    public List<HostPort> ownClaim() {
        return content.ownClaim();
    }

    public List<Member> members(Collection<Long> ids) {
        return ids.stream().map(this::member).toList();
    }

    /**
     * Takes the addresses of a configuration. If it only repeats the last one, a change in between is newer.
     *
     * @return whether the caller must {@link #save} the book
     */
    boolean configure(List<Member> told) {
        change(told, (known, addresses) -> {
            if (!addresses.equals(known.configured)) {
                known.configured = addresses;
                replace(known, addresses);
                publish();
            } else if (!addresses.equals(known.current)) {
                known.recalled = addresses;
            }
        });
        return lastAddressChange > savedCount;
    }

    void learn(List<Member> told, Age age) {
        change(told, (known, addresses) -> {
            if (age == Age.NEWEST) {
                replace(known, addresses);
            } else if (known.isProvisional) {
                set(known, addresses);
            } else if (!addresses.equals(known.current)) {
                known.recalled = addresses;
            }
        });
        saveLater();
    }

    /** Takes the addresses in a member's own introduction. */
    void claimed(Member self) {
        change(List.of(self), (known, addresses) -> known.claimed = addresses);
    }

    /** Records that the member is unreachable. */
    void doubt(long id) {
        Addresses known = members.get(id);
        // Without an address here, the application itself tells the network where the member is.
        if (known != null && !known.current.isEmpty()) {
            known.isInDoubt = true;
            dial(id, known);
        }
    }

    /** Lets the network connect to the member, as soon as the book has an address. */
    void connect(long id) {
        of(id).isWanted = true;
        dial(id, of(id));
    }

    /** Lets the network connect to a peer that is in no group, so that its own word may be all that the book has. */
    void connectToStranger(long id) {
        of(id).isInDoubt = true;
        connect(id);
    }

    /** Ends the attempts to connect to the member. Its address stays. */
    void disconnect(long id) {
        Addresses known = of(id);
        if (!known.dialed.isEmpty()) {
            network.forgetPeer(id);
        }
        known.dialed = List.of();
        known.isWanted = false;
    }

    /** Drops a member; the file follows with the next change. */
    void remove(long id) {
        members.remove(id);
        publish();
    }

    /** Drops all other members; the file follows with the next change. */
    void retain(LongPredicate isNeeded) {
        members.keySet().removeIf(id -> !isNeeded.test(id));
        publish();
    }

    private Addresses of(long id) {
        Addresses known = members.get(id);
        if (known == null) {
            known = new Addresses();
            members.put(id, known);
            publish();
        }
        return known;
    }

    private void change(List<Member> told, BiConsumer<Addresses, List<HostPort>> change) {
        for (Member member : told) {
            if (!member.addresses().isEmpty()) {
                change.accept(of(member.id()), member.addresses());
                dial(member.id(), of(member.id()));
            }
        }
    }

    private void replace(Addresses known, List<HostPort> addresses) {
        if (!addresses.equals(known.current)) {
            known.recalled = List.of();
            known.claimed = List.of();
            known.isInDoubt = false;
        }
        known.isProvisional = false;
        known.dialed = List.of(); // The application may have removed the peer from the network.
        set(known, addresses);
    }

    private void set(Addresses known, List<HostPort> addresses) {
        if (!addresses.equals(known.current)) {
            known.current = addresses;
            lastAddressChange = ++changeCount;
            publish();
        }
    }

    private void dial(long id, Addresses known) {
        List<HostPort> recalled = known.recalled;
        if (known.isInDoubt && !recalled.isEmpty()
                && Collections.indexOfSubList(known.claimed, recalled) == 0
                && Collections.indexOfSubList(known.claimed, known.current) != 0) {
            known.recalled = known.current;
            set(known, recalled);
            saveLater();
        }
        List<HostPort> wanted = known.isInDoubt
                ? Stream.of(known.current, known.claimed, known.recalled).flatMap(List::stream)
                        .distinct().toList()
                : known.current;
        if (known.isWanted && id != memberId && !wanted.equals(known.dialed)) {
            known.dialed = wanted;
            network.updatePeer(new PeerAddress(id, wanted));
        }
    }

    /** Records whether this member is the only voter of any group. */
    void onlyVoter(boolean now) {
        if (now != isOnlyVoter) {
            isOnlyVoter = now;
            changeCount++;
            publish();
            saveLater();
        }
    }

    private void publish() {
        Map<Long, List<HostPort>> current = new TreeMap<>();
        members.forEach((id, known) -> current.put(id, known.current));
        Addresses own = members.getOrDefault(memberId, new Addresses());
        content = new Content(current,
                Stream.of(own.current, own.configured).flatMap(List::stream).distinct().toList(),
                isOnlyVoter, changeCount);
    }

    private void saveLater() {
        if (changeCount > savedCount) {
            fileWork.execute(this::save);
        }
    }

    /** Writes the file if it lacks a change. May block. After a failure, the next call tries again. */
    public void save() {
        synchronized (file) {
            Content now = content;
            if (now.changeCount() > savedCount && file.write(now.encode())) {
                savedCount = now.changeCount();
            }
        }
    }
}
