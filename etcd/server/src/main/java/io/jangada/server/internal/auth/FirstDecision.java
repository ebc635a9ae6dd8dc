// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import io.jangada.server.internal.auth.Need.KeyAccess;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * Checks the permissions for entries as version 1 does. It refuses more than {@link Decision}: every caller must be an existing user, and
 * requests for keys or leases need the newest revision of users and roles. While one member may still run version 1, all members must
 * decide in the same way, or their data would differ. Pure.
 */
final class FirstDecision {
    private static final Optional<EtcdError> GRANTED = Optional.empty();

    private FirstDecision() {}

    /** The error if the caller lacks the permission; empty if the request is permitted. */
    static Optional<EtcdError> refusal(AuthState state, Caller caller, Need need,
            Decision.LeaseKeys leases) {
        if (!state.enabled() || caller.equals(Caller.MEMBER)) {
            return GRANTED;
        }
        if (need instanceof Need.Keys(List<KeyAccess> all)) {
            return keys(state, caller, all, leases);
        }
        return need instanceof Need.AnyUser
                ? user(state, caller)
                : Decision.refusal(state, caller, need, leases);
    }

    private static Optional<EtcdError> user(AuthState state, Caller caller) {
        if (caller.user().isEmpty()) {
            return Optional.of(EtcdError.USER_EMPTY);
        }
        return state.user(caller.user()).isPresent()
                ? GRANTED
                : Optional.of(EtcdError.PERMISSION_DENIED);
    }

    private static Optional<EtcdError> keys(AuthState state, Caller caller, List<KeyAccess> all,
            Decision.LeaseKeys leases) {
        if (caller.user().isEmpty() || caller.authRevision() == 0) {
            return Optional.of(EtcdError.USER_EMPTY);
        }
        if (Long.compareUnsigned(caller.authRevision(), state.revision()) < 0) {
            return Optional.of(EtcdError.AUTH_OLD_REVISION);
        }
        boolean isPermitted = state.grants(caller.user())
                .filter(grants -> all.stream().allMatch(one -> permits(grants, one, leases)))
                .isPresent();
        return isPermitted ? GRANTED : Optional.of(EtcdError.PERMISSION_DENIED);
    }

    private static boolean permits(Grants grants, KeyAccess access, Decision.LeaseKeys leases) {
        return switch (access) {
            case KeyAccess.Range(var mode, var key, var end) -> grants.permits(mode, key, end);
            case KeyAccess.Attached(var mode, var key) ->
                grants.permits(mode, key, ByteString.EMPTY);
            case KeyAccess.OfLease(var mode, long id) -> StreamSupport
                    .stream(leases.of(id).spliterator(), false)
                    .allMatch(key -> grants.permits(mode, key, ByteString.EMPTY));
        };
    }
}
