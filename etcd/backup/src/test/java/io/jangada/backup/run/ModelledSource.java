// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserDeleteRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.fixture.OneMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends requests to a member, and computes their effects by itself. No lease expires during a test. For one thread. */
final class ModelledSource {
    static final long TTL_SECONDS = 3_600;

    private final OneMember member;
    private final Map<String, KeyValue> keys = new HashMap<>();
    private final Map<Long, Long> leases = new HashMap<>();
    private final Set<String> users = new HashSet<>();
    private Channel channel;
    private long revision = 1;
    private long compactRevision;
    private final AtomicInteger valueCount;

    /** The member must have no keys and leases yet. */
    ModelledSource(OneMember member) {
        this(member, new AtomicInteger());
    }

    private ModelledSource(OneMember member, AtomicInteger valueCount) {
        this.member = member;
        this.valueCount = valueCount;
        channel = member.asRoot();
        users.addAll(member.side().userNames());
    }

    SourceState state() {
        return new SourceState(revision, keys, leases, users);
    }

    SourceState put(String key) {
        return txn(List.of(), List.of(key), 0);
    }

    /** Deletes some prefixes, and puts other keys with values that no key has had. */
    SourceState txn(List<String> deletedPrefixes, List<String> putKeys, long lease) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        boolean hasChanged = !putKeys.isEmpty();
        for (String prefix : deletedPrefixes) {
            txn.addSuccessBuilder().getRequestDeleteRangeBuilder()
                    .setKey(ByteString.copyFromUtf8(prefix))
                    .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
            hasChanged |= keys.keySet().removeIf(key -> key.startsWith(prefix));
        }
        revision += hasChanged ? 1 : 0;
        for (String key : putKeys) {
            ByteString value = ByteString.copyFromUtf8("v" + valueCount.getAndIncrement());
            store(key, value, lease);
            txn.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8(key))
                    .setValue(value)
                    .setLease(lease);
        }
        assertThat(KVGrpc.newBlockingStub(channel).txn(txn.build()).getHeader().getRevision())
                .isEqualTo(revision);
        return state();
    }

    /** Checks that another client has put exactly these values and leases, in one transaction. */
    void expectPuts(List<KeyValue> puts) {
        revision += puts.isEmpty() ? 0 : 1;
        puts.forEach(put -> store(put.getKey().toStringUtf8(), put.getValue(), put.getLease()));
        SourceState actual = SourceState.of(member);
        assertThat(actual.keys().keySet()).containsExactlyInAnyOrderElementsOf(keys.keySet());
        assertThat(actual).isEqualTo(state());
    }

    private void store(String key, ByteString value, long lease) {
        KeyValue old = keys.getOrDefault(key,
                KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key))
                        .setCreateRevision(revision).build());
        keys.put(key, old.toBuilder().setValue(value).setLease(lease).setModRevision(revision)
                .setVersion(old.getVersion() + 1).build());
    }

    void compact(long upTo) {
        member.compact(upTo);
        compactRevision = upTo;
    }

    /** The last compaction since the last restore; 0 if there is none. */
    long compactRevision() {
        return compactRevision;
    }

    void grant(long id, long ttlSeconds) {
        LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build());
        leases.put(id, ttlSeconds);
    }

    void revoke(long id) {
        LeaseGrpc.newBlockingStub(channel)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
        leases.remove(id);
        revision += keys.values().removeIf(key -> key.getLease() == id) ? 1 : 0;
    }

    void addOrDeleteUser(String name) {
        var auth = AuthGrpc.newBlockingStub(channel);
        if (users.remove(name)) {
            auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build());
        } else {
            auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("secret")
                    .setOptions(UserAddOptions.getDefaultInstance()).build());
            users.add(name);
        }
    }

    void restart() throws IOException {
        member.stop();
        member.start();
        channel = member.asRoot();
    }

    /** Restores the member from {@code file}, and checks that it then serves {@code content}. etcd 3.4 cannot bump. */
    void restore(Path file, SourceState content, long bump) throws IOException {
        member.restore(file, bump);
        expect(content, member.side().isEtcd34() ? 0 : bump, 0);
    }

    /** A copy of the member's data directory, and its content. */
    record Disk(Path directory, SourceState content, long compactRevision) {}

    /** Restarts the member to copy its disk. */
    Disk copyDisk() throws IOException {
        Disk disk = new Disk(member.copyDisk(), state(), compactRevision);
        channel = member.asRoot();
        return disk;
    }

    void startOn(Disk disk) throws IOException {
        member.startOn(disk.directory());
        expect(disk.content(), 0, disk.compactRevision());
    }

    /** The model of {@code twin}, which runs on {@code disk}. */
    ModelledSource ofTwin(OneMember twin, Disk disk) {
        ModelledSource model = new ModelledSource(twin, valueCount);
        model.expect(disk.content(), 0, disk.compactRevision());
        return model;
    }

    private void expect(SourceState content, long bump, long compacted) {
        channel = member.asRoot();
        revision = content.revision() + bump;
        compactRevision = compacted;
        keys.clear();
        keys.putAll(content.keys());
        leases.clear();
        leases.putAll(content.leases());
        users.clear();
        users.addAll(content.users());
        assertThat(SourceState.of(member)).isEqualTo(state());
    }
}
