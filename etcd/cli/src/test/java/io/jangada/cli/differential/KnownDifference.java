// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.differential;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthRoleGetRequest;
import io.jangada.api.etcd.AuthRoleGetResponse;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.mvcc.KeyValue;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The cases in which etcd 3.4 and Jangada answer differently. docs/server/differences.md contains the same table. Constants without texts
 * also differ from etcd 3.7; the documentation lists them with their reasons. Some differences would leave the servers in different states,
 * so the test avoids those requests if its etcd has the difference. Immutable.
 */
enum KnownDifference {
    /** A range with {@code keys_only}. */
    KEYS_ONLY_LEASE("Range with `keys_only`", "returns the lease ID of each key",
            "omits the lease IDs, unless the range is sorted by value") {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return call.toString().contains("keys_only: true")
                    && equalAfter(KnownDifference::withoutLease, etcd, jangada);
        }
    },
    /** Keys with equal sort values, whose order is not defined. */
    SORT_TIES {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return call.request() instanceof RangeRequest range
                    && range.getSortTarget() != SortTarget.KEY
                    && equalAfter(message -> sortedBy(range.getSortTarget(), message), etcd,
                            jangada);
        }
    },
    /** The hash_revision field in the answer to HashKV. */
    HASH_REVISION("HashKV", "does not return `hash_revision`", "returns `hash_revision`") {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return equalAfter(message -> message instanceof HashKVResponse hash
                    ? hash.toBuilder().clearHashRevision().build()
                    : message, etcd, jangada);
        }
    },
    /** A hash at the compact revision. */
    HASH_AT_COMPACTION("HashKV at the revision of the last compaction",
            "fails with `required revision has been compacted`",
            "returns the hash") {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return call.request() instanceof HashKVRequest hash && jangada.isOk()
                    && jangada.messages().getFirst() instanceof HashKVResponse told
                    && told.getHashRevision() == hash.getRevision()
                    && etcd.text().equals("etcdserver: mvcc: required revision has been compacted");
        }
    },
    /** A transaction with two invalid operations. */
    PUTS_CHECKED_FIRST("Txn in which both a range and a put would fail",
            "returns the error of the put",
            "returns the error of whichever comes first") {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return call.request() instanceof TxnRequest && OF_PUTS.contains(etcd.text())
                    && OF_RANGES.contains(jangada.text());
        }
    },
    /** A put in a transaction for which both the key and the lease are missing. */
    KEY_CHECKED_BEFORE_LEASE(
            "Txn with a put that sets `ignore_value`, when neither the key nor the lease exists",
            "fails with `key not found`", "fails with `requested lease not found`") {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return call.request() instanceof TxnRequest
                    && LEASE_AND_OLD_VALUE.matcher(call.toString()).find()
                    && etcd.text().equals("etcdserver: key not found")
                    && jangada.text().equals("etcdserver: requested lease not found");
        }
    },
    /** An error that 3.4 returns with its internal text. */
    ADMIN_ERRORS("HashKV without permission",
            "fails with the gRPC code `UNKNOWN` and a message of the form `auth: ...`",
            "fails with the gRPC code that matches the error, and a message of the form `etcdserver: ...`") {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return call.request() instanceof HashKVRequest && etcd.code() == Status.Code.UNKNOWN
                    && etcd.text().replace("auth: ", "etcdserver: ").equals(jangada.text());
        }
    },
    /** Calls to the lease service without a valid token, which 3.4 accepts. */
    LEASES_OF_NOBODY("a lease request without a valid auth token",
            "serves the request, unless it involves keys",
            "refuses the request") {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return LeaseGrpc.SERVICE_NAME.equals(call.method().getServiceName())
                    && isDenied(jangada) && !isDenied(etcd);
        }
    },
    /** The permissions of the role root. */
    ROOTS_PERMISSIONS("RoleGet of `root`", "lists the permissions that were granted",
            "lists one permission for all keys") {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return call.request() instanceof AuthRoleGetRequest role
                    && role.getRole().equals("root") && etcd.isOk() && jangada.isOk()
                    && jangada.messages().getFirst() instanceof AuthRoleGetResponse told
                    && told.getPermList().equals(List.of(EVERYTHING));
        }
    },
    /** Empty ranges. The test does not send them. */
    RANGES_OF_NO_KEYS,
    /** Permissions for an empty range. The test does not grant them. */
    PERMISSION_OF_NO_KEYS(
            "RoleGrantPermission for an empty range, whose `range_end` is not after `key`",
            "grants the permission",
            "fails with `invalid auth management`"),
    /** Two permissions with the same first key. The test does not grant them. */
    PERMISSIONS_OF_ONE_KEY,
    /** Nested transactions. Only root sends them. */
    NESTED_TXNS("Txn with a nested transaction",
            "checks no permissions for the nested transaction",
            "checks the permissions at every level"),
    /** Transactions that put keys with leases. Only root sends them. */
    TXN_PUTS_WITH_LEASES("Txn that puts a key with a lease",
            "requires permission only for that key",
            "also requires permission for all keys attached to the lease, as Put does"),
    /** Watches from a compact revision at which their key was deleted. The test does not open them. */
    DELETED_AT_COMPACTION(
            "Watch that starts at the revision of the last compaction, if that revision deleted a watched key",
            "omits the delete event (before 3.4.34)",
            "sends the delete event"),
    /** The revision in the confirmation of a watch that starts in the past. The test does not compare it. */
    CREATED_IN_THE_PAST,
    /** Unknown enum values. The test does not send them. */
    UNKNOWN_ENUMS("Range with an unknown sort order or target",
            "the server crashes",
            "fails with `invalid sort option`"),
    /**
     * A transaction that deletes a key and then keeps its value or lease. The test does not send it, because it crashes the server of 3.4.
     */
    DELETED_AND_PUT("Txn that deletes a key, then puts it with `ignore_value` or `ignore_lease`",
            "the server crashes", "fails with `key not found`"),
    /**
     * etcd keeps a watch that a compaction has ended until the client cancels it. Meanwhile it refuses the ID, and 3.7 ignores requests for
     * progress. The test cancels such a watch at etcd alone.
     */
    WATCH_AFTER_COMPACTION,
    /** etcd 3.7 ignores a request for progress on a stream without a watch. The test does not send it. */
    PROGRESS_WITHOUT_A_WATCH,
    /** A malformed request by a user without permission: there are two reasons to refuse it. */
    MALFORMED_AND_DENIED {
        @Override
        boolean covers(Call call, Answer etcd, Answer jangada) {
            return KVGrpc.SERVICE_NAME.equals(call.method().getServiceName())
                    && isDenied(jangada) && MALFORMED.contains(etcd.text());
        }
    };

    private static final Permission EVERYTHING = Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE).setRangeEnd(Draw.ZERO).build();
    private static final Pattern LEASE_AND_OLD_VALUE = Pattern
            .compile("lease: \\d+[^}]* ignore_value");
    private static final Set<String> OF_PUTS = Set.of("etcdserver: key not found",
            "etcdserver: requested lease not found");
    private static final Set<String> OF_RANGES = Set.of(
            "etcdserver: mvcc: required revision has been compacted",
            "etcdserver: mvcc: required revision is a future revision");
    private static final Set<String> MALFORMED = Set.of("etcdserver: key is not provided",
            "etcdserver: key not found", "etcdserver: value is provided",
            "etcdserver: lease is provided", "etcdserver: too many operations in txn request",
            "etcdserver: duplicate key given in txn request", "etcdserver: invalid sort option");
    private static final Set<String> DENIED = Set.of("etcdserver: user name is empty",
            "etcdserver: permission denied", "etcdserver: invalid auth token");

    /** The head of the table in the documentation. */
    static final String TABLE = "| request | etcd 3.4 | Jangada |\n|---|---|---|\n";

    private final String where;
    private final String etcd;
    private final String jangada;

    KnownDifference() {
        this("", "", "");
    }

    KnownDifference(String where, String etcd, String jangada) {
        this.where = where;
        this.etcd = etcd;
        this.jangada = jangada;
    }

    /** Whether this is the only difference between two normalized answers to {@code call}. */
    boolean covers(Call call, Answer etcd, Answer jangada) {
        return false;
    }

    /** Whether etcd 3.7 differs from Jangada in this way too. */
    boolean holdsFor37() {
        return where.isEmpty();
    }

    /** The row of the table in the documentation; empty if the answer of etcd 3.7 also differs. */
    String row() {
        return holdsFor37() ? "" : "| " + where + " | " + etcd + " | " + jangada + " |";
    }

    private static boolean isDenied(Answer answer) {
        return DENIED.contains(answer.text());
    }

    private static Message sortedBy(SortTarget target, Message message) {
        if (!(message instanceof KeyValue kv)) {
            return message;
        }
        KeyValue.Builder kept = KeyValue.newBuilder();
        return switch (target) {
            case VERSION -> kept.setVersion(kv.getVersion()).build();
            case CREATE -> kept.setCreateRevision(kv.getCreateRevision()).build();
            case MOD -> kept.setModRevision(kv.getModRevision()).build();
            case VALUE -> kept.setValue(kv.getValue()).build();
            case KEY, UNRECOGNIZED -> kv;
        };
    }

    private static Message withoutLease(Message message) {
        return message instanceof KeyValue kv ? kv.toBuilder().clearLease().build() : message;
    }

    private static boolean equalAfter(UnaryOperator<Message> change, Answer one, Answer other) {
        return changed(change, one).equals(changed(change, other));
    }

    private static Answer changed(UnaryOperator<Message> change, Answer answer) {
        return new Answer(answer.messages().stream().map(each -> Normal.deep(each, change))
                .toList(), answer.code(), answer.text());
    }
}
