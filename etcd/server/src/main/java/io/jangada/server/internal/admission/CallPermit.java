// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import com.google.protobuf.MessageLite;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthState;
import io.jangada.server.internal.auth.Barrier;
import io.jangada.server.internal.auth.Credential;
import io.jangada.server.internal.auth.Need;
import io.jangada.server.internal.auth.Need.KeyAccess;
import io.jangada.server.internal.auth.Need.Mode;
import io.jangada.server.internal.auth.Tokens;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.EventQueue;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.call.Timing;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.ApiMethod.Checked;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The permit of one call: its credential, and the last decision about it. Thread-safe: one lock. */
public final class CallPermit implements Permit {
    private static final Need NOTHING = new Need.Nothing();
    private static final Need ANY_USER = new Need.AnyUser();
    private static final Need ROOT = new Need.Root();
    private static final int IPV6_NETWORK_BYTES = 8;

    private final AccessControl access;
    private final Barrier barrier;
    private final ApiMethod method;
    private final MethodType type;
    private final Credential credential;
    private final Supplier<String> address;
    /** Written with the lock; read by any thread. */
    private volatile Caller caller = Caller.ANONYMOUS;
    /* The needs of the last permitted request, and the state by which it was permitted. */
    private Need need = NOTHING;
    private @Nullable AuthState decidedBy;
    private @Nullable EtcdError refusalInStream;
    /** The user of the last request, permitted or not; null if no decision has looked at the credential. */
    private @Nullable String user;

    private CallPermit(AccessControl access, Barrier barrier, ApiMethod method, MethodType type,
            Credential credential, Supplier<String> address) {
        this.access = access;
        this.method = method;
        this.barrier = barrier;
        this.type = type;
        this.credential = credential;
        this.address = address;
    }

    /**
     * The permits for a member's front door.
     *
     * @param barriers returns the barrier for a call, which records a wait in the call's timeline
     * @param commonName the common name of the client certificate, if it may identify a call's user
     */
    public static Permit.Source source(AccessControl access, Function<Timing, Barrier> barriers,
            Function<ServerCall<?, ?>, Optional<String>> commonName) {
        return (method, call, headers, timing) -> new CallPermit(access, barriers.apply(timing),
                method, call.getMethodDescriptor().getType(),
                Credential.of(headers, commonName.apply(call)),
                () -> address(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public synchronized String user() {
        if (user != null) {
            return user;
        }
        AuthState state = access.state();
        return state.enabled()
                && access.resolve(credential, state) instanceof Tokens.Known(Caller known)
                        ? known.user()
                        : "";
    }

    @Override
    public Caller renewedCaller() {
        return renewed(access.state());
    }

    @Override
    public String address() {
        return address.get();
    }

    /** For IPv6 it is the network, since one client may use all of its addresses. Empty without a network address, as on a Unix socket. */
    static String address(@Nullable SocketAddress client) {
        if (!(client instanceof InetSocketAddress at) || at.isUnresolved()) {
            return "";
        }
        InetAddress host = at.getAddress();
        return host instanceof Inet6Address
                ? HexFormat.of().formatHex(host.getAddress(), 0, IPV6_NETWORK_BYTES)
                : host.getHostAddress();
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
        Need told = Need.toSee((MessageLite) response);
        if (refusal.isPresent() || told instanceof Need.Nothing) {
            return refusal;
        }
        AuthState state = access.state();
        return access.refusal(state, renewed(state), told);
    }

    @Override
    public synchronized Optional<EtcdError> refusalOfWait() {
        if (method.checked() != Checked.WAITING) {
            return Optional.empty();
        }
        AuthState state = access.state();
        return state.enabled() && access.resolve(credential, state) instanceof Tokens.Unknown
                ? Optional.of(EtcdError.INVALID_AUTH_TOKEN)
                : access.refusal(state, caller.at(state.revision()), need);
    }

    /* A stream continues as long as its caller has the permission, at any revision. A unary answer also needs a credential that is
     * valid at the current revision (etcd: doSerialize). */
    @Override
    public synchronized Optional<EtcdError> refusalAfterChange() {
        AuthState state = access.state();
        if (state == decidedBy || decidedBy == null) {
            return Optional.empty();
        }
        Optional<EtcdError> refusal = switch (method.checked()) {
            case ONCE, IN_STREAM -> Optional.empty();
            case WAITING -> refusalOfWait();
            case RESPONSES -> access.refusal(state,
                    type == MethodType.UNARY
                            ? renewed(state)
                            : caller.at(state.revision()),
                    need);
        };
        if (refusal.isEmpty()) {
            decidedBy = state;
        }
        return refusal;
    }

    /**
     * Identifies the caller again if users or roles have changed. A certificate and a valid simple token get the revision of
     * {@code state}. A JWT and a token that has ended keep their old revision, which permits no read of keys.
     */
    private Caller renewed(AuthState state) {
        Caller last = caller;
        boolean isOld = last.authRevision() != 0 && last.authRevision() != state.revision();
        return isOld && access.resolve(credential, state) instanceof Tokens.Known(Caller known)
                ? known
                : last;
    }

    /**
     * Whether only the current state may deny {@code need}: the request writes, or depends on the keys of a lease. It needs the leader
     * anyway, while a serializable read may be meant for a member without one.
     */
    private static boolean isLinearizable(Need need) {
        return need instanceof Need.Keys(List<KeyAccess> all) && all.stream()
                .anyMatch(one -> one instanceof KeyAccess.OfLease
                        || (one instanceof KeyAccess.Range range && range.mode() == Mode.WRITE));
    }

    /** Such a read must see each grant that was acknowledged before it began (etcd: Range, IsTxnSerializable). */
    private static boolean isLinearizableRead(MessageLite request) {
        if (request instanceof TxnRequest txn) {
            return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                    .anyMatch(op -> !op.getRequestRange().getSerializable());
        }
        return request instanceof RangeRequest range && !range.getSerializable();
    }

    private synchronized void permitted(Caller known, Need needed, AuthState state) {
        caller = known;
        user = state.enabled() && needed instanceof Need.Nothing ? null : known.user();
        need = needed;
        decidedBy = state;
        refusalInStream = null;
    }

    private synchronized void refused(Caller known) {
        user = known.user();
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
        private Caller named = Caller.ANONYMOUS;

        Check(MessageLite request, EventQueue events, Runnable pass, Consumer<EtcdError> end) {
            this.request = request;
            this.events = events;
            this.pass = pass;
            this.end = end;
        }

        void decide() {
            AuthState state = access.state();
            // A call that is checked again keeps its need, since authentication may be on by then.
            Need needed = state.enabled() || method.checked() != Checked.ONCE
                    ? need()
                    : NOTHING;
            if (!state.enabled() || needed instanceof Need.Nothing) {
                permitted(Caller.ANONYMOUS, needed, state);
                pass.run();
                return;
            }
            switch (access.resolve(credential, state)) {
                case Tokens.Known(Caller known) -> decideFor(known, needed, state);
                case Tokens.Unknown _ -> refuse(EtcdError.INVALID_AUTH_TOKEN);
                case Tokens.Later _ -> refuseUnlessBehind(EtcdError.INVALID_AUTH_TOKEN);
            }
        }

        private Need need() {
            return switch (method.permission()) {
                case ANYONE -> NOTHING;
                case ANY_USER -> ANY_USER;
                case BY_REQUEST -> Need.of(request);
                case ROOT -> ROOT;
                case NOBODY ->
                    throw new IllegalStateException(
                            "internal error: a call to " + method.name() + " was admitted,"
                                    + " although no user may call that method; please report this bug");
            };
        }

        private void decideFor(Caller known, Need needed, AuthState state) {
            named = known;
            EtcdError refusal = access.refusal(state, known, needed).orElse(null);
            if (refusal == null && !hasWaited && needsCurrentToken(needed)) {
                catchUp();
            } else if (refusal == null) {
                permitted(known, needed, state);
                pass.run();
            } else if (needsCurrentState(refusal, needed)) {
                refuseUnlessBehind(refusal);
            } else {
                refuse(refusal);
            }
        }

        /* Applying an entry checks only the role. So a lagging member would let a token that has ended give its holder a new password. */
        private boolean needsCurrentToken(Need needed) {
            return needed instanceof Need.Root && credential instanceof Credential.Token
                    && method.is(ApiMethod.Trait.CURRENT);
        }

        /* A call without a user is refused at once, so that strangers cannot make the member wait. */
        private boolean needsCurrentState(EtcdError refusal, Need needed) {
            return (refusal == EtcdError.PERMISSION_DENIED || refusal == EtcdError.USER_NOT_FOUND)
                    && (method.is(ApiMethod.Trait.CURRENT) || isLinearizable(needed)
                            || isLinearizableRead(request));
        }

        private void refuseUnlessBehind(EtcdError refusal) {
            if (hasWaited) {
                refuse(refusal);
            } else {
                catchUp();
            }
        }

        private void catchUp() {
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
            refused(named);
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
