// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.PeerAddress;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;

/**
 * Tries a member's addresses in their order, until the member answers at one. Belongs to its event loop.
 *
 * <p>A normal handshake would replace the stream that is open to that member. So the probe names the member as its sender too. Every
 * release refuses that with {@link Acceptor#OWN_ID}, but only after TLS, the cluster's ID and the recipient's ID have passed.
 */
final class AddressProbe implements Dialer.Attempt {
    private final PeerAddress member;
    private final Predicate<HostPort> isInUse;
    private final Dialer dialer;
    private final EventLoop loop;
    private final Patience patience;
    private final CompletableFuture<Optional<HostPort>> found = new CompletableFuture<>();
    private final StringJoiner failures = new StringJoiner("; ");
    private int position;

    /** @param isInUse whether an address is known to lead to the member now, so that it needs no connection */
    AddressProbe(PeerAddress member, Predicate<HostPort> isInUse, Dialer dialer, EventLoop loop,
            Patience patience) {
        this.member = member;
        this.isInUse = isInUse;
        this.dialer = dialer;
        this.loop = loop;
        this.patience = patience;
    }

    /** Any thread may call this, once. */
    CompletableFuture<Optional<HostPort>> start() {
        try {
            if (isInUse.test(address())) {
                found.complete(Optional.of(address()));
            } else {
                loop.execute(this::tryAddress);
            }
        } catch (RejectedExecutionException _) {
            found.complete(Optional.empty());
        }
        return found;
    }

    /** Why the addresses have failed. Any thread may call this once the probe has ended. */
    String failures() {
        return failures.toString();
    }

    private void tryAddress() {
        if (position == member.addresses().size()) {
            found.complete(Optional.empty());
        } else if (isInUse.test(address())) {
            found.complete(Optional.of(address()));
        } else {
            try {
                dialer.probe(member.id(), address(), loop, this);
            } catch (IllegalArgumentException unusable) { // Such as a socket's path that is none.
                failed(unusable.toString());
            }
        }
    }

    private HostPort address() {
        return member.addresses().get(position);
    }

    @Override
    public void failed(String reason) {
        if (reason.contains(Acceptor.OWN_ID)) {
            found.complete(Optional.of(address()));
        } else {
            failures.add(reason);
            position++;
            tryAddress();
        }
    }

    /* No release does this. The exception closes the connection. */
    @Override
    public Conversation established(Connection connection) {
        found.complete(Optional.of(address()));
        throw new IllegalStateException(
                "protocol error: member " + Long.toHexString(member.id())
                        + " accepted a connection from its own member ID, which it should have refused; please"
                        + " report this error");
    }

    @Override
    public Patience patience() {
        return patience;
    }
}
