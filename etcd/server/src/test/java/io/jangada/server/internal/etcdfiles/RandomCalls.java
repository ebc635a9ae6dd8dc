// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.auth.Permission;
import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AuthDisableRequest;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthRoleListRequest;
import io.jangada.api.etcd.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserDeleteRequest;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthUserRevokeRoleRequest;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.api.etcd.MemberUpdateRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import java.util.List;
import java.util.random.RandomGenerator;

/** Sends random requests of all kinds that reach etcd's log, as changing users. Many of them are refused. For one thread. */
final class RandomCalls {
    static final List<String> USERS = List.of("u0", "u1", "u2", "u3");
    static final List<String> PASSWORDS = List.of("p0", "p1", "p2");
    /** The only lease that expires. With two of them, the order of their ends would depend on the time. */
    static final long SHORT_LEASE = 9;
    private static final long OTHER_MEMBER = 77;

    private final Client root;
    private final Client user;
    private final RandomGenerator random;
    private final List<String> learnerUrls;
    private final String ownUrl;
    private final boolean hasShortLease;
    private long revision = 1;

    RandomCalls(Client root, Client user, RandomGenerator random, List<String> learnerUrls,
            String ownUrl, boolean hasShortLease) {
        this.root = root;
        this.user = user;
        this.random = random;
        this.learnerUrls = learnerUrls;
        this.ownUrl = ownUrl;
        this.hasShortLease = hasShortLease;
    }

    /** Makes one call, and ignores its error. Most calls that do not concern keys make etcd write its database at once. */
    void call(boolean isForKeys) {
        try {
            int kind = random.nextInt(100);
            Client caller = random.nextBoolean() ? root : user;
            if (isForKeys || kind < 45) {
                keys(caller);
            } else if (kind < 55) {
                leases(caller);
            } else if (kind < 83) {
                usersAndRoles(oneIn(8) ? user : root);
            } else if (kind < 93) {
                login();
            } else {
                cluster(oneIn(8) ? user : root);
            }
        } catch (StatusRuntimeException _) {
            // The test compares states, not answers.
        }
    }

    private void keys(Client caller) {
        revision = switch (random.nextInt(5)) {
            case 0, 1 -> caller.kv().put(put(true)).getHeader().getRevision();
            case 2 -> caller.kv().deleteRange(delete()).getHeader().getRevision();
            default -> caller.kv().txn(txn(2, oneIn(2))).getHeader().getRevision();
        };
    }

    private PutRequest put(boolean mayKeep) {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key()).setPrevKv(oneIn(3))
                .setIgnoreValue(mayKeep && oneIn(10)).setIgnoreLease(mayKeep && oneIn(10));
        if (!put.getIgnoreValue()) {
            put.setValue(ByteString.copyFromUtf8("v" + random.nextInt(1_000)));
        }
        return put.setLease(!put.getIgnoreLease() && oneIn(3) ? lease() : 0).build();
    }

    private DeleteRangeRequest delete() {
        return DeleteRangeRequest.newBuilder().setKey(key()).setPrevKv(oneIn(3))
                .setRangeEnd(oneIn(3) ? end() : ByteString.EMPTY).build();
    }

    /* etcd 3.7.1 crashes if a transaction deletes a key and then keeps its value or lease. So a transaction does only one of them. */
    private TxnRequest txn(int depth, boolean deletes) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(2); i > 0; i--) {
            txn.addCompare(Compare.newBuilder().setKey(key()).setRangeEnd(end())
                    .setResultValue(random.nextInt(4)).setTargetValue(random.nextInt(5))
                    .setVersion(random.nextInt(3)));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addSuccess(op(depth, deletes));
        }
        return txn.addFailure(op(depth, deletes)).build();
    }

    private RequestOp op(int depth, boolean deletes) {
        RequestOp.Builder op = RequestOp.newBuilder();
        return (switch (random.nextInt(depth > 0 ? 6 : 5)) {
            case 0 -> op.setRequestRange(RangeRequest.newBuilder().setKey(key()).setRangeEnd(end())
                    .setRevision(oneIn(3) ? random.nextLong(revision + 3) : 0));
            case 1 -> deletes ? op.setRequestDeleteRange(delete()) : op.setRequestPut(put(true));
            case 5 -> op.setRequestTxn(txn(depth - 1, deletes));
            default -> op.setRequestPut(put(!deletes));
        }).build();
    }

    private void leases(Client caller) {
        long id = lease();
        var _ = oneIn(4) && id != SHORT_LEASE
                ? caller.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build())
                : caller.leases().leaseGrant(LeaseGrantRequest.newBuilder().setID(id)
                        .setTTL(id == SHORT_LEASE ? 0 : random.nextLong(1_000, 2_000)).build());
    }

    private void usersAndRoles(Client caller) {
        AuthGrpc.AuthBlockingStub auth = caller.auth();
        String name = pick(USERS);
        String role = oneIn(20) ? Client.ROOT : "r" + random.nextInt(3);
        var _ = switch (random.nextInt(24)) {
            case 0, 1, 2 -> auth.userAdd(AuthUserAddRequest.newBuilder().setName(name)
                    .setPassword(pick(PASSWORDS))
                    .setOptions(UserAddOptions.newBuilder().setNoPassword(oneIn(6))).build());
            case 3 -> auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build());
            case 4, 5, 6 -> auth.userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                    .setName(name).setPassword(oneIn(4) ? "" : pick(PASSWORDS))
                    .setHashedPassword(pick(List.of("", "", "bm9uZQ==", "not Base64"))).build());
            case 7, 8, 9, 10 -> auth.userGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build());
            case 11 -> auth.userRevokeRole(
                    AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(role).build());
            case 12, 13 -> auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
            case 14 -> auth.roleDelete(
                    AuthRoleDeleteRequest.newBuilder().setRole("r" + random.nextInt(6)).build());
            case 15, 16, 17, 18, 19 -> auth.roleGrantPermission(AuthRoleGrantPermissionRequest
                    .newBuilder().setName(role).setPerm(Permission.newBuilder().setKey(key())
                            .setRangeEnd(end()).setPermTypeValue(random.nextInt(3)))
                    .build());
            case 20 -> auth.roleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
                    .setRole(role).setKey(key()).setRangeEnd(end()).build());
            case 21 -> oneIn(4)
                    ? auth.authDisable(AuthDisableRequest.getDefaultInstance())
                    : auth.authEnable(AuthEnableRequest.getDefaultInstance());
            case 22 -> auth.userGet(AuthUserGetRequest.newBuilder().setName(name).build());
            default -> auth.roleList(AuthRoleListRequest.getDefaultInstance());
        };
    }

    private void login() {
        if (root.login(Client.ROOT, Client.ROOT)) {
            String name = pick(USERS);
            var _ = PASSWORDS.stream().anyMatch(password -> user.login(name, password));
        }
    }

    /* Never compacts at revision 0: etcd would then give the hash of that compaction for the newest revision (HashByRev). */
    private void cluster(Client caller) {
        var _ = switch (random.nextInt(8)) {
            case 0 -> caller.kv().compact(CompactionRequest.newBuilder()
                    .setRevision(random.nextLong(revision / 2 + 1, revision + 2)).build());
            case 1 -> caller.maintenance().alarm(AlarmRequest.newBuilder().setMemberID(OTHER_MEMBER)
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .setAlarmValue(pick(List.of(1, 1, 2, 7))).build());
            case 2, 3, 4, 5 -> Holdings.disarm(caller);
            default -> changeLearners(caller.cluster());
        };
    }

    /* After a restart, etcd 3.7.1 lists the URL of an update that it has refused (UpdateRaftAttributes). So only this client moves a
     * learner to its own URL, and only if no learner has that URL. */
    private Object changeLearners(ClusterGrpc.ClusterBlockingStub cluster) {
        List<Member> learners = cluster.memberList(MemberListRequest.getDefaultInstance())
                .getMembersList().stream().filter(Member::getIsLearner).toList();
        if (learners.isEmpty() || oneIn(2)) {
            return cluster.memberAdd(MemberAddRequest.newBuilder().setIsLearner(true)
                    .addPeerURLs(pick(learnerUrls)).build());
        }
        long id = pick(learners).getID();
        return oneIn(2) || learners.stream().anyMatch(one -> one.getPeerURLs(0).equals(ownUrl))
                ? cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build())
                : cluster.memberUpdate(MemberUpdateRequest.newBuilder().setID(id)
                        .addPeerURLs(ownUrl).build());
    }

    private ByteString key() {
        return ByteString.copyFromUtf8("k" + random.nextInt(8));
    }

    /* A single key, all keys from it on, or a range that may be empty. */
    private ByteString end() {
        return switch (random.nextInt(3)) {
            case 0 -> ByteString.EMPTY;
            case 1 -> ByteString.copyFrom(new byte[1]);
            default -> key();
        };
    }

    private long lease() {
        return hasShortLease && oneIn(3) ? SHORT_LEASE : random.nextLong(1, 5);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
