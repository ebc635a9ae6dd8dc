// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.toolclient.connection.EtcdClient;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Renews one lease on its own stream. If the member is lost, the stream continues at another one. For one thread, except {@link #channel}.
 */
public final class LeaseRenewals {
    /** After these errors, the user must log in again. */
    private static final Set<String> NEWER_TOKEN_WANTED = Set.of(
            "etcdserver: invalid auth token", "etcdserver: revision of auth store is old");
    private static final LeaseKeepAliveResponse GONE = LeaseKeepAliveResponse.getDefaultInstance();
    /** The number of renewals in a lease's TTL, and the number of attempts for each. */
    private static final int PARTS = 3;

    /** Waits between two renewals. */
    interface Pause {
        /** Waits for {@code millis}, or as long as a test wants. */
        void await(long millis) throws InterruptedException;
    }

    private final EtcdClient etcd;
    private final Pause pause;
    private final LeaseKeepAliveRequest request;
    private volatile Channel channel;
    private BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream;
    /** 0 until the first answer. */
    private long ttlSeconds;
    /** The time at which the lease ends without a renewal, by {@link System#nanoTime}. */
    private long endNanos;

    /** Opens the stream. */
    public LeaseRenewals(EtcdClient etcd, long id) {
        this(etcd, id, Thread::sleep);
    }

    LeaseRenewals(EtcdClient etcd, long id, Pause pause) {
        this.etcd = etcd;
        this.pause = pause;
        request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        channel = etcd.channel();
        stream = open(channel);
    }

    /** The connection to the member that renewed the lease last; it may be lost since. Any thread; does not block. */
    Channel channel() {
        return channel;
    }

    private static BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> open(
            Channel channel) {
        return LeaseGrpc.newBlockingV2Stub(channel).withWaitForReady().leaseKeepAlive();
    }

    /**
     * Renews the lease and waits for the answer. Its TTL is 0 if the lease no longer exists.
     *
     * @throws StatusException if the renewal is refused, or the member is lost before its first answer
     */
    public LeaseKeepAliveResponse renew() throws StatusException, InterruptedException {
        if (ttlSeconds == 0) {
            stream.write(request);
            return answered(stream.read());
        }
        while (true) {
            try {
                long patience = TimeUnit.SECONDS.toMillis(ttlSeconds) / PARTS;
                stream.write(request, patience, TimeUnit.MILLISECONDS);
                LeaseKeepAliveResponse answer = stream.read(patience, TimeUnit.MILLISECONDS);
                if (answer != null) {
                    return answered(answer);
                }
            } catch (StatusException lost) {
                if (lost.getStatus().getCode() != Status.Code.UNAVAILABLE
                        && !NEWER_TOKEN_WANTED
                                .contains(String.valueOf(lost.getStatus().getDescription()))) {
                    throw lost;
                }
            } catch (TimeoutException _) {
                stream.cancel("late", null);
            }
            Optional<Channel> next = etcd.another(endNanos);
            if (next.isEmpty()) {
                return GONE;
            }
            channel = next.get();
            stream = open(channel);
        }
    }

    private LeaseKeepAliveResponse answered(@Nullable LeaseKeepAliveResponse answer) {
        if (answer == null) {
            return GONE;
        }
        ttlSeconds = answer.getTTL();
        endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(ttlSeconds);
        return answer;
    }

    /** Waits until the next renewal is due. */
    public void awaitNext() throws InterruptedException {
        pause.await(Math.max(100, TimeUnit.SECONDS.toMillis(ttlSeconds) / PARTS));
    }
}
