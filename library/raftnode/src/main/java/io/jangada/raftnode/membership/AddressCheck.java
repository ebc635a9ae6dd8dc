// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.network.HostPort;
import io.jangada.network.PeerAddress;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.peers.AddressBook;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.state.MembershipView;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a call with an address that contradicts one that works. This only tells the caller: the {@link AddressBook} of each host protects
 * itself. Belongs to the node loop.
 */
final class AddressCheck implements MembershipStep {
    /** What a call says about its address. */
    enum Claim {
        /** The member is there, unless it has yet to start for the first time. */
        PRESENT,
        /** The member is there, or is down and will return there. */
        ANNOUNCED
    }

    private final Member given;
    private final Claim claim;
    private final Peers peers;
    /** Advances the call. Any thread. */
    private final Runnable resume;
    private @Nullable CompletableFuture<Optional<HostPort>> search;

    AddressCheck(Member given, Claim claim, Peers peers, Runnable resume) {
        this.given = given;
        this.claim = claim;
        this.peers = peers;
        this.resume = resume;
    }

    @Override
    public Verdict advance(MembershipView view) {
        AddressBook.Known known = peers.addresses(given.id());
        if (search == null) {
            if (given.addresses().isEmpty() || given.addresses().containsAll(known.all())) {
                return MembershipSteps.NEXT;
            }
            search = peers.locate(new PeerAddress(given.id(),
                    Stream.of(given.addresses(), known.working(), known.all()).flatMap(List::stream)
                            .distinct().toList()));
            if (!search.isDone()) {
                var _ = search.thenRun(resume);
            }
        }
        if (!search.isDone()) {
            return MembershipSteps.WAIT;
        }
        return search.join().map(address -> found(view, address))
                .orElseGet(() -> notFound(view, known.working()));
    }

    private Verdict found(MembershipView view, HostPort address) {
        peers.answered(given.id(), address);
        return given.addresses().contains(address)
                ? MembershipSteps.NEXT
                : refused(view, "responds at " + address);
    }

    /* The ID of a host that is in no group any more may return anywhere. */
    private Verdict notFound(MembershipView view, List<HostPort> working) {
        boolean contradicts = claim == Claim.PRESENT && peers.members().contains(given.id())
                && !working.isEmpty() && Collections.disjoint(working, given.addresses());
        return contradicts
                ? refused(view, "last responded at " + working)
                : MembershipSteps.NEXT;
    }

    private Verdict refused(MembershipView view, String fact) {
        return MembershipSteps.refused(ChangeRefusal.UNKNOWN_MEMBER, view,
                "member " + Long.toHexString(given.id()) + " " + fact + ", and does not respond at "
                        + given.addresses()
                        + ": correct the address, or first restart the member at the new one");
    }
}
