// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.move;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.jangada.api.auth.Permission;
import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseStatus;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster of etcd or Jangada. Its helpers call the first member as root. */
public final class Site {
    static final String PASSWORD = "secret";
    static final ByteString ALL = bytes("\0");

    /** One of the few linearizable reads that a standby serves. */
    private static final RangeRequest PROBE = RangeRequest.newBuilder().setKey(ALL)
            .setCountOnly(true).build();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(500).toNanos();

    private final List<LoggedProcess> members = new ArrayList<>();
    private final List<String> endpoints = new ArrayList<>();
    private final List<ManagedChannel> asRoot = new ArrayList<>();
    private final List<ManagedChannel> asApp = new ArrayList<>();

    Site(Sites sites, List<String> program, int size, Path data) throws IOException {
        List<MemberUrls> all = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            MemberUrls free = MemberUrls.free("m" + i);
            all.add(new MemberUrls(free.name(), "https://" + free.endpoint(), free.peerUrl()));
        }
        for (MemberUrls member : all) {
            endpoints.add(member.clientUrl());
            members.add(sites.start("member", program,
                    member.flags(data.resolve(member.name()), all)));
            asRoot.add(sites.connect(member.endpoint(), "root"));
            asApp.add(sites.connect(member.endpoint(), "app"));
        }
        awaitMembers();
    }

    /** Waits until each member takes part. */
    public void awaitMembers() {
        for (int i = 0; i < members.size(); i++) {
            ManagedChannel channel = asRoot.get(i);
            await(members.get(i).says(LoggedProcess.READY)::output, () -> {
                channel.resetConnectBackoff();
                return KVGrpc.newBlockingStub(channel).withDeadlineAfter(Duration.ofSeconds(2))
                        .range(PROBE).hasHeader();
            });
            asApp.get(i).resetConnectBackoff();
        }
    }

    public List<LoggedProcess> members() {
        return members;
    }

    /** A connection to each member as the user app, who may write all keys. */
    public List<ManagedChannel> asApp() {
        return asApp;
    }

    public Channel asRoot() {
        return asRoot.getFirst();
    }

    /** The leader's position among the {@link #members}. */
    int leader() {
        return IntStream.range(0, members.size()).filter(i -> {
            StatusResponse status = MaintenanceGrpc.newBlockingStub(asRoot.get(i))
                    .status(StatusRequest.getDefaultInstance());
            return status.getLeader() == status.getHeader().getMemberId();
        }).findFirst().orElseThrow();
    }

    String endpoints() {
        return String.join(",", endpoints);
    }

    KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(asRoot());
    }

    LeaseGrpc.LeaseBlockingStub lease() {
        return LeaseGrpc.newBlockingStub(asRoot());
    }

    AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(asRoot());
    }

    MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(asRoot());
    }

    /** Adds the users root and app, and enables them. */
    public Site withUsers() {
        for (String name : List.of("root", "app")) {
            ensure(() -> auth().userAdd(AuthUserAddRequest.newBuilder().setName(name)
                    .setPassword(PASSWORD).setOptions(UserAddOptions.getDefaultInstance())
                    .build()));
            ensure(() -> auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build()));
            ensure(() -> auth().userGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build()));
        }
        ensure(() -> auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("app").setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE).setKey(ALL).setRangeEnd(ALL))
                .build()));
        ensure(() -> auth().authEnable(AuthEnableRequest.getDefaultInstance()));
        return this;
    }

    /* On a slow machine, an election can take the answer of a change, or the change itself. */
    private static void ensure(Runnable change) {
        await(() -> "a change of users", () -> {
            try {
                change.run();
            } catch (StatusRuntimeException failed) {
                if (!String.valueOf(failed.getMessage()).contains("already exists")) {
                    throw failed;
                }
            }
            return true;
        });
    }

    /** Puts a key as the user app, and returns the revision. */
    long put(String key, long lease) {
        return KVGrpc.newBlockingStub(asApp.getFirst()).withWaitForReady()
                .put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("of " + key))
                        .setLease(lease).build())
                .getHeader().getRevision();
    }

    /** Makes {@code count} puts, many in each revision. */
    void putAll(int count, IntFunction<PutRequest.Builder> put) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            txn.addSuccessBuilder().setRequestPut(put.apply(i));
            if (txn.getSuccessCount() == 128 || i == count - 1) {
                kv().txn(txn.build());
                txn.clear();
            }
        }
    }

    /** Puts up to 4,096 keys in one revision. A path through nested transactions may have 128 operations. */
    void putInOneRevision(int count) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int first = 0; first < count; first += 64) {
            TxnRequest.Builder nested = txn.addSuccessBuilder().getRequestTxnBuilder();
            IntStream.range(first, Math.min(first + 64, count)).forEach(
                    i -> nested.addSuccessBuilder().getRequestPutBuilder()
                            .setKey(bytes("many/" + i)));
        }
        kv().txn(txn.build());
    }

    /** Makes {@code count} revisions, many at a time. */
    void addRevisions(int count) {
        PutRequest put = PutRequest.newBuilder().setKey(bytes("often")).build();
        for (int left = count; left > 0; left -= 200) {
            Stream.generate(() -> KVGrpc.newFutureStub(asRoot()).put(put))
                    .limit(Math.min(left, 200))
                    .toList().forEach(Futures::getUnchecked);
        }
    }

    DeleteRangeResponse delete(String from, String to) {
        return kv().deleteRange(
                DeleteRangeRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(to)).build());
    }

    void grant(long id, long ttlSeconds) {
        lease().leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build());
    }

    /** Renews the leases from {@code first} to {@code last}, and returns their new TTLs in seconds. */
    List<Long> renew(long first, long last) throws StatusException, InterruptedException {
        var stream = LeaseGrpc.newBlockingV2Stub(asRoot()).leaseKeepAlive();
        List<Long> ttls = new ArrayList<>();
        for (long id = first; id <= last; id++) {
            stream.write(LeaseKeepAliveRequest.newBuilder().setID(id).build());
            ttls.add(Objects.requireNonNull(stream.read()).getTTL());
        }
        stream.halfClose();
        return ttls;
    }

    void revoke(long id) {
        lease().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    void compact(long revision) {
        kv().compact(
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    }

    long revision() {
        return kv().range(PROBE).getHeader().getRevision();
    }

    /** The TTL of each lease. */
    Map<Long, Long> leases() {
        return lease().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                .collect(Collectors.toMap(LeaseStatus::getID,
                        one -> lease().leaseTimeToLive(
                                LeaseTimeToLiveRequest.newBuilder().setID(one.getID()).build())
                                .getGrantedTTL()));
    }

    /** The distinct hashes of the members at {@code revision}, each with its compact revision. */
    public Set<String> hashes(long revision) {
        return asRoot.stream()
                .map(channel -> MaintenanceGrpc.newBlockingStub(channel)
                        .hashKV(HashKVRequest.newBuilder().setRevision(revision).build()))
                .map(hash -> hash.getHash() + " after " + hash.getCompactRevision())
                .collect(Collectors.toSet());
    }

    private List<Object> state() {
        return List.of(revision(), hashes(0), leases(),
                kv().range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setCountOnly(true)
                        .setSerializable(true)
                        .build()).getCount());
    }

    /** Waits until this cluster has the history, the compaction and the leases of {@code source}. */
    void awaitEqual(Site source, LoggedProcess follow) {
        await(() -> source.state() + ":\n" + follow.output(),
                () -> revision() == source.revision() && state().equals(source.state()));
    }

    /** Asks until {@code condition} holds. A failed call counts as no. */
    public static void await(Supplier<String> what, BooleanSupplier condition) {
        var failure = new AtomicReference<>("");
        Polling.until(() -> what.get() + failure.get(), Polling.PATIENCE, () -> {
            long askedNanos = System.nanoTime();
            try {
                if (condition.getAsBoolean()) {
                    return true;
                }
            } catch (StatusRuntimeException failed) {
                failure.set(" (" + failed.getMessage() + ")");
            }
            // A costly question, such as a hash, would take the processors from the work that it waits for.
            LockSupport.parkNanos(Math.min(10 * (System.nanoTime() - askedNanos), PAUSE_NANOS_MAX));
            return false;
        });
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
