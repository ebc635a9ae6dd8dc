// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.auth;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.jangada.server.auth.Rules.Holds;
import io.jangada.server.auth.Rules.Rule;
import io.jangada.server.calls.internal.EventQueue;
import io.jangada.server.error.EtcdError;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call under the guard's control, with its requests and answers.
 *
 * <p>Both the service and the guard can end it. gRPC's calls do not allow two threads, so a lock protects each step. Answers that the
 * service sends after the end are dropped.
 */
final class GuardedCall<A, B> extends SimpleForwardingServerCall<A, B> {
    private static final Context.Key<Optional<EtcdError>> REFUSAL = Context
            .keyWithDefault("refusal", Optional.empty());

    private static final Context.Key<Supplier<Optional<EtcdError>>> STANDING = Context
            .keyWithDefault("standing", Optional::empty);

    private final AccessGuard guard;
    private final Rule rule;
    private final Credential credential;
    private final Context context;
    private final EventQueue events = new EventQueue();
    private ServerCall.@Nullable Listener<A> service;
    /** The caller of the last permitted request, its needs, and the state by which it was permitted. Guarded by the lock. */
    private Caller caller = Caller.ANONYMOUS;
    private Need need = RequestNeeds.NOTHING;
    private @Nullable AuthState decidedBy;
    private boolean closed;
    /** The context in which the service is called. Only the running event uses it. */
    private Context asCaller;

    GuardedCall(AccessGuard guard, ServerCall<A, B> call, Rule rule, Credential credential) {
        super(call);
        this.guard = guard;
        this.rule = rule;
        this.credential = credential;
        this.context = Context.current().withValues(Credential.Headers.KEY, credential,
                ClientAddress.KEY, call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        this.asCaller = context;
    }

    /** Checks whether the call that this thread handles may still wait; see {@link AccessGuard#currentStanding}. For any thread. */
    static Supplier<Optional<EtcdError>> currentStanding() {
        return STANDING.get();
    }

    /** The reason to refuse the request that this thread handles, if its service reports refusals itself. */
    static Optional<EtcdError> currentRefusal() {
        return REFUSAL.get();
    }

    ServerCall.Listener<A> start(Metadata headers, ServerCallHandler<A, B> next) {
        Context before = context.attach();
        ServerCall.Listener<A> started;
        try {
            started = next.startCall(this, headers);
        } finally {
            context.detach(before);
        }
        synchronized (this) {
            service = started;
        }
        if (isLasting()) {
            guard.opened(this);
        }
        return new Incoming(started);
    }

    /** Whether the guard checks this call whenever users or roles change. */
    private boolean isLasting() {
        return rule.holds() == Holds.WHILE_WAITING || (rule.holds() == Holds.WHILE_ANSWERED
                && getMethodDescriptor().getType() != MethodType.UNARY);
    }

    private void leaveGuard() {
        if (isLasting()) {
            guard.closed(this);
        }
    }

    private final class Incoming extends ServerCall.Listener<A> {
        private final ServerCall.Listener<A> to;

        Incoming(ServerCall.Listener<A> to) {
            this.to = to;
        }

        @Override
        public void onMessage(A message) {
            events.run(() -> decide(to, message, true));
        }

        @Override
        public void onHalfClose() {
            events.run(() -> asCaller.run(to::onHalfClose));
        }

        @Override
        public void onReady() {
            events.run(() -> asCaller.run(to::onReady));
        }

        @Override
        public void onCancel() {
            events.run(() -> {
                leaveGuard();
                asCaller.run(to::onCancel);
            });
        }

        @Override
        public void onComplete() {
            events.run(() -> {
                leaveGuard();
                asCaller.run(to::onComplete);
            });
        }
    }

    private void decide(ServerCall.Listener<A> to, A message, boolean mayWait) {
        AuthState state = guard.state();
        // A call that is checked again keeps its need, since authentication may be on by then.
        Need needed = state.enabled() || rule.holds() != Holds.ONCE
                ? rule.need().apply((MessageLite) message)
                : RequestNeeds.NOTHING;
        if (!state.enabled() || needed instanceof Need.Nothing) {
            letIn(to, message, Caller.ANONYMOUS, needed, state);
            return;
        }
        switch (guard.resolve(credential, state)) {
            case Tokens.Known(Caller known) -> {
                EtcdError refusal = guard.refusal(state, known, needed).orElse(null);
                if (refusal == null) {
                    letIn(to, message, known, needed, state);
                } else if (mayWait && refusal == EtcdError.PERMISSION_DENIED
                        && RequestNeeds.isLinearizable(needed)) {
                    decideOnceCaughtUp(to, message);
                } else {
                    refuse(to, message, refusal);
                }
            }
            case Tokens.Unknown ignored -> refuse(to, message, EtcdError.INVALID_AUTH_TOKEN);
            case Tokens.Later ignored -> {
                if (mayWait) {
                    decideOnceCaughtUp(to, message);
                } else {
                    refuse(to, message, EtcdError.INVALID_AUTH_TOKEN);
                }
            }
        }
    }

    private void decideOnceCaughtUp(ServerCall.Listener<A> to, A message) {
        events.hold();
        guard.await(() -> events.release(() -> decide(to, message, false)),
                error -> events.release(() -> failed(to, message, error)));
    }

    private void letIn(ServerCall.Listener<A> to, A message, Caller known, Need needed,
            AuthState state) {
        synchronized (this) {
            if (closed) {
                return;
            }
            caller = known;
            need = needed;
            decidedBy = state;
        }
        if (rule.holds() == Holds.WHILE_WAITING) {
            asCaller = context.withValues(Caller.KEY, known, STANDING, this::standing);
        } else if (!known.equals(Caller.KEY.get(asCaller))) {
            asCaller = context.withValue(Caller.KEY, known);
        }
        asCaller.run(() -> to.onMessage(message));
    }

    /* The error UNAVAILABLE ends the stream, and the client goes to another member. That one may already know the token. */
    private void failed(ServerCall.Listener<A> to, A message, EtcdError error) {
        if (error.status().getCode() == Status.Code.UNAVAILABLE) {
            end(error);
        } else {
            refuse(to, message, error);
        }
    }

    private void refuse(ServerCall.Listener<A> to, A message, EtcdError error) {
        if (rule.holds() == Holds.IN_THE_STREAM) {
            context.withValue(REFUSAL, Optional.of(error)).run(() -> to.onMessage(message));
        } else {
            end(error);
        }
    }

    private void end(EtcdError error) {
        ServerCall.Listener<A> ended;
        synchronized (this) {
            ended = service;
            if (closed) {
                return;
            }
            close(error.status(), new Metadata());
        }
        if (ended != null) {
            context.run(ended::onCancel);
        }
    }

    /** Ends the call if its caller has lost the permission. */
    void lookAgain() {
        changedRefusal().ifPresent(this::end);
    }

    /* The token may have expired, even if users and roles have not changed. */
    private synchronized Optional<EtcdError> standing() {
        return guard.refusal(credential, caller, need);
    }

    /* A stream continues as long as its caller has the permission, at any revision. A unary answer also needs a credential that is
     * valid at the current revision (etcd: doSerialize). */
    private synchronized Optional<EtcdError> changedRefusal() {
        AuthState state = guard.state();
        if (state == decidedBy || decidedBy == null) {
            return Optional.empty();
        }
        Optional<EtcdError> refusal = rule.holds() == Holds.WHILE_WAITING
                ? standing()
                : guard.refusal(state, getMethodDescriptor().getType() == MethodType.UNARY
                        ? guard.renewed(credential, caller, state)
                        : caller.at(state.revision()), need);
        if (refusal.isEmpty()) {
            decidedBy = state;
        }
        return refusal;
    }

    private Optional<EtcdError> refusalOfAnswer(B message) {
        Optional<EtcdError> refusal = changedRefusal();
        Need told = RequestNeeds.told((MessageLite) message);
        if (refusal.isPresent() || told instanceof Need.Nothing) {
            return refusal;
        }
        synchronized (this) {
            AuthState state = guard.state();
            return guard.refusal(state, guard.renewed(credential, caller, state), told);
        }
    }

    @Override
    public void sendMessage(B message) {
        Optional<EtcdError> refusal = rule.holds() == Holds.WHILE_ANSWERED
                ? refusalOfAnswer(message)
                : Optional.empty();
        if (refusal.isPresent()) {
            end(refusal.get());
            return;
        }
        synchronized (this) {
            if (!closed) {
                super.sendMessage(message);
            }
        }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            leaveGuard();
            super.close(status, trailers);
        }
    }
}
