// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** Decides whether a caller has the permissions that a request needs. Pure: all members decide the same for an entry. */
final class Decision {
    private static final Optional<EtcdError> GRANTED = Optional.empty();

    private Decision() {}

    /** Looks up the keys that are attached to a lease. */
    @FunctionalInterface
    interface LeaseKeys {
        /** The keys attached to the lease {@code id}; empty if it does not exist. */
        Iterable<ByteString> of(long id);
    }

    /** The error if the caller lacks the permission; empty if the request is permitted. */
    static Optional<EtcdError> refusal(AuthState state, Caller caller, Need need,
            LeaseKeys leases) {
        if (!state.enabled() || caller.equals(Caller.MEMBER)) {
            return GRANTED;
        }
        return switch (need) {
            case Need.Nothing _ -> GRANTED;
            case Need.AnyUser _ -> requireName(caller);
            case Need.Root _ -> requireRoot(state, caller);
            case Need.Self(String user) ->
                user.equals(caller.user()) ? requireName(caller) : requireRoot(state, caller);
            case Need.OwnRole(String role) ->
                state.hasRole(caller.user(), role) ? GRANTED : requireRoot(state, caller);
            case Need.Keys(List<Need.KeyAccess> all) -> requireKeys(state, caller, all, leases);
        };
    }

    /* The name in a certificate need not belong to an existing user (etcd: requireAuthInfo). */
    private static Optional<EtcdError> requireName(Caller caller) {
        return caller.authRevision() == 0 ? Optional.of(EtcdError.USER_EMPTY) : GRANTED;
    }

    /* Only the current role counts, not the revision at which the caller was authenticated (etcd: IsAdminPermitted). */
    private static Optional<EtcdError> requireRoot(AuthState state, Caller caller) {
        if (caller.user().isEmpty()) {
            return Optional.of(EtcdError.USER_EMPTY);
        }
        if (state.user(caller.user()).isEmpty()) {
            return Optional.of(EtcdError.USER_NOT_FOUND);
        }
        return isRoot(state, caller) ? GRANTED : Optional.of(EtcdError.PERMISSION_DENIED);
    }

    private static boolean isRoot(AuthState state, Caller caller) {
        return state.hasRole(caller.user(), AuthState.ROOT);
    }

    private static Optional<EtcdError> requireKeys(AuthState state, Caller caller,
            List<Need.KeyAccess> all, LeaseKeys leases) {
        for (Need.KeyAccess one : all) {
            Optional<EtcdError> refusal = switch (one) {
                case Need.KeyAccess.Range(var mode, var key, var end) ->
                    requireRange(state, caller, mode, key, end);
                case Need.KeyAccess.Attached(var mode, var key) ->
                    requireAttached(state, caller, mode, List.of(key));
                case Need.KeyAccess.OfLease(var mode, long id) ->
                    requireAttached(state, caller, mode, leases.of(id));
            };
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return GRANTED;
    }

    /* Leases outlive changes of users and roles. So only the permissions for their keys count, not the revision (etcd:
     * checkLeasePutsKeys). */
    private static Optional<EtcdError> requireAttached(AuthState state, Caller caller,
            Need.Mode mode, Iterable<ByteString> keys) {
        Optional<EtcdError> stranger = requireName(caller);
        if (stranger.isPresent() || isRoot(state, caller)) {
            return stranger;
        }
        return StreamSupport.stream(keys.spliterator(), false)
                .map(key -> requireRange(state, caller, mode, key, ByteString.EMPTY))
                .flatMap(Optional::stream).findFirst();
    }

    private static Optional<EtcdError> requireRange(AuthState state, Caller caller, Need.Mode mode,
            ByteString key, ByteString rangeEnd) {
        if (caller.authRevision() == 0) {
            return Optional.of(EtcdError.USER_EMPTY);
        }
        if (Long.compareUnsigned(caller.authRevision(), state.revision()) < 0) {
            return Optional.of(EtcdError.AUTH_OLD_REVISION);
        }
        boolean isPermitted = state.grants(caller.user())
                .filter(grants -> grants.permits(mode, key, rangeEnd)).isPresent();
        return isPermitted ? GRANTED : Optional.of(EtcdError.PERMISSION_DENIED);
    }
}
