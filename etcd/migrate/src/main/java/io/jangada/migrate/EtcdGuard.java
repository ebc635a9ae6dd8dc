// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Permission;
import io.jangada.api.auth.Role;
import io.jangada.api.auth.User;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.internal.SourceMembers;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.api.internal.Users;
import io.jangada.server.internal.apply.StoredStandby;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Side;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps writers out of an etcd that follows, in a way that etcd alone can undo. Stateless.
 *
 * <p>The roles stay as they are. But in place of a role that can write, each user has a <em>twin</em> that can only read, and that is named
 * after it. One more role, the <em>mark</em>, has the source's cluster ID and endpoints in its name. A key would cost a revision.
 */
final class EtcdGuard {

    private static final String TWIN = "jangada-read-only:";
    private static final String MARK = StoredStandby.ETCD_MARK;
    private static final Pattern MARK_PARTS = Pattern.compile(MARK + "(\\p{XDigit}{1,16}):(.+)");

    private EtcdGuard() {}

    /** What the mark says. Without a mark, the source is 0. */
    static StandbyRecord record(Side etcd) {
        return etcd.roleNames().stream().map(MARK_PARTS::matcher).filter(Matcher::matches)
                .findFirst()
                .map(mark -> StandbyRecord.newBuilder()
                        .setSource(Long.parseUnsignedLong(mark.group(1), 16))
                        .setSourceMembers(SourceMembers.newBuilder()
                                .addAllEndpoints(List.of(mark.group(2).split(",", -1))))
                        .build())
                .orElse(StandbyRecord.getDefaultInstance());
    }

    static boolean isMarked(Side etcd) {
        return record(etcd).getSource() != 0;
    }

    static void mark(Side etcd, Side source) {
        etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder()
                .setName(MARK + Long.toHexString(source.clusterId()) + ":" + source.endpoints())
                .build());
        etcd.logIn();
    }

    static boolean isMark(String role) {
        return MARK_PARTS.matcher(role).matches();
    }

    /** {@code all}, with twins in place of the roles that can write. */
    static Users withTwins(Users all) {
        Users.Builder guarded = all.toBuilder();
        Set<String> writers = new HashSet<>();
        for (Role role : all.getRolesList()) {
            String name = role.getName().toStringUtf8();
            if (name.startsWith(TWIN) || isMark(name)) {
                throw CommandFailure.error("the source has the role "
                        + GoText.quoted(role.getName())
                        + ", whose name starts with a prefix that the migration reserves for its own use. Recreate the"
                        + " role under a different name");
            }
            if (!name.equals(Side.ROOT) && !readOnly(role).equals(role)) {
                writers.add(name);
                guarded.addRoles(
                        readOnly(role).toBuilder().setName(ByteString.copyFromUtf8(TWIN + name)));
            }
        }
        for (User.Builder user : guarded.getUsersBuilderList()) {
            List<String> roles = user.getRolesList().stream()
                    .map(role -> writers.contains(role) ? TWIN + role : role).toList();
            user.clearRoles().addAllRoles(roles);
        }
        return guarded.build();
    }

    /** Gives the users their roles back. The mark goes last, so the next command sees if this was interrupted. */
    static void lift(Side etcd) {
        for (String user : etcd.userNames()) {
            for (String role : EtcdUsers
                    .call(etcd,
                            auth -> auth
                                    .userGet(AuthUserGetRequest.newBuilder().setName(user).build()))
                    .getRolesList()) {
                if (role.startsWith(TWIN)) {
                    EtcdUsers.call(etcd, auth -> auth.userGrantRole(
                            AuthUserGrantRoleRequest.newBuilder().setUser(user)
                                    .setRole(role.substring(TWIN.length())).build()));
                }
            }
        }
        etcd.logIn();
        etcd.roleNames().stream().filter(role -> role.startsWith(TWIN) || isMark(role))
                .sorted(Comparator.comparing(EtcdGuard::isMark))
                .forEach(role -> EtcdUsers.call(etcd, auth -> auth
                        .roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role).build())));
        etcd.logIn();
    }

    /** {@code all}, as release 0.3.0 guarded an etcd: it took the rights from the roles themselves, and set no mark. */
    static Users withoutWrites(Users all) {
        return all.toBuilder().clearRoles()
                .addAllRoles(all.getRolesList().stream().map(EtcdGuard::readOnly).toList()).build();
    }

    /** Undoes {@link #withoutWrites}, which needs the roles of the source. It takes no right away. */
    static void restoreWrites(Side etcd, Users ofSource) {
        Set<String> names = Set.copyOf(etcd.roleNames());
        Users.Builder present = Users.newBuilder();
        Users.Builder wanted = Users.newBuilder();
        for (Role role : ofSource.getRolesList()) {
            String name = role.getName().toStringUtf8();
            if (!name.equals(Side.ROOT) && names.contains(name)) {
                Role found = etcd.role(name);
                present.addRoles(found);
                wanted.addRoles(role.toBuilder().addAllKeyPermission(found.getKeyPermissionList()));
            }
        }
        new EtcdUsers(etcd, present.build(), wanted.build()).change();
    }

    /** Whether {@code etcd} has roles besides root, and none of them can write. */
    static boolean lacksWriters(Side etcd) {
        List<Role> roles = etcd.roleNames().stream().filter(name -> !name.equals(Side.ROOT))
                .map(etcd::role).toList();
        return !roles.isEmpty() && roles.stream().allMatch(role -> readOnly(role).equals(role));
    }

    private static Role readOnly(Role role) {
        return role.toBuilder().clearKeyPermission()
                .addAllKeyPermission(role.getKeyPermissionList().stream()
                        .filter(one -> one.getPermType() == Permission.Type.READ
                                || one.getPermType() == Permission.Type.READWRITE)
                        .map(one -> one.toBuilder().setPermType(Permission.Type.READ).build())
                        .toList())
                .build();
    }
}
