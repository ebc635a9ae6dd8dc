// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.auth;

import com.google.protobuf.MessageLite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The permission rules of all methods. A method without a rule is refused for every caller. Pure. */
final class Rules {
    private static final Map<String, Rule> BY_METHOD = rules();

    /** How long a decision is valid. */
    enum Holds {
        /** The decision is made once. The resulting log entry is checked again when it is applied. */
        ONCE,
        /** The permission is checked again for each answer, since answers show the current data. */
        WHILE_ANSWERED,
        /** The permission is checked again while the call waits for its turn. The service checks it once more when the turn has come. */
        WHILE_WAITING,
        /** As {@link #WHILE_ANSWERED}, but the service itself checks again, and reports refusals within its stream. */
        IN_THE_STREAM
    }

    /**
     * The rule of a method.
     *
     * @param need the permissions that a request needs
     * @param holds how long the decision is valid
     */
    record Rule(Function<MessageLite, Need> need, Holds holds) {}

    private Rules() {}

    private static Map<String, Rule> rules() {
        Map<String, Rule> rules = new HashMap<>();
        String etcd = "etcdserverpb.";
        add(rules, etcd + "KV/", Holds.WHILE_ANSWERED, RequestNeeds::of, "Range", "RangeStream");
        add(rules, etcd + "KV/", Holds.ONCE, RequestNeeds::of, "Put", "DeleteRange", "Txn");
        add(rules, etcd + "KV/", Holds.ONCE, Rules::root, "Compact");
        add(rules, etcd + "Watch/", Holds.IN_THE_STREAM, RequestNeeds::of, "Watch");
        add(rules, etcd + "Lease/", Holds.ONCE, RequestNeeds::of, "LeaseGrant", "LeaseRevoke",
                "LeaseKeepAlive");
        add(rules, etcd + "Lease/", Holds.WHILE_ANSWERED, RequestNeeds::of, "LeaseTimeToLive");
        add(rules, etcd + "Lease/", Holds.WHILE_ANSWERED, Rules::anyUser, "LeaseLeases");
        add(rules, etcd + "Cluster/", Holds.ONCE, Rules::root, "MemberAdd", "MemberRemove",
                "MemberUpdate", "MemberPromote");
        add(rules, etcd + "Cluster/", Holds.WHILE_ANSWERED, Rules::anyUser, "MemberList");
        add(rules, etcd + "Maintenance/", Holds.ONCE, RequestNeeds::of, "Alarm");
        add(rules, etcd + "Maintenance/", Holds.WHILE_ANSWERED, Rules::anyUser, "Status");
        add(rules, etcd + "Maintenance/", Holds.WHILE_ANSWERED, Rules::root, "Hash", "HashKV",
                "Snapshot");
        add(rules, etcd + "Maintenance/", Holds.ONCE, Rules::root, "Defragment", "MoveLeader",
                "Downgrade");
        add(rules, etcd + "Auth/", Holds.ONCE, Rules::nothing, "Authenticate", "AuthStatus");
        add(rules, etcd + "Auth/", Holds.WHILE_ANSWERED, RequestNeeds::of, "UserGet", "RoleGet");
        add(rules, etcd + "Auth/", Holds.WHILE_ANSWERED, Rules::root, "UserList", "RoleList");
        add(rules, etcd + "Auth/", Holds.ONCE, Rules::root, "AuthEnable", "AuthDisable",
                "UserAdd", "UserDelete", "UserChangePassword", "UserGrantRole", "UserRevokeRole",
                "RoleAdd", "RoleDelete", "RoleGrantPermission", "RoleRevokePermission");
        add(rules, "v3lockpb.Lock/", Holds.WHILE_WAITING, RequestNeeds::of, "Lock");
        add(rules, "v3lockpb.Lock/", Holds.ONCE, RequestNeeds::of, "Unlock");
        add(rules, "v3electionpb.Election/", Holds.WHILE_WAITING, RequestNeeds::of, "Campaign");
        add(rules, "v3electionpb.Election/", Holds.ONCE, RequestNeeds::of, "Proclaim", "Resign");
        add(rules, "v3electionpb.Election/", Holds.WHILE_ANSWERED, RequestNeeds::of, "Leader",
                "Observe");
        add(rules, "grpc.health.v1.Health/", Holds.ONCE, Rules::nothing, "Check", "List", "Watch");
        add(rules, "jangada.Standby/", Holds.WHILE_ANSWERED, Rules::root, "Get");
        add(rules, "jangada.Standby/", Holds.ONCE, Rules::root, "Change");
        add(rules, "jangada.Traces/", Holds.ONCE, Rules::anyUser, "List");
        add(rules, "jangada.Health/", Holds.ONCE, Rules::anyUser, "Findings");
        add(rules, "jangada.Health/", Holds.ONCE, Rules::nothing, "Levels");
        add(rules, "jangada.Health/", Holds.WHILE_ANSWERED, Rules::root, "Clients", "Space");
        // Reflection reveals only the published interface.
        add(rules, "grpc.reflection.v1.ServerReflection/", Holds.ONCE, Rules::nothing,
                "ServerReflectionInfo");
        add(rules, "grpc.reflection.v1alpha.ServerReflection/", Holds.ONCE, Rules::nothing,
                "ServerReflectionInfo");
        return Map.copyOf(rules);
    }

    private static void add(Map<String, Rule> rules, String service, Holds holds,
            Function<MessageLite, Need> need, String... methods) {
        for (String method : List.of(methods)) {
            rules.put(service + method, new Rule(need, holds));
        }
    }

    private static Need nothing(MessageLite ignored) {
        return RequestNeeds.NOTHING;
    }

    private static Need anyUser(MessageLite ignored) {
        return RequestNeeds.ANY_USER;
    }

    private static Need root(MessageLite ignored) {
        return RequestNeeds.ROOT;
    }

    /** The rule of a method, by its full name {@code package.Service/Method}. */
    static Optional<Rule> of(String method) {
        return Optional.ofNullable(BY_METHOD.get(method));
    }
}
