// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.PeerAddress;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides where each member listens, for all groups of a host. No other class gives the network an address.
 *
 * <p><b>The address at which a member has answered stays until the member answers at another one</b> (ADR 37). The network
 * {@linkplain Network#locate looks for} the member after each new connection, and whenever the book hears of another address. It prefers
 * the <em>current</em> address, which these sources decide:
 *
 * <pre>
 * source                                          what it does
 * a configuration, or a change that commits now   replaces it
 * old entries, snapshots, a group's file          fill a gap; otherwise they are a hint
 * the member's own introduction                   is a hint
 * </pre>
 *
 * <p>Nothing tells the age of an old entry. So the hints count only once the member is unreachable: the network then tries them too. If
 * both hints agree, they become current. The member's word alone does not, because a proxy may stand between the hosts.
 * A host with several groups also tries the last four addresses that were replaced since the member's last answer; a restart forgets them.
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

    /** @param rows for the file: each member's current address, and then the one that has worked. Earlier releases use the last. */
    private record Content(Map<Long, List<HostPort>> best, List<Member> rows,
            List<HostPort> ownClaim,
            boolean isOnlyVoter, long changeCount) {
        Bytes encode() {
            return MemberAddresses.encode(rows, isOnlyVoter ? AddressFile.ONLY_VOTER : Bytes.EMPTY);
        }
    }

    /**
     * What the book has about one member.
     *
     * @param current the newest address that this host was given
     * @param working where the member has answered last; empty if it never has
     * @param all both, and all hints
     */
    public record Known(List<HostPort> current, List<HostPort> working, List<HostPort> all) {}

    private static final class Addresses {
        private List<HostPort> current = List.of();
        /** Whether {@link #current} has only filled a gap, so that later entries replace it. */
        private boolean isProvisional = true;
        private List<HostPort> working = List.of();
        private List<HostPort> configured = List.of();
        private List<HostPort> recalled = List.of();
        private List<HostPort> claimed = List.of();
        /** Those that were current since the member's last answer. One group may have named the right one, and the next a wrong one. */
        private List<HostPort> replaced = List.of();
        private boolean isInDoubt;
        private boolean isWanted;
        /** What the network has. */
        private List<HostPort> dialed = List.of();
        /** The addresses of the latest search; empty if another one is due. */
        private List<HostPort> searched = List.of();
        private @Nullable CompletableFuture<Optional<HostPort>> search;
        private List<HostPort> warnedOf = List.of();
    }

    private static final Logger LOGGER = System.getLogger(AddressBook.class.getName());
    private static final int REPLACED_MAX = 4;

    private final long memberId;
    private final Network network;
    private final AddressFile file;
    private final Executor fileWork;
    private final Map<Long, Addresses> members = new TreeMap<>();
    /** The members whose search may be due or open. */
    private final Set<Long> unsettled = new TreeSet<>();
    private boolean isShared;
    private boolean isOnlyVoter;
    private long changeCount;
    private long lastAddressChange;
    /** Written with each change, read by all. */
    private volatile Content content = new Content(Map.of(), List.of(), List.of(), false, 0);
    /** Written under the file's lock, read by all. */
    private volatile long savedCount;

    /** Reads {@code file}. */
    public AddressBook(long memberId, Network network, AddressFile file, Executor fileWork) {
        this.memberId = memberId;
        this.network = network;
        this.file = file;
        this.fileWork = fileWork;
        for (Member member : file.read()) {
            if (members.containsKey(member.id())) {
                of(member.id()).working = member.addresses();
            } else {
                of(member.id()).current = member.addresses();
                of(member.id()).isProvisional = member.addresses().isEmpty();
            }
        }
        isOnlyVoter = file.isOfOnlyVoter();
        publish();
    }

    /** The IDs of all members in the book. */
    public List<Long> ids() {
        return List.copyOf(content.best().keySet());
    }

    /** The member {@code id}; without addresses if the book has none. */
    public Member member(long id) {
        return new Member(id, content.best().getOrDefault(id, List.of()));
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
                // A stored group's configuration repeats the address that has worked. An announced one must survive that.
                boolean isNews = known.isProvisional || !addresses.equals(known.working);
                replace(known, isNews ? addresses : known.current);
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

    Known known(long id) {
        Addresses known = members.getOrDefault(id, new Addresses());
        return new Known(known.current, known.working, all(known));
    }

    /** Records that the host has several groups, which may disagree about an address. */
    void becomeShared() {
        isShared = true;
    }

    /** Records a new connection to the member, which may be at another address than the last. */
    void connected(long id) {
        Addresses known = members.get(id);
        if (known != null) {
            known.searched = List.of();
            unsettled.add(id);
        }
    }

    /** Begins the searches that are due, and takes the results of those that have ended. */
    void search() {
        for (long id : List.copyOf(unsettled)) {
            unsettled.remove(id);
            if (members.containsKey(id)) {
                search(id, of(id));
            }
        }
    }

    private void search(long id, Addresses known) {
        if (known.search == null && (id == memberId || network.isConnected(id))
                && !all(known).isEmpty() && !all(known).equals(known.searched)) {
            known.searched = all(known);
            known.search = network.locate(new PeerAddress(id, known.searched));
        }
        CompletableFuture<Optional<HostPort>> search = known.search;
        if (search == null) {
            return;
        }
        unsettled.add(id);
        if (search.isDone()) {
            known.search = null;
            if (all(known).equals(known.searched)) {
                search.join().ifPresentOrElse(address -> found(id, known, address),
                        () -> notFound(id, known));
            } else { // The result is outdated. Another search is due, even if the hints change back.
                known.searched = List.of();
            }
        }
    }

    private void found(long id, Addresses known, HostPort address) {
        if (!known.current.isEmpty() && !known.current.contains(address)
                && !known.current.equals(known.warnedOf)) {
            known.warnedOf = known.current;
            LOGGER.log(Level.WARNING,
                    "member " + Long.toHexString(id) + " responds at " + address
                            + ", not at its configured address "
                            + known.current
                            + ": correct its address with Membership.update and in GroupConfig.members");
        }
        answered(id, address);
    }

    /* If the member runs, then the network cannot tell where. A host behind NAT may not reach itself. */
    private void notFound(long id, Addresses known) {
        if (!known.working.isEmpty() && (id == memberId || network.isConnected(id))) {
            setWorking(id, known, List.of());
        }
    }

    /** Records that the member has just answered at {@code address}. */
    void answered(long id, HostPort address) {
        Addresses known = of(id);
        List<HostPort> its = Stream.of(known.current, known.working)
                .filter(list -> list.contains(address))
                .findFirst().orElse(List.of(address));
        known.replaced = List.of();
        setWorking(id, known, its);
        known.search = null;
        known.searched = all(known);
    }

    private void setWorking(long id, Addresses known, List<HostPort> addresses) {
        if (!addresses.equals(known.working)) {
            known.working = addresses;
            changeCount++;
        }
        publish();
        saveLater();
        dial(id, known);
    }

    /** Records that the member is unreachable. */
    void doubt(long id) {
        Addresses known = members.get(id);
        if (known != null && (!known.current.isEmpty() || hasOnlyClaim(id, known))) {
            known.isInDoubt = true;
            dial(id, known);
        }
    }

    /* A crash can lose the addresses that a snapshot has brought. But the application may also tell the network where the member is. */
    private boolean hasOnlyClaim(long id, Addresses known) {
        return !known.claimed.isEmpty()
                && network.stats().stream().noneMatch(peer -> peer.id() == id);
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
        if (members.keySet().removeIf(id -> !isNeeded.test(id))) {
            publish();
        }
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
                search(member.id(), of(member.id())); // The present address may have worked since the last tick.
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
            known.replaced = join(List.of(known.current, known.replaced)).stream()
                    .limit(REPLACED_MAX).toList();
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
        unsettled.add(id);
        List<HostPort> wanted = join(
                List.of(known.working, known.isInDoubt ? all(known) : known.current));
        if (known.isWanted && id != memberId && !wanted.isEmpty() && !wanted.equals(known.dialed)) {
            known.dialed = wanted;
            network.updatePeer(new PeerAddress(id, wanted));
        }
    }

    /** In the order of preference. */
    private List<HostPort> all(Addresses known) {
        return join(List.of(known.current, known.working, known.claimed, known.recalled,
                isShared ? known.replaced : List.of()));
    }

    private static List<HostPort> join(List<List<HostPort>> lists) {
        Set<HostPort> joined = new LinkedHashSet<>();
        for (List<HostPort> list : lists) {
            joined.addAll(list);
        }
        return List.copyOf(joined);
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
        Map<Long, List<HostPort>> best = new TreeMap<>();
        List<Member> rows = new ArrayList<>();
        members.forEach((id, known) -> {
            best.put(id, known.current.containsAll(known.working) ? known.current : known.working);
            if (!known.working.isEmpty()) {
                rows.addAll(List.of(new Member(id, known.current), new Member(id, known.working)));
            } else if (!known.current.isEmpty()) {
                rows.add(new Member(id, known.current));
            }
        });
        Addresses own = members.getOrDefault(memberId, new Addresses());
        content = new Content(best, rows, join(List.of(own.current, own.configured, own.working)),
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
