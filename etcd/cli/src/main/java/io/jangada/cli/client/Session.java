// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A lease for the time of a command. A thread renews it. When the command ends, even by Ctrl-C, the lease is revoked, and its keys are
 * deleted.
 */
public final class Session implements AutoCloseable {
    private static final Duration REVOKE_MAX = Duration.ofSeconds(2);

    private final LeaseRenewals renewals;
    private final long lease;
    private final Duration revokeMax;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    /** Whether the command holds its lock or leadership. The command's thread writes it; the JVM's shutdown hook reads it. */
    private volatile boolean holds;
    /** The command's thread writes it; the JVM's shutdown hook reads it. */
    private volatile boolean closed;

    private Session(LeaseRenewals renewals, long lease, Duration revokeMax) {
        this.renewals = renewals;
        this.lease = lease;
        this.revokeMax = revokeMax;
    }

    /** Grants a lease of {@code ttlSeconds}, and starts to renew it. */
    public static Session open(EtcdClient etcd, long ttlSeconds) {
        return open(etcd, ttlSeconds, Thread::sleep, REVOKE_MAX);
    }

    /**
     * The same, with settings for tests.
     *
     * @param pause waits between the renewals
     * @param revokeMax the maximum time for the revocation at the end
     */
    static Session open(EtcdClient etcd, long ttlSeconds, LeaseRenewals.Pause pause,
            Duration revokeMax) {
        long lease = etcd.lease().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds)
                .build()).getID();
        var session = new Session(new LeaseRenewals(etcd, lease, pause), lease, revokeMax);
        Thread.ofPlatform().daemon().name("lease-renewals").start(session::keepAlive);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(session::giveUp, "give-up"));
        return session;
    }

    /** The ID of the lease. */
    public long lease() {
        return lease;
    }

    /** Tells the session that the command holds its lock or leadership. From now on, a signal ends the command with exit code 0. */
    public void held() {
        holds = true;
    }

    /**
     * Waits until the lease is lost. A signal ends the process, and so the wait.
     *
     * @throws CommandFailure always
     */
    public void await() {
        lost.join();
        throw CommandFailure.error("session expired");
    }

    private void keepAlive() {
        try {
            while (renewals.renew().getTTL() > 0) {
                renewals.awaitNext();
            }
        } catch (StatusException | StatusRuntimeException | CommandFailure _) {
            // The lease is lost; the code below reports that.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            lost.complete(null);
        }
    }

    /** Runs in the JVM's shutdown hook. After a signal, only halt() can set the exit code. */
    private void giveUp() {
        if (!closed) {
            if (!holds) {
                StandardError.say("Error: context canceled");
            }
            close();
            Runtime.getRuntime().halt(holds ? 0 : 1);
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            LeaseGrpc.newBlockingStub(renewals.channel())
                    .withDeadlineAfter(revokeMax.toMillis(), TimeUnit.MILLISECONDS)
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
        } catch (StatusRuntimeException _) {
            // The lease expires by itself.
        }
    }
}
