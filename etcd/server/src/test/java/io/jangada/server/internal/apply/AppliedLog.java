// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.VersionRaise;
import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.ClusterMemberAttrSetRequest;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.ProposalResult;
import java.util.Collections;
import java.util.List;

/** A state machine in memory, to which a test gives entries one by one. */
public final class AppliedLog implements AutoCloseable {
    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final Applier applier;
    private long index = 1;

    /** The members 1 and 2 with an empty state of {@code version}. */
    public AppliedLog(int version) {
        this(version, new ApplyObserver() {});
    }

    /** The same, with an observer. */
    public AppliedLog(int version, ApplyObserver observer) {
        applier = new Applier(store, List.of(member(1), member(2)), observer);
        begin(store, version);
        var _ = applier.recover();
        applier.initialize(
                new AppliedState(new EntryId(1, 1), ConfState.ofVoters(List.of(1L, 2L))));
    }

    /** Gives the empty {@code store} a version. */
    public static void begin(MvccStore store, int version) {
        ApplyBatch batch = store.beginBatch();
        batch.putMeta(AppliedRecord.NAME, AppliedRecord.encode(AppliedState.NONE, version));
        batch.commit();
    }

    /** A member that has not published anything. */
    public static Member member(long id) {
        return Member.newBuilder().setID(id).build();
    }

    /** The store. */
    public MvccStore store() {
        return store;
    }

    /** The state machine. */
    public Applier applier() {
        return applier;
    }

    /** The index of the last entry. */
    public long index() {
        return index;
    }

    /** Applies the next entry. */
    public ApplyResult apply(InternalRaftRequest.Builder request) {
        return applier.apply(List.of(new Command(1, ++index, bytes(request)))).get(0);
    }

    /** Applies the next entry, which the state machine must not reject. */
    public void accept(InternalRaftRequest.Builder request) {
        assertThat(apply(request)).as("%s", request.build().getAllFields().keySet())
                .isInstanceOf(ApplyResult.Done.class);
    }

    /** Fails unless the member has applied a proposal, and its state machine has accepted it. */
    public static void assertAccepted(ProposalResult<?> result) {
        assertThat(result).isInstanceOfSatisfying(ProposalResult.Applied.class,
                applied -> assertThat(applied.result()).isInstanceOf(ApplyResult.Done.class));
    }

    /** The data of the entry for {@code request}. */
    public static Bytes bytes(InternalRaftRequest.Builder request) {
        return Bytes.wrap(request.build().toByteArray());
    }

    /** Puts {@code count} keys that begin with {@code k}. */
    public void fill(int count, int valueBytes, long lease) {
        for (int first = 0; first < count; first += 1_000) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = first; i < Math.min(count, first + 1_000); i++) {
                txn.addSuccessBuilder().setRequestPut(put("k" + i, valueBytes, lease).getPut());
            }
            assertThat(apply(InternalRaftRequest.newBuilder().setTxn(txn)))
                    .isInstanceOf(ApplyResult.Done.class);
        }
    }

    /** The number of keys in {@code store} that begin with {@code k}. */
    public static long count(MvccStore store) {
        try (ReadView view = store.view()) {
            return RangeReader.count(view, range().build());
        }
    }

    /** All keys that begin with {@code k}. */
    public static RangeRequest.Builder range() {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"));
    }

    /** Deletes that range. */
    public static InternalRaftRequest.Builder deletion() {
        return InternalRaftRequest.newBuilder().setDeleteRange(DeleteRangeRequest.newBuilder()
                .setKey(range().getKey()).setRangeEnd(range().getRangeEnd()));
    }

    /** Compares that range {@code times} times, and puts the key {@code after}. */
    public static InternalRaftRequest.Builder comparison(int times) {
        Compare exists = Compare.newBuilder().setKey(range().getKey())
                .setRangeEnd(range().getRangeEnd()).setTarget(Compare.CompareTarget.LEASE)
                .setResult(Compare.CompareResult.NOT_EQUAL).setLease(-1).build();
        return InternalRaftRequest.newBuilder()
                .setTxn(TxnRequest.newBuilder().addAllCompare(Collections.nCopies(times, exists))
                        .addSuccess(
                                RequestOp.newBuilder().setRequestPut(put("after", 1, 0).getPut())));
    }

    /** Puts one key. */
    public static InternalRaftRequest.Builder put(String key, int valueBytes, long lease) {
        return InternalRaftRequest.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(new byte[valueBytes])).setLease(lease));
    }

    /** Grants a lease. */
    public static InternalRaftRequest.Builder grant(long id, long ttlSeconds) {
        return InternalRaftRequest.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds));
    }

    /** Revokes a lease. */
    public static InternalRaftRequest.Builder revoke(long id) {
        return InternalRaftRequest.newBuilder()
                .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id));
    }

    /** Publishes the memory of a member. */
    public static InternalRaftRequest.Builder publish(long member, long entryBytesMax) {
        return InternalRaftRequest.newBuilder()
                .setClusterMemberAttrSet(
                        ClusterMemberAttrSetRequest.newBuilder().setMemberID(member)
                                .setMemberAttributes(Attributes.newBuilder().setName("m" + member)
                                        .addClientUrls("http://m" + member)
                                        .setEntryBytesMax(entryBytesMax)));
    }

    /** Raises the version. */
    public static InternalRaftRequest.Builder raise(int version) {
        return InternalRaftRequest.newBuilder()
                .setVersionRaise(VersionRaise.newBuilder().setVersion(version));
    }

    @Override
    public void close() {
        store.close();
    }
}
