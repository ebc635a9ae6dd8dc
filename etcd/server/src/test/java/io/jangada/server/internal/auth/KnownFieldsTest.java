// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.InternalRaftRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownFieldsTest {
    /* A member of 0.7.0 copies such fields from the request into the entry. */
    @Test
    void usersAndRolesKeepNoUnknownFields() {
        List<Object> plain = applied(UnknownFieldSet.getDefaultInstance());
        assertThat(applied(UnknownFieldSet.newBuilder()
                .addField(999, UnknownFieldSet.Field.newBuilder().addVarint(7).build()).build()))
                .isEqualTo(plain);
    }

    private static List<Object> applied(UnknownFieldSet unknown) {
        var copy = InternalRaftRequest.newBuilder();
        copy.getStandbyBuilder().getUsersBuilder().addRolesBuilder()
                .setName(ByteString.copyFromUtf8("r")).setUnknownFields(unknown);
        var add = InternalRaftRequest.newBuilder();
        add.getAuthUserAddBuilder().setName("u").getOptionsBuilder().setUnknownFields(unknown);
        var grant = InternalRaftRequest.newBuilder();
        grant.getAuthRoleGrantPermissionBuilder().setName("r").setPerm(Permission.newBuilder()
                .setKey(ByteString.copyFromUtf8("k")).setUnknownFields(unknown));
        AuthState state = AuthState.NEW;
        for (InternalRaftRequest.Builder entry : List.of(copy, add, grant)) {
            state = ((AuthOutcome.Done) AuthCommands.apply(state, entry.build()).orElseThrow())
                    .state();
        }
        return List.of(state.users(), state.roles());
    }
}
