// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** How etcd treats users and roles when it applies an entry, where that differs from our own entries. For imported entries. Pure. */
final class EtcdRules {
    private EtcdRules() {}

    /**
     * The error if etcd refuses the caller (etcd: authApplierV3). etcd checks the caller of a compaction, a new lease or an alarm only before
     * it proposes the entry. Its own compactions and alarms have no user. A lease without keys may be revoked without a user, too.
     */
    static Optional<EtcdError> refusal(AuthState state, InternalRaftRequest request,
            Decision.LeaseKeys leases) {
        boolean isUnchecked = request.hasCompaction() || request.hasLeaseGrant()
                || request.hasAlarm() || (request.hasLeaseRevoke()
                        && !leases.of(request.getLeaseRevoke().getID()).iterator().hasNext());
        if (isUnchecked) {
            return Optional.empty();
        }
        Caller caller = Caller.of(request.getHeader());
        Need need = EntryRules.need(request);
        return Decision.refusal(state, caller, need, leases)
                .or(() -> refusesInvertedRange(state, caller.user(), need)
                        ? Optional.of(EtcdError.PERMISSION_DENIED)
                        : Optional.empty());
    }

    private static boolean refusesInvertedRange(AuthState state, String user, Need need) {
        if (!(need instanceof Need.Keys(List<Need.KeyAccess> all))
                || state.hasRole(user, AuthState.ROOT)) {
            return false;
        }
        return all.stream()
                .anyMatch(one -> one instanceof Need.KeyAccess.Range(var mode, var key, var end)
                        && PermissionTree.isInverted(key, end)
                        && !new PermissionTree(permissions(state, user, mode)).covers(key, end));
    }

    /* In the order in which etcd inserts them (etcd: getMergedPerms). */
    private static List<Permission> permissions(AuthState state, String user, Need.Mode mode) {
        return Grants.giving(mode,
                state.user(user).stream().flatMap(known -> known.getRolesList().stream())
                        .flatMap(role -> Stream.ofNullable(state.roles().get(role)))
                        .flatMap(role -> role.getKeyPermissionList().stream()).toList());
    }

    /**
     * The hash of a password, which etcd's entries have in Base64 (etcd: selectPassword); empty if it is malformed. A client may send such a
     * hash itself. Go's decoder skips line breaks and requires the padding.
     */
    static Optional<ByteString> hash(String encoded) {
        String text = encoded.replace("\r", "").replace("\n", "");
        if (text.length() % 4 != 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(ByteString.copyFrom(Base64.getDecoder().decode(text)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * A role's permissions after a grant (etcd: RoleGrantPermission). etcd compares the grant only with the first permission that has its
     * key. So a role may get two permissions for one range, and then has the rights of both.
     */
    static List<Permission> granted(List<Permission> before, Permission grant) {
        List<Permission> all = new ArrayList<>(before);
        int first = all.stream().map(Permission::getKey).toList().indexOf(grant.getKey());
        if (first >= 0 && all.get(first).getRangeEnd().equals(grant.getRangeEnd())) {
            all.set(first, grant);
        } else {
            all.add(grant);
            all.sort(Comparator.comparing(Permission::getKey,
                    ByteString.unsignedLexicographicalComparator()));
        }
        return all;
    }
}
