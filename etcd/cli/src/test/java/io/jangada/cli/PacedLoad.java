// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.TxnRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * One client for each member, which sends it puts, transactions, deletions and leases, and records the answers in a {@link Ledger}. The
 * clients pause between their writes, so that members that start get most of the processor time. Thread-safe.
 */
final class PacedLoad implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(30);
    /** A client then gives up its write, and sends the next one. No test needs a certain write to succeed. */
    private static final long TIMEOUT_MILLIS = 5_000;
    private static final long TTL_SECONDS = 3_600;

    private enum Write {
        PUT, CREATE, PUT_AND_DELETE, PUT_WITH_LEASE, PUT_AND_REVOKE
    }

    private final Ledger ledger;
    private final ExecutorService clients = Executors
            .newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    private final AtomicLong acknowledgedCount = new AtomicLong();

    PacedLoad(List<MemberProcess> members, Ledger ledger) {
        this.ledger = ledger;
        members.forEach(member -> clients.execute(() -> run(member)));
    }

    private void run(MemberProcess member) {
        while (!clients.isShutdown()) {
            for (Write write : Write.values()) {
                try {
                    send(write, member);
                    acknowledgedCount.incrementAndGet();
                } catch (StatusRuntimeException _) {
                    // The outcome may be unknown, so the ledger expects nothing of this key.
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private void send(Write write, MemberProcess member) {
        KVGrpc.KVBlockingStub kv = member.kv(TIMEOUT_MILLIS);
        LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(member.channel())
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        String key = ledger.newKey(write.name());
        // The releases store a value of this length in different rows.
        ByteString value = Calls
                .bytes("value of " + key + (key.endsWith("7") ? ".".repeat(600) : ""));
        switch (write) {
            case PUT -> {
                kv.put(Calls.put(key, value).build());
                ledger.expect(key, value);
            }
            case CREATE -> {
                // If the cluster applied this transaction twice, the second branch would spoil the value.
                kv.txn(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder().setKey(Calls.bytes(key)).setVersion(0))
                        .addSuccess(Calls.op(Calls.put(key, value)))
                        .addFailure(Calls.op(Calls.put(key, ByteString.EMPTY))).build());
                ledger.expect(key, value);
            }
            case PUT_AND_DELETE -> {
                kv.put(Calls.put(key, value).build());
                kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(Calls.bytes(key)).build());
                ledger.expectAbsent(key);
            }
            case PUT_WITH_LEASE -> {
                kv.put(Calls.put(key, value).setLease(grant(leases)).build());
                ledger.expect(key, value);
            }
            case PUT_AND_REVOKE -> {
                long lease = grant(leases);
                kv.put(Calls.put(key, value).setLease(lease).build());
                leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
                ledger.expectAbsent(key);
            }
        }
    }

    private static long grant(LeaseGrpc.LeaseBlockingStub leases) {
        return leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
                .getID();
    }

    long acknowledgedCount() {
        return acknowledgedCount.get();
    }

    /** Stops the clients, and waits for their last answers. Idempotent. */
    @Override
    public void close() {
        clients.close();
    }
}
