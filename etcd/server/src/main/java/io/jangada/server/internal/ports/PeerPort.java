// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.jangada.network.internal.LoggedReasons;
import io.jangada.network.tcp.Admission;
import io.jangada.network.tcp.internal.PeerEncryption;
import io.jangada.network.tcp.internal.PeerHooks;
import io.jangada.raft.model.Bytes;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.text.ScriptMessages;
import io.netty.channel.ChannelHandler;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Adds to the admission of peers the answers and log messages that tools for etcd expect at the peer port. Thread-safe. */
public final class PeerPort implements Admission, PeerHooks {
    private final Admission admission;
    private final PeerEncryption encryption;
    private final Runnable reachedPeer;
    private final long self;
    private final Supplier<Optional<LocalMember>> member;
    private final LoggedReasons mismatches = new LoggedReasons(InstantSource.system());

    /** For the member with the ID {@code self}. {@code member} is empty while it starts. */
    public PeerPort(Admission admission, PeerEncryption encryption, Runnable reachedPeer, long self,
            Supplier<Optional<LocalMember>> member) {
        this.admission = admission;
        this.encryption = encryption;
        this.reachedPeer = reachedPeer;
        this.self = self;
        this.member = member;
    }

    @Override
    public Bytes credential() {
        return admission.credential();
    }

    @Override
    public boolean mustBeChecked() {
        return admission.mustBeChecked();
    }

    @Override
    public Verdict admit(long peer, Bytes credential) {
        return admission.admit(peer, credential);
    }

    @Override
    public Optional<PeerEncryption> encryption() {
        return Optional.of(encryption);
    }

    @Override
    public Optional<ChannelHandler> http(Consumer<String> refused) {
        return Optional.of(new PeerRequest(member, refused));
    }

    @Override
    public void established(long peer) {
        reachedPeer.run();
        ScriptMessages.established(self, peer);
    }

    /* As in etcd, the member list alone decides: an operator updates a peer URL first, and then restarts the member there. */
    @Override
    public boolean locatesMembers() {
        return false;
    }

    @Override
    public void mistakenFor(long peer, long wanted) {
        if (mismatches.add("member " + wanted)) {
            ScriptMessages.memberIdMismatch(self, peer, wanted);
        }
    }

    @Override
    public void foundOtherCluster(long peer) {
        if (mismatches.add("cluster of " + peer)) {
            ScriptMessages.clusterIdMismatch(self, peer);
        }
    }
}
