// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides who a caller is, and whether that caller has a permission. The front door asks it about each request. Services ask again if they
 * answer later. Thread-safe.
 */
public final class AccessControl {
    private final AuthStore auth;
    private final MvccStore store;
    private final Tokens tokens;
    private final Barrier barrier;

    /**
     * Controls the access to the data in {@code store}.
     *
     * @param barrier waits until this member has applied all committed entries
     */
    public AccessControl(AuthStore auth, MvccStore store, Tokens tokens, Barrier barrier) {
        this.auth = auth;
        this.store = store;
        this.tokens = tokens;
        this.barrier = barrier;
    }

    /**
     * Checks again whether {@code caller} may continue with {@code request}, which was permitted before. Returns the error if not. Any
     * thread.
     */
    public Optional<EtcdError> refusal(Caller caller, MessageLite request) {
        AuthState state = auth.state();
        return refusal(state, caller.at(state.revision()), RequestNeeds.of(request));
    }

    /**
     * Passes the caller that {@code headers} identify to {@code known}, or the error to {@code refused}. The caller needs no permission.
     * If authentication is off, the caller is {@link Caller#ANONYMOUS}. Any thread; must not block.
     */
    public void identify(Metadata headers, Consumer<Caller> known, Consumer<EtcdError> refused) {
        identify(Credential.of(headers, ConsoleCertificate.in(headers)), true, known, refused);
    }

    private void identify(Credential credential, boolean mayWait, Consumer<Caller> known,
            Consumer<EtcdError> refused) {
        AuthState state = auth.state();
        if (!state.enabled()) {
            known.accept(Caller.ANONYMOUS);
            return;
        }
        switch (resolve(credential, state)) {
            case Tokens.Known(Caller caller) -> refusal(state, caller, RequestNeeds.ANY_USER)
                    .ifPresentOrElse(refused, () -> known.accept(caller));
            case Tokens.Later _ when mayWait -> barrier.await(
                    () -> identify(credential, false, known, refused), refused);
            case Tokens.Later _ -> refused.accept(EtcdError.INVALID_AUTH_TOKEN);
            case Tokens.Unknown _ -> refused.accept(EtcdError.INVALID_AUTH_TOKEN);
        }
    }

    /** Whether {@code caller} has the role root, or there are no users. Any thread. */
    public boolean isRoot(Caller caller) {
        return refusal(auth.state(), caller, RequestNeeds.ROOT).isEmpty();
    }

    /** The current users and roles: a new object after each change. Any thread. */
    public AuthState state() {
        return auth.state();
    }

    /** The error if {@code state} does not give {@code caller} the permissions in {@code need}. Any thread. */
    public Optional<EtcdError> refusal(AuthState state, Caller caller, Need need) {
        // The keys are read only on demand: the role root needs none.
        return Decision.refusal(state, caller, need,
                id -> () -> decidingKeys(id, state, caller).iterator());
    }

    /* A lease may have millions of keys, and this runs on an event loop. So one key stands for all that follow it in the same permitted
     * range. The number of reads then depends only on the user's permissions. */
    List<ByteString> decidingKeys(long lease, AuthState state, Caller caller) {
        Optional<Grants> grants = state.grants(caller.user());
        List<ByteString> keys = new ArrayList<>();
        try (ReadView view = store.view()) {
            Optional<ByteString> next = view.firstLeaseKey(lease, ByteString.EMPTY);
            while (next.isPresent()) {
                keys.add(next.get());
                next = grants.flatMap(own -> own.firstLossAfter(keys.getLast()))
                        .flatMap(from -> view.firstLeaseKey(lease, from));
            }
        }
        return keys;
    }

    /** The caller that {@code credential} names in {@code state}; without a credential, {@link Caller#ANONYMOUS}. Any thread. */
    public Tokens.Named resolve(Credential credential, AuthState state) {
        return switch (credential) {
            case Credential.None _ -> new Tokens.Known(Caller.ANONYMOUS);
            case Credential.Token(String text) -> tokens.resolve(text, state);
            case Credential.CommonName(String user) ->
                new Tokens.Known(new Caller(user, state.revision()));
        };
    }
}
