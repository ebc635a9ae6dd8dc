// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.error.EtcdError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Requests at the limits of a member that need little data. The cluster may carry out or refuse each request, but all members must do the
 * same, now and in every replay of the log. For one thread.
 */
final class LargeRequests {
    /**
     * With this flag, the oldest release admits {@link #repeatedCompares}. It counts the memory of all compares, although it holds one at a
     * time.
     */
    static final String ADMIT_COMPARES = "--max-pending-response-bytes=" + (1 << 30);
    /** The default of {@code --max-txn-ops}. */
    static final int TXN_OPS_MAX = 128;

    /** The default of {@code --max-request-bytes}. */
    private static final int REQUEST_BYTES_MAX = 1_536 << 10;
    private static final int NESTED_TXNS = 100;
    private static final int COMPARED_VALUE_BYTES = 1_100_000;

    private final MixedCluster cluster;
    private final Ledger ledger;
    private boolean hasComparedKeys;

    LargeRequests(MixedCluster cluster) {
        this.cluster = cluster;
        this.ledger = cluster.ledger();
    }

    /** Puts the largest value that {@code receiver} admits, to within 32 bytes. */
    void largestPut(MemberProcess receiver) {
        int bytes = REQUEST_BYTES_MAX;
        while (!put(receiver, Calls.zeros(bytes))) {
            bytes -= 32;
            assertThat(bytes).as("the largest value").isGreaterThan(REQUEST_BYTES_MAX - 1_024);
        }
    }

    private boolean put(MemberProcess receiver, ByteString value) {
        return write(receiver, "put of " + value.size() + " bytes", value,
                (kv, key) -> kv.put(Calls.put(key, value).build()));
    }

    /** Sends a transaction with the most operations, and nearly the most bytes. */
    void widestTransaction(MemberProcess receiver) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        ByteString value = Calls.zeros(REQUEST_BYTES_MAX / TXN_OPS_MAX - 32);
        for (int i = 1; i < TXN_OPS_MAX; i++) {
            txn.addSuccess(Calls.op(Calls.put("wide/" + i, value)));
        }
        assertThat(transact(receiver, "widest transaction", txn.build())).isTrue();
    }

    /**
     * Sends a transaction that version 1 cannot parse, and version 2 carries out. Returns whether the cluster carried it out.
     *
     * @param receiver its program knows version 2
     */
    boolean deepTransaction(MemberProcess receiver) {
        TxnRequest txn = TxnRequest.getDefaultInstance();
        for (int i = 0; i < NESTED_TXNS; i++) { // In the branch that does not run, so that the client can parse the answer.
            txn = TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestTxn(txn))
                    .build();
        }
        return transact(receiver, "deep transaction", txn);
    }

    /**
     * Sends a transaction that version 1 carries out, and version 2 refuses: it compares two large values so often that it reads more than
     * 256 MiB. Returns whether the cluster carried it out.
     */
    boolean repeatedCompares(MemberProcess receiver) {
        if (!hasComparedKeys) {
            for (String key : List.of("compared/1", "compared/2")) {
                Calls.answered(receiver,
                        kv -> kv.put(Calls.put(key, Calls.zeros(COMPARED_VALUE_BYTES)).build()));
            }
            hasComparedKeys = true;
        }
        Compare hasNoLease = Compare.newBuilder().setKey(Calls.bytes("compared/"))
                .setRangeEnd(Calls.bytes("compared0")).setTarget(Compare.CompareTarget.LEASE)
                .setLease(0).build();
        return transact(receiver, "repeated compares", TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(TXN_OPS_MAX, hasNoLease)).build());
    }

    /** Compacts all history but the last revision. */
    void compaction(MemberProcess receiver) {
        long revision = Calls.revision(receiver) - 1;
        cluster.print("compaction through " + MixedCluster.name(receiver));
        try {
            Calls.answered(receiver,
                    kv -> kv.compact(CompactionRequest.newBuilder().setRevision(revision).build()));
        } catch (StatusRuntimeException failed) {
            if (!Calls.is(failed, EtcdError.COMPACTED)) { // An earlier attempt has done it.
                throw failed;
            }
        }
    }

    /** Sends {@code txn}, whose compares hold, with one more put that shows its outcome. Returns whether the cluster carried it out. */
    boolean transact(MemberProcess receiver, String what, TxnRequest txn) {
        ByteString value = Calls.bytes(what);
        return write(receiver, what, value, (kv, key) -> kv
                .txn(txn.toBuilder().addSuccess(Calls.op(Calls.put(key, value))).build()));
    }

    /* Each attempt gets a new key, since an attempt with an unknown outcome may be carried out at any later time. */
    private boolean write(MemberProcess receiver, String what, ByteString value,
            BiConsumer<KVGrpc.KVBlockingStub, String> request) {
        var keys = new ArrayList<String>();
        boolean isDone = send(receiver, what, kv -> {
            keys.add(ledger.newKey(what));
            request.accept(kv, keys.getLast());
        });
        if (isDone) {
            ledger.expect(keys.getLast(), value);
        } else {
            ledger.expectAbsent(keys.getLast());
        }
        return isDone;
    }

    /** Sends {@code request} until the cluster carries it out or refuses its size. Returns whether the cluster carried it out. */
    boolean send(MemberProcess receiver, String what, Consumer<KVGrpc.KVBlockingStub> request) {
        String step = what + " through " + MixedCluster.name(receiver);
        try {
            Calls.answered(receiver, kv -> {
                request.accept(kv);
                return true;
            });
            cluster.print(step + ": done");
            return true;
        } catch (StatusRuntimeException failed) {
            cluster.print(step + ": " + failed.getMessage());
            if (Calls.is(failed, EtcdError.REQUEST_TOO_LARGE)
                    || Calls.is(failed, EtcdError.NOT_CAPABLE)) {
                return false;
            }
            throw failed;
        }
    }
}
