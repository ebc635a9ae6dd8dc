// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.server.internal.error.EtcdError;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The users of a {@link MixedCluster}: root, and an application that may read all keys but write only its own. For one thread. */
final class TwoUsers {
    static final String APPLICATION = "application";

    private static final String OWN_KEY = "own";
    /** The application has a permission of an unknown type for it. */
    private static final String ODD_KEY = "odd";

    private TwoUsers() {}

    /** Adds the users through {@code member}, and turns authentication on. */
    static void add(MixedCluster cluster, MemberProcess member) {
        addWithItsRole(member, Logins.ROOT);
        addWithItsRole(member, APPLICATION);
        permit(member, Permission.newBuilder().setPermType(Permission.Type.READ)
                .setKey(Calls.zeros(1)).setRangeEnd(Calls.zeros(1)));
        permit(member, Permission.newBuilder().setPermType(Permission.Type.WRITE)
                .setKey(Calls.bytes(OWN_KEY)));
        permit(member, Permission.newBuilder().setPermTypeValue(3).setKey(Calls.bytes(ODD_KEY)));
        Calls.carriedOut(member, EtcdError.USER_EMPTY,
                kv -> auth(kv).authEnable(AuthEnableRequest.getDefaultInstance()));
        cluster.logins().turnOn();
    }

    private static void addWithItsRole(MemberProcess member, String name) {
        Calls.carriedOut(member, EtcdError.USER_EXISTS, kv -> auth(kv).userAdd(AuthUserAddRequest
                .newBuilder().setName(name).setPassword(Logins.password(name)).build()));
        Calls.carriedOut(member, EtcdError.ROLE_EXISTS,
                kv -> auth(kv).roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build()));
        Calls.answered(member, kv -> auth(kv).userGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build()));
    }

    private static void permit(MemberProcess member, Permission.Builder permission) {
        Calls.answered(member, kv -> auth(kv).roleGrantPermission(AuthRoleGrantPermissionRequest
                .newBuilder().setName(APPLICATION).setPerm(permission).build()));
    }

    /** Asserts that {@code member} lets the application use its rights, and refuses everything else. */
    static void assertRightsHold(MixedCluster cluster, MemberProcess member) {
        ByteString value = Calls.bytes(cluster.ledger().newKey("value"));
        put(member, APPLICATION, OWN_KEY, value);
        assertThat(Calls.answered(member, kv -> kv.withOption(Logins.USER, APPLICATION)
                .range(Calls.range(OWN_KEY, "").build())).getKvs(0).getValue()).isEqualTo(value);

        String foreign = cluster.ledger().newKey("foreign");
        assertRefused(EtcdError.PERMISSION_DENIED, () -> put(member, APPLICATION, foreign, value));
        assertRefused(EtcdError.USER_EMPTY, () -> put(member, Logins.NOBODY, foreign, value));
        cluster.ledger().expectAbsent(foreign);
        assertRefused(EtcdError.AUTH_FAILED, () -> Calls.answered(member,
                kv -> auth(kv).withOption(Logins.USER, Logins.NOBODY)
                        .authenticate(AuthenticateRequest
                                .newBuilder().setName(APPLICATION).setPassword("mistyped")
                                .build())));
    }

    /** Up to version 3, a member admits this put. All others must then apply it, although they would not admit it. */
    static void assertUnknownTypeIsAppliedAlike(MixedCluster cluster) {
        for (MemberProcess member : cluster.members()) {
            if (cluster.release(member).version() <= 3) {
                put(member, APPLICATION, ODD_KEY, Calls.zeros(1));
            } else {
                assertRefused(EtcdError.PERMISSION_DENIED,
                        () -> put(member, APPLICATION, ODD_KEY, Calls.zeros(1)));
            }
        }
        cluster.assertAgreement();
    }

    private static void put(MemberProcess member, String user, String key, ByteString value) {
        Calls.answered(member,
                kv -> kv.withOption(Logins.USER, user).put(Calls.put(key, value).build()));
    }

    private static void assertRefused(EtcdError error, ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageEndingWith(error.status().getDescription());
    }

    private static AuthGrpc.AuthBlockingStub auth(KVGrpc.KVBlockingStub kv) {
        return AuthGrpc.newBlockingStub(kv.getChannel())
                .withDeadline(kv.getCallOptions().getDeadline());
    }
}
