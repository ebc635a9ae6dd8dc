// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.Credential;
import io.jangada.server.internal.auth.Tokens;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.scheduler.Scheduler;
import io.netty.channel.Channel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Connects the clients' connections with the scheduler, and finds the users of their calls. Thread-safe. */
public final class ClientChannels {
    private final Scheduler scheduler;
    private final AuthStore auth;
    private final boolean certificatesAreUsers;
    /** Written once by the starting thread, before the member serves; read by the Netty loops. */
    private volatile @Nullable Tokens tokens;

    /** {@code certificatesAreUsers} says whether a common name is a user while authentication is on. */
    public ClientChannels(Scheduler scheduler, AuthStore auth, boolean certificatesAreUsers) {
        this.scheduler = scheduler;
        this.auth = auth;
        this.certificatesAreUsers = certificatesAreUsers;
    }

    /** From now on, {@code value} names the users of tokens. */
    public void resolveWith(Tokens value) {
        tokens = value;
    }

    /** Schedules the calls of a new connection. On its loop. */
    public void add(Channel channel) {
        ClientChannel.attach(channel, scheduler, this);
    }

    boolean hasUsers() {
        return auth.state().enabled();
    }

    /** The user that {@code credential} proves. This only decides whose turn a call takes, and permits nothing. */
    Optional<String> user(Credential credential) {
        Tokens known = tokens;
        return switch (credential) {
            case Credential.None _ -> Optional.empty();
            case Credential.CommonName(String name) ->
                certificatesAreUsers && !name.isEmpty() ? Optional.of(name) : Optional.empty();
            case Credential.Token(String text) -> known != null
                    && known.resolve(text,
                            auth.state()) instanceof Tokens.Known(Caller caller)
                                    ? Optional.of(caller.user())
                                    : Optional.empty();
        };
    }
}
