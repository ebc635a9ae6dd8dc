// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RequestHeader;
import io.jangada.api.membership.ClusterMemberAttrSetRequest;
import io.jangada.server.internal.apply.Applier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the requests in etcd's log into ours. Each gets the mark {@code from_etcd}, so that the members apply it by etcd's rules. This
 * class does what depends only on the request and on the flags. Pure.
 */
final class EtcdRequests {
    /** The requests that may change keys, leases, alarms, users, roles or members. */
    private static final Set<String> WRITES = Set.of("put", "delete_range", "txn", "compaction",
            "lease_grant", "lease_revoke", "alarm", "auth_enable", "auth_disable", "auth_user_add",
            "auth_user_delete", "auth_user_change_password", "auth_user_grant_role",
            "auth_user_revoke_role", "auth_role_add", "auth_role_delete",
            "auth_role_grant_permission", "auth_role_revoke_permission", "cluster_member_attr_set");
    /** Reads, and what an import does not keep: tokens, the remaining times of leases, and etcd's own versions. */
    private static final Set<String> WITHOUT_EFFECT = Set.of("range", "auth_status",
            "auth_user_get", "auth_user_list", "auth_role_get", "auth_role_list", "authenticate",
            "lease_checkpoint", "cluster_version_set", "downgrade_info_set",
            "downgrade_version_test");
    private static final Set<String> ENVELOPE = Set.of("ID", "header");

    /** In a request of version 2, this field is the method. In one of version 3, it wraps a request of version 2. */
    private static final int V2 = 2;
    private static final int V2_PATH = 3;
    private static final int V2_VALUE = 4;
    private static final Pattern V2_ATTRIBUTES = Pattern
            .compile("/0/members/([0-9a-f]{1,16})/attributes");
    private static final int BCRYPT_COST = 10;

    private final long ttlSecondsMin;

    /** A converter for a cluster that gives each lease at least {@code ttlSecondsMin}. */
    EtcdRequests(long ttlSecondsMin) {
        this.ttlSecondsMin = ttlSecondsMin;
    }

    /** The request with the same effect as {@code data}; empty if that has none. */
    Optional<InternalRaftRequest> convert(ByteString data) throws EntryRefusedException {
        Fields fields = Fields.parse(data);
        if (fields.all().hasField(V2)) {
            return ofVersion2(fields);
        }
        if (!writes(fields)) {
            return Optional.empty();
        }
        InternalRaftRequest.Builder request = parse(data).toBuilder();
        RequestHeader header = request.getHeader();
        request.clearID().setHeader(RequestHeader.newBuilder().setFromEtcd(true)
                .setUsername(header.getUsername()).setAuthRevision(header.getAuthRevision()));
        if (request.hasLeaseGrant()) { // etcd does this when it applies the entry (lessor.Grant).
            request.getLeaseGrantBuilder()
                    .setTTL(Math.max(ttlSecondsMin, request.getLeaseGrant().getTTL()));
        } else if (request.hasAuthUserAdd()) {
            AuthUserAddRequest.Builder add = request.getAuthUserAddBuilder();
            add.setHashedPassword(hash(add.getPassword(), add.getHashedPassword(), header))
                    .clearPassword();
        } else if (request.hasAuthUserChangePassword()) {
            AuthUserChangePasswordRequest.Builder change = request
                    .getAuthUserChangePasswordBuilder();
            change.setHashedPassword(hash(change.getPassword(), change.getHashedPassword(), header))
                    .clearPassword();
        }
        return Optional.of(request.build());
    }

    /** The name and the client URLs that a member publishes with {@code data}; empty for any other request. */
    static Optional<ClusterMemberAttrSetRequest> publication(ByteString data)
            throws EntryRefusedException {
        Fields fields = Fields.parse(data);
        if (fields.all().hasField(V2)) {
            return ofVersion2(fields).map(InternalRaftRequest::getClusterMemberAttrSet);
        }
        return fields.all().hasField(InternalRaftRequest.CLUSTER_MEMBER_ATTR_SET_FIELD_NUMBER)
                ? Optional.of(parse(data).getClusterMemberAttrSet())
                : Optional.empty();
    }

    /* etcd 3.5 publishes a member's name and client URLs in this way. Other requests of version 2 set the cluster's version, or change
     * the store of version 2, which is not imported (etcd 3.5: applierV2store.Put). */
    private static Optional<InternalRaftRequest> ofVersion2(Fields fields)
            throws EntryRefusedException {
        Fields request = fields.all().hasField(V2_PATH) ? fields : Fields.parse(fields.bytes(V2));
        Matcher path = V2_ATTRIBUTES.matcher(request.bytes(V2_PATH).toStringUtf8());
        if (!request.bytes(V2).toStringUtf8().equals("PUT") || !path.matches()) {
            return Optional.empty();
        }
        return Optional.of(InternalRaftRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setFromEtcd(true))
                .setClusterMemberAttrSet(ClusterMemberAttrSetRequest.newBuilder()
                        .setMemberID(Long.parseUnsignedLong(path.group(1), 16))
                        .setMemberAttributes(
                                MemberJson.parse(request.bytes(V2_VALUE)).attributes()))
                .build());
    }

    /* Also refuses the numbers of our own requests: a later etcd may use them for something else. */
    private static boolean writes(Fields request) throws EntryRefusedException {
        boolean writes = false;
        for (int number : request.all().asMap().keySet()) {
            FieldDescriptor field = InternalRaftRequest.getDescriptor().findFieldByNumber(number);
            String name = field == null ? "" : field.getName();
            if (WRITES.contains(name)) {
                writes = true;
            } else if (!WITHOUT_EFFECT.contains(name) && !ENVELOPE.contains(name)) {
                throw new EntryRefusedException("a request of unknown type " + number);
            }
        }
        return writes;
    }

    /* etcd logs the unknown fields that a client has sent, and ignores them. */
    private static InternalRaftRequest parse(ByteString data) throws EntryRefusedException {
        CodedInputStream in = data.newCodedInput();
        int _ = in.setRecursionLimit(Applier.DEPTH_MAX);
        try {
            return DiscardUnknownFieldsParser.wrap(InternalRaftRequest.parser()).parseFrom(in);
        } catch (InvalidProtocolBufferException unreadable) {
            throw new EntryRefusedException(
                    "a request that cannot be decoded, because it has a name that is not UTF-8 or more"
                            + " than " + Applier.DEPTH_MAX + " levels of nested messages",
                    unreadable);
        }
    }

    /* A member of etcd 3.4 proposes the password itself (etcd: selectPassword). The salt is the request's unique ID, so that all members
     * write the same entry. */
    private static String hash(String password, String hashed, RequestHeader header) {
        if (password.isEmpty() || !hashed.isEmpty()) {
            return hashed;
        }
        byte[] salt = ByteBuffer.allocate(BCrypt.SALT_LENGTH).putLong(header.getID()).array();
        return Base64.getEncoder().encodeToString(BCrypt
                .with(BCrypt.Version.VERSION_2A,
                        LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
                .hash(BCRYPT_COST, salt, password.getBytes(StandardCharsets.UTF_8)));
    }
}
