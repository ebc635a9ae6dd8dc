// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthRoleGetResponse;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;

/**
 * The permissions of a role.
 *
 * @param role its name
 * @param response of the server
 */
public record RoleAnswer(String role, AuthRoleGetResponse response) implements Answer {
    private static final String EVERYTHING = "[, <open ended>";

    @Override
    public void simple(Lines lines) {
        lines.line("Role " + role);
        if (role.equals("root") && response.getPermCount() == 0) { // This role has all permissions.
            lines.line("KV Read:").indented(EVERYTHING).line("KV Write:").indented(EVERYTHING);
            return;
        }
        lines.line("KV Read:");
        permissions(lines, Permission.Type.READ);
        lines.line("KV Write:");
        permissions(lines, Permission.Type.WRITE);
    }

    private void permissions(Lines lines, Permission.Type type) {
        for (Permission one : response.getPermList()) {
            if (one.getPermType() == type || one.getPermType() == Permission.Type.READWRITE) {
                lines.indented(KeyRange.of(one).describedWithPrefix());
            }
        }
    }

    @Override
    public Object json() {
        return response;
    }

    @Override
    public void fields(Lines lines) {
        lines.header(response.getHeader());
        for (Permission one : response.getPermList()) {
            lines.field("PermType", " " + one.getPermType()).quoted("Key", one.getKey())
                    .quoted("RangeEnd", one.getRangeEnd());
        }
    }
}
