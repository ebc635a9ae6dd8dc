// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.server.admission.internal.CallPermit;
import io.jangada.server.admission.internal.FrontDoor;
import io.jangada.server.admission.internal.MemberState;
import io.jangada.server.admission.internal.OpenStreams;
import io.jangada.server.auth.internal.ConsoleCertificate;
import io.jangada.server.call.internal.Permit;
import io.jangada.server.call.internal.RequestContext;
import io.jangada.server.call.internal.Timing;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides who a caller is, and whether that caller has a permission. The front door asks it about each request. Services ask again if they
 * answer later. Thread-safe.
 */
public final class AccessGuard implements ServerInterceptor {
    private final AuthStore auth;
    private final MvccStore store;
    private final Tokens tokens;
    private final Barrier barrier;
    private final Function<ServerCall<?, ?>, Optional<String>> commonName;
    /** Only for the calls that pass this guard as an interceptor. Guarded by this object's lock. */
    @Deprecated
    private @Nullable FrontDoor intercepting;

    /**
     * A guard for the data in {@code store}.
     *
     * @param barrier waits until this member has applied all committed entries
     * @param commonName the common name of the client certificate, if it may identify a call's user
     */
    public AccessGuard(AuthStore auth, MvccStore store, Tokens tokens, Barrier barrier,
            Function<ServerCall<?, ?>, Optional<String>> commonName) {
        this.auth = auth;
        this.store = store;
        this.tokens = tokens;
        this.barrier = barrier;
        this.commonName = commonName;
    }

    /**
     * Checks the permission for each request of the call. Refuses unknown methods.
     *
     * @deprecated a member checks permissions at its front door; this serves programs that wire the services themselves
     */
    @Deprecated
    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        return door().intercept(call, headers, next);
    }

    @Deprecated
    private synchronized FrontDoor door() {
        if (intercepting == null) {
            intercepting = new FrontDoor(MemberState.SERVING, this::ambientPermit,
                    Timing.Source.NONE, new OpenStreams());
        }
        return intercepting;
    }

    @Deprecated
    private Permit ambientPermit(ApiMethod method, ServerCall<?, ?> call, Metadata headers,
            Timing unused) {
        Optional<String> told = ClientAddress.fromHeader();
        return new CallPermit(this, barrier, method, call.getMethodDescriptor().getType(),
                Credential.of(headers, commonName.apply(call)),
                () -> told.orElseGet(() -> CallPermit.address(call)));
    }

    /**
     * The reason to refuse the request that this thread handles. Only the Watch service needs it, since it reports refusals within its
     * stream. Other services never see refused requests.
     *
     * @deprecated a member passes the context of a call as an argument; this serves programs that wire the services themselves
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public static Optional<EtcdError> currentRefusal() {
        return RequestContext.ambient().permit().refusalInStream();
    }

    /**
     * Ends the intercepted streams whose caller has lost the permission. Call it after users or roles have changed; any thread.
     *
     * @deprecated a member checks permissions at its front door; this serves programs that wire the services themselves
     */
    @Deprecated
    public void lookAgain() {
        door().streams().endUnpermitted();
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
            case Tokens.Later ignored when mayWait -> barrier.await(
                    () -> identify(credential, false, known, refused), refused);
            case Tokens.Later ignored -> refused.accept(EtcdError.INVALID_AUTH_TOKEN);
            case Tokens.Unknown ignored -> refused.accept(EtcdError.INVALID_AUTH_TOKEN);
        }
    }

    /** Whether {@code caller} has the role root, or there are no users. Any thread. */
    public boolean isRoot(Caller caller) {
        return refusal(auth.state(), caller, RequestNeeds.ROOT).isEmpty();
    }

    /**
     * Checks whether the call that this thread handles may still wait. Returns the error if its permission or its token has ended in the
     * meantime. Any thread may use the result.
     *
     * @deprecated a member passes the context of a call as an argument; this serves programs that wire the services themselves
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public Supplier<Optional<EtcdError>> currentStanding() {
        return RequestContext.ambient().permit()::refusalOfWait;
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
            case Credential.None ignored -> new Tokens.Known(Caller.ANONYMOUS);
            case Credential.Token(String text) -> tokens.resolve(text, state.revision());
            case Credential.CommonName(String user) ->
                new Tokens.Known(new Caller(user, state.revision()));
        };
    }

}
