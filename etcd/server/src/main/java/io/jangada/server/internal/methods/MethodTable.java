// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.methods;

import io.grpc.MethodDescriptor;
import io.jangada.server.internal.methods.ApiMethod.Checked;
import io.jangada.server.internal.methods.ApiMethod.Effect;
import io.jangada.server.internal.methods.ApiMethod.OnCorrupt;
import io.jangada.server.internal.methods.ApiMethod.OnLearner;
import io.jangada.server.internal.methods.ApiMethod.OnStandby;
import io.jangada.server.internal.methods.ApiMethod.Permission;
import io.jangada.server.internal.methods.ApiMethod.Trait;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All methods that clients can call. {@link ApiMethod} explains the columns. Immutable.
 *
 * <p>Two things depend on the request, and have no column. The handler chooses its lanes by its cost. And a member without a
 * leader lets any call begin, unless the call has the header {@code hasleader}.
 */
public final class MethodTable {
    private static final String TABLE = """
              method               effect  permission checked   learner      standby corrupt audit traits            JSON paths
            etcdserverpb.KV
              Range                scan    by_request responses serializable filled  no      read  console           kv/range
              RangeStream          scan    by_request responses no           filled  no      read  finite            -
              Put                  write   by_request once      no           yes     no      write traced            kv/put
              DeleteRange          write   by_request once      no           yes     no      write traced            kv/deleterange
              Txn                  mixed   by_request once      no           filled  no      write traced            kv/txn
              Compact              mixed   root       once      no           yes     no      admin -                 kv/compaction
            etcdserverpb.Watch
              Watch                read    by_request in_stream no           filled  no      read  console           watch
            etcdserverpb.Lease
              LeaseGrant           write   by_request once      no           yes     no      write -                 lease/grant
              LeaseRevoke          write   by_request once      no           yes     no      write -                 lease/revoke,kv/lease/revoke
              LeaseKeepAlive       renewal by_request once      no           no      no      none  unlimited         lease/keepalive
              LeaseTimeToLive      read    by_request responses no           yes     no      read  console           lease/timetolive,kv/lease/timetolive
              LeaseLeases          read    any_user   responses no           yes     no      read  console           lease/leases,kv/lease/leases
            etcdserverpb.Cluster
              MemberAdd            mixed   root       once      no           yes     yes     admin -                 cluster/member/add
              MemberRemove         mixed   root       once      no           yes     yes     admin -                 cluster/member/remove
              MemberUpdate         mixed   root       once      no           yes     yes     admin -                 cluster/member/update
              MemberPromote        mixed   root       once      no           yes     yes     admin -                 cluster/member/promote
              MemberList           read    any_user   responses no           yes     yes     read  console           cluster/member/list
            etcdserverpb.Maintenance
              Alarm                mixed   by_request once      no           yes     yes     admin -                 maintenance/alarm
              Status               read    any_user   responses yes          yes     yes     none  console,unlimited maintenance/status
              Hash                 scan    root       responses no           yes     yes     read  -                 maintenance/hash
              HashKV               scan    root       responses no           yes     yes     read  -                 maintenance/hashkv
              Snapshot             read    root       responses yes          filled  yes     admin -                 maintenance/snapshot
              Defragment           mixed   root       once      no           yes     yes     admin -                 maintenance/defragment
              MoveLeader           mixed   root       once      no           yes     yes     admin -                 maintenance/transfer-leadership
              Downgrade            mixed   root       once      no           yes     yes     admin -                 maintenance/downgrade
            etcdserverpb.Auth
              Authenticate         mixed   anyone     once      no           yes     no      login -                 auth/authenticate
              AuthStatus           read    anyone     once      no           yes     no      none  console           auth/status
              UserGet              read    by_request responses no           yes     no      read  console,current   auth/user/get
              RoleGet              read    by_request responses no           yes     no      read  console,current   auth/role/get
              UserList             read    root       responses no           yes     no      read  console,current   auth/user/list
              RoleList             read    root       responses no           yes     no      read  console,current   auth/role/list
              AuthEnable           mixed   root       once      no           yes     no      admin current           auth/enable
              AuthDisable          mixed   root       once      no           yes     no      admin current           auth/disable
              UserAdd              mixed   root       once      no           yes     no      admin current           auth/user/add
              UserDelete           mixed   root       once      no           yes     no      admin current           auth/user/delete
              UserChangePassword   mixed   root       once      no           yes     no      admin current           auth/user/changepw
              UserGrantRole        mixed   root       once      no           yes     no      admin current           auth/user/grant
              UserRevokeRole       mixed   root       once      no           yes     no      admin current           auth/user/revoke
              RoleAdd              mixed   root       once      no           yes     no      admin current           auth/role/add
              RoleDelete           mixed   root       once      no           yes     no      admin current           auth/role/delete
              RoleGrantPermission  mixed   root       once      no           yes     no      admin current           auth/role/grant
              RoleRevokePermission mixed   root       once      no           yes     no      admin current           auth/role/revoke
            v3lockpb.Lock
              Lock                 mixed   by_request waiting   no           yes     no      write current           lock/lock
              Unlock               mixed   by_request once      no           yes     no      write -                 lock/unlock
            v3electionpb.Election
              Campaign             mixed   by_request waiting   no           yes     no      write current           election/campaign
              Proclaim             mixed   by_request once      no           yes     no      write -                 election/proclaim
              Resign               mixed   by_request once      no           yes     no      write -                 election/resign
              Leader               read    by_request responses no           filled  no      read  current           election/leader
              Observe              read    by_request responses no           filled  no      read  current           election/observe
            grpc.health.v1.Health
              Check                read    anyone     once      no           yes     yes     none  unlimited         -
              List                 read    anyone     once      no           yes     yes     none  unlimited         -
              Watch                read    anyone     once      no           yes     yes     none  unlimited         -
            jangada.Standby
              Get                  read    root       responses no           yes     no      read  -                 -
              Change               mixed   root       once      no           yes     no      admin -                 -
            jangada.Traces
              List                 read    any_user   once      no           yes     no      read  -                 -
            jangada.Health
              Findings             read    any_user   once      yes          yes     yes     none  unlimited         -
              Levels               read    anyone     once      yes          yes     yes     none  -                 -
              Clients              read    root       responses yes          yes     yes     read  unlimited         -
              Space                read    root       responses yes          yes     yes     read  unlimited         -
            grpc.reflection.v1.ServerReflection
              ServerReflectionInfo read    anyone     once      no           yes     no      none  -                 -
            grpc.reflection.v1alpha.ServerReflection
              ServerReflectionInfo read    anyone     once      no           yes     no      none  -                 -
            """;
    private static final Map<String, ApiMethod> BY_NAME = parse();

    private MethodTable() {}

    /** The row of {@code method}. */
    public static ApiMethod of(MethodDescriptor<?, ?> method) {
        return of(method.getFullMethodName());
    }

    /** The row with the full {@code name}. Nobody may call a method that the table lacks. */
    public static ApiMethod of(String name) {
        ApiMethod found = BY_NAME.get(name);
        return found != null
                ? found
                : new ApiMethod(name, Effect.MIXED, Permission.NOBODY, Checked.ONCE, OnLearner.NO,
                        OnStandby.YES, OnCorrupt.NO, AuditClass.NONE, Set.of(), List.of());
    }

    /** All rows, in the order of the table. */
    public static List<ApiMethod> all() {
        return List.copyOf(BY_NAME.values());
    }

    private static Map<String, ApiMethod> parse() {
        Map<String, ApiMethod> methods = new LinkedHashMap<>();
        String service = "";
        for (String line : TABLE.lines().skip(1).toList()) {
            if (line.startsWith(" ")) {
                ApiMethod method = row(service, line.strip().split(" +", -1));
                if (methods.put(method.name(), method) != null) {
                    throw new IllegalStateException(
                            "internal error: the gRPC method table has two entries for "
                                    + method.name() + "; please report this bug");
                }
            } else {
                service = line;
            }
        }
        return methods;
    }

    private static ApiMethod row(String service, String[] cells) {
        return new ApiMethod(service + "/" + cells[0], value(Effect.class, cells[1]),
                value(Permission.class, cells[2]), value(Checked.class, cells[3]),
                value(OnLearner.class, cells[4]), value(OnStandby.class, cells[5]),
                value(OnCorrupt.class, cells[6]),
                value(AuditClass.class, cells[7]),
                list(cells[8]).stream().map(trait -> value(Trait.class, trait))
                        .collect(Collectors.toSet()),
                list(cells[9]));
    }

    private static <E extends Enum<E>> E value(Class<E> column, String cell) {
        return Enum.valueOf(column, cell.toUpperCase(Locale.ROOT));
    }

    private static List<String> list(String cell) {
        return cell.equals("-") ? List.of() : List.of(cell.split(",", -1));
    }
}
