// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.auth;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.door.EventQueue;
import io.jangada.server.internal.door.Permit;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.ApiMethod.Checked;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The permit of one call: its credential, and the last decision about it. Thread-safe: one lock. */
final class CallPermit implements Permit {
    private final AccessGuard guard;
    private final Barrier barrier;
    private final ApiMethod method;
    private final MethodType type;
    private final Credential credential;
    private final Supplier<String> address;
    /** Written with the lock; read by any thread. */
    private volatile Caller caller = Caller.ANONYMOUS;
    /* The needs of the last permitted request, and the state by which it was permitted. */
    private Need need = RequestNeeds.NOTHING;
    private @Nullable AuthState decidedBy;
    private @Nullable EtcdError refusalInStream;

    CallPermit(AccessGuard guard, Barrier barrier, ApiMethod method, MethodType type,
            Credential credential,
            Supplier<String> address) {
        this.guard = guard;
        this.method = method;
        this.barrier = barrier;
        this.type = type;
        this.credential = credential;
        this.address = address;
    }

    Credential credential() {
        return credential;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public Caller renewedCaller() {
        return guard.renewed(credential, caller, guard.state());
    }

    @Override
    public synchronized Permit snapshot() {
        CallPermit copy = new CallPermit(guard, barrier, method, type, credential, address);
        copy.caller = caller;
        copy.need = need;
        copy.decidedBy = decidedBy;
        copy.refusalInStream = refusalInStream;
        return copy;
    }

    @Override
    public String address() {
        return address.get();
    }

    @Override
    public Optional<EtcdError> refusalOfCall() {
        return method.permission() == ApiMethod.Permission.NOBODY
                ? Optional.of(EtcdError.PERMISSION_DENIED)
                : Optional.empty();
    }

    @Override
    public void check(Object request, EventQueue events, Runnable pass, Consumer<EtcdError> end) {
        new Check((MessageLite) request, events, pass, end).decide();
    }

    @Override
    public synchronized Optional<EtcdError> refusalInStream() {
        return Optional.ofNullable(refusalInStream);
    }

    @Override
    public Optional<EtcdError> refusalOfResponse(Object response) {
        if (method.checked() != Checked.RESPONSES) {
            return Optional.empty();
        }
        Optional<EtcdError> refusal = refusalAfterChange();
        Need told = RequestNeeds.told((MessageLite) response);
        if (refusal.isPresent() || told instanceof Need.Nothing) {
            return refusal;
        }
        AuthState state = guard.state();
        return guard.refusal(state, guard.renewed(credential, caller, state), told);
    }

    @Override
    public synchronized Optional<EtcdError> refusalOfWait() {
        return method.checked() == Checked.WAITING
                ? guard.refusal(credential, caller, need)
                : Optional.empty();
    }

    /* A stream continues as long as its caller has the permission, at any revision. A unary answer also needs a credential that is
     * valid at the current revision (etcd: doSerialize). */
    @Override
    public synchronized Optional<EtcdError> refusalAfterChange() {
        AuthState state = guard.state();
        if (state == decidedBy || decidedBy == null) {
            return Optional.empty();
        }
        Optional<EtcdError> refusal = switch (method.checked()) {
            case ONCE, IN_STREAM -> Optional.empty();
            case WAITING -> refusalOfWait();
            case RESPONSES -> guard.refusal(state,
                    type == MethodType.UNARY
                            ? guard.renewed(credential, caller, state)
                            : caller.at(state.revision()),
                    need);
        };
        if (refusal.isEmpty()) {
            decidedBy = state;
        }
        return refusal;
    }

    private synchronized void permitted(Caller known, Need needed, AuthState state) {
        caller = known;
        need = needed;
        decidedBy = state;
        refusalInStream = null;
    }

    private synchronized void show(Caller shown, @Nullable EtcdError error) {
        caller = shown;
        refusalInStream = error;
    }

    /** The decision on one request. It may wait once for the member to catch up. For one thread at a time. */
    private final class Check {
        private final MessageLite request;
        private final EventQueue events;
        private final Runnable pass;
        private final Consumer<EtcdError> end;
        private boolean hasWaited;

        Check(MessageLite request, EventQueue events, Runnable pass, Consumer<EtcdError> end) {
            this.request = request;
            this.events = events;
            this.pass = pass;
            this.end = end;
        }

        void decide() {
            AuthState state = guard.state();
            // A call that is checked again keeps its need, since authentication may be on by then.
            Need needed = state.enabled() || method.checked() != Checked.ONCE
                    ? need()
                    : RequestNeeds.NOTHING;
            if (!state.enabled() || needed instanceof Need.Nothing) {
                permitted(Caller.ANONYMOUS, needed, state);
                pass.run();
                return;
            }
            switch (guard.resolve(credential, state)) {
                case Tokens.Known(Caller known) -> decideFor(known, needed, state);
                case Tokens.Unknown ignored -> refuse(EtcdError.INVALID_AUTH_TOKEN);
                case Tokens.Later ignored -> refuseUnlessBehind(EtcdError.INVALID_AUTH_TOKEN);
            }
        }

        private Need need() {
            return switch (method.permission()) {
                case ANYONE -> RequestNeeds.NOTHING;
                case ANY_USER -> RequestNeeds.ANY_USER;
                case BY_REQUEST -> RequestNeeds.of(request);
                case ROOT -> RequestNeeds.ROOT;
                case NOBODY ->
                    throw new IllegalStateException("a call of " + method.name() + " has begun");
            };
        }

        private void decideFor(Caller known, Need needed, AuthState state) {
            EtcdError refusal = guard.refusal(state, known, needed).orElse(null);
            if (refusal == null) {
                permitted(known, needed, state);
                pass.run();
            } else if (refusal == EtcdError.PERMISSION_DENIED
                    && RequestNeeds.isLinearizable(needed)) {
                refuseUnlessBehind(refusal);
            } else {
                refuse(refusal);
            }
        }

        private void refuseUnlessBehind(EtcdError refusal) {
            if (hasWaited) {
                refuse(refusal);
                return;
            }
            hasWaited = true;
            events.hold();
            barrier.await(() -> events.release(this::decide),
                    error -> events.release(() -> failed(error)));
        }

        /* The error UNAVAILABLE ends the stream, and the client goes to another member. That one may already know the token. */
        private void failed(EtcdError error) {
            if (error.status().getCode() == Status.Code.UNAVAILABLE) {
                end.accept(error);
            } else {
                refuse(error);
            }
        }

        private void refuse(EtcdError error) {
            if (method.checked() == Checked.IN_STREAM) {
                Caller before = caller;
                show(Caller.ANONYMOUS, error);
                pass.run();
                show(before, null);
            } else {
                end.accept(error);
            }
        }
    }
}
