// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.Outcome;
import io.jangada.network.HostPort;
import java.net.InetAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One address of a service, with at most one connection. It connects on demand, and pauses after a failure. Belongs to the client's loop. */
final class Host {
    private final HostPort address;
    /** Null if any address of the name will do. */
    private final @Nullable InetAddress pinned;
    private final Dialer dialer;
    private @Nullable Connection connection;
    /** Why the last connection ended; null again after a handshake. */
    private Outcome.@Nullable Failed failure;
    private int failureCount;
    private long reconnectNanos;
    private long memberId;

    Host(HostPort address, @Nullable InetAddress pinned, Dialer dialer) {
        this.pinned = pinned;
        this.address = address;
        this.dialer = dialer;
    }

    HostPort address() {
        return address;
    }

    /** The IP address at the other end of the connection, once that is open. */
    Optional<InetAddress> remote() {
        return connection == null ? Optional.empty() : connection.remote();
    }

    /** The member at the other end of the connection; 0 without one. */
    long memberId() {
        return memberId;
    }

    boolean hasConnection() {
        return connection != null;
    }

    boolean hasFailed() {
        return failure != null;
    }

    /** Sends {@code attempt} as soon as possible. During a pause, the attempt fails at once. */
    void send(Attempt attempt) {
        maybeConnect();
        if (connection != null) {
            connection.send(attempt);
        } else {
            Outcome.Failed last = requireNonNull(failure);
            attempt.fail(last.failure(), last.explanation());
        }
    }

    /** Ensures that {@code attempt} gets no outcome, and is not sent if it still waits. */
    void withdraw(Attempt attempt) {
        if (connection != null) {
            connection.withdraw(attempt);
        }
    }

    void maybeConnect() {
        if (connection == null && (failure == null || System.nanoTime() - reconnectNanos >= 0)) {
            connection = new Connection(this, dialer.clusterId());
            dialer.dial(address, pinned, failureCount, connection);
        }
    }

    void connected(long member) {
        memberId = member;
        failure = null;
        failureCount = 0;
    }

    void disconnected(Outcome.Failed why) {
        connection = null;
        memberId = 0;
        failure = why;
        reconnectNanos = System.nanoTime() + Pauses.nanosAfter(++failureCount);
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
