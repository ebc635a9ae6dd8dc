// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.auth.Permission;
import io.jangada.api.auth.Role;
import io.jangada.api.internal.Users;
import io.jangada.api.mvcc.Event;
import io.jangada.toolclient.reader.Changes;
import org.junit.jupiter.api.Test;

/** The source may send values of an enum that this program does not know. */
class UnknownTypesTest {
    @Test
    void permissionDoesNotBecomeOneToRead() {
        Users users = Users.newBuilder().addRoles(
                Role.newBuilder().addKeyPermission(Permission.newBuilder().setPermTypeValue(3)))
                .build();
        assertThat(EtcdGuard.withTwins(users).getRoles(1).getKeyPermissionList()).isEmpty();
    }

    @Test
    void eventDoesNotBecomeADeletion() {
        assertThatThrownBy(() -> Changes.isPut(Event.newBuilder().setTypeValue(2).build()))
                .hasMessageContaining("unknown type 2");
    }
}
