// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.jangada.network.tls.CertificateNames;
import io.jangada.server.internal.auth.Credential;
import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.scheduler.Ticket;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Opens the tickets for the calls of one connection, and counts the connection's own memory. Belongs to the connection's loop. */
public final class ClientChannel {
    private static final AttributeKey<ClientChannel> KEY = AttributeKey.valueOf(ClientChannel.class,
            "own");
    /** Rounded up from heap histograms: a connection has 7.3 kB, 13.2 kB with mTLS, and 15.6 kB in the handshake; a call has 1.8 kB. */
    private static final int CONNECTION_BYTES = 8 << 10;
    private static final int TLS_BYTES = 8 << 10;
    private static final int CALL_BYTES = 2 << 10;
    private static final int ARRAY_BYTES = 24;

    private final Channel channel;
    private final Scheduler scheduler;
    private final ClientChannels users;
    /** The client of calls without a user. */
    private ClientName name;
    private Ticket own = Ticket.UNSCHEDULED;
    private int headerBytes;
    private @Nullable String commonName;
    /** Saves a second check of the token's signature for each call. */
    private @Nullable Proven lastUser;

    private record Proven(Credential credential, ClientName user) {}

    private ClientChannel(Channel channel, Scheduler scheduler, ClientChannels users) {
        this.channel = channel;
        this.scheduler = scheduler;
        this.users = users;
        this.name = new ClientName(ClientName.Kind.ADDRESS,
                channel.remoteAddress() instanceof InetSocketAddress remote
                        ? NetUtil.toAddressString(remote.getAddress())
                        : "local");
    }

    static void attach(Channel channel, Scheduler scheduler, ClientChannels users) {
        ClientChannel client = new ClientChannel(channel, scheduler, users);
        channel.attr(KEY).set(client);
        client.count(CONNECTION_BYTES);
        channel.closeFuture().addListener(_ -> client.own.close());
    }

    /** Empty if the port of {@code channel} has no scheduler. */
    public static Optional<ClientChannel> of(Channel channel) {
        return Optional.ofNullable(channel.attr(KEY).get());
    }

    /** The common name in the verified certificate of the client on {@code channel}; empty if there is none. */
    public static String commonName(Channel channel) {
        return of(channel).map(client -> client.commonName).orElse("");
    }

    /** Counts the memory of {@code tls}. After its handshake, the connection counts for the name in the client's certificate. */
    public void beginTls(SslHandler tls) {
        own.hold(TLS_BYTES);
        tls.handshakeFuture().addListener(done -> {
            if (done.isSuccess() && !own.isClosed()) {
                readCertificate(tls);
            }
        });
    }

    /** Sets the length of the headers that are still arriving. If the client holds too much, the scheduler closes the connection. */
    public void holdHeaders(int bytes) {
        if (bytes != headerBytes) {
            own.hold(bytes - headerBytes);
            headerBytes = bytes;
        }
    }

    /**
     * Opens the ticket for a call on {@code channel}. The caller closes it. A port without a scheduler has {@link Ticket#UNSCHEDULED}.
     *
     * @param headers may have a token
     * @param onRefusal must end the call; it runs as a later task of the loop
     */
    public static Ticket openCall(Channel channel, Metadata headers, Runnable onRefusal) {
        ClientChannel client = channel.attr(KEY).get();
        if (client == null) {
            return Ticket.UNSCHEDULED;
        }
        Ticket ticket = client.scheduler.openCall(client.nameFor(headers), channel,
                () -> client.later(onRefusal));
        ticket.hold(CALL_BYTES + heapBytes(headers));
        return ticket;
    }

    /* Header compression lets a few bytes on the wire stand for many fields. */
    private static long heapBytes(Metadata headers) {
        byte[][] namesAndValues = InternalMetadata.serialize(headers);
        long bytes = 0;
        for (int i = 0; namesAndValues != null && i < namesAndValues.length; i++) {
            bytes += ARRAY_BYTES + namesAndValues[i].length;
        }
        return bytes;
    }

    private ClientName nameFor(Metadata headers) {
        if (!users.hasUsers()) {
            return name;
        }
        Credential credential = Credential.of(headers, Optional.ofNullable(commonName));
        if (lastUser == null || !lastUser.credential.equals(credential)) {
            lastUser = users.user(credential)
                    .map(user -> new Proven(credential, new ClientName(ClientName.Kind.USER, user)))
                    .orElse(null);
        }
        return lastUser == null ? name : lastUser.user;
    }

    private void readCertificate(SslHandler tls) {
        commonName = verifiedName(tls.engine().getSession()).orElse(null);
        if (commonName != null) {
            name = new ClientName(ClientName.Kind.CERTIFICATE, commonName);
        }
        count(CONNECTION_BYTES + TLS_BYTES);
    }

    private static Optional<String> verifiedName(SSLSession session) {
        try {
            return CertificateNames.commonName((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    private void count(int bytes) {
        own.close();
        own = scheduler.openConnection(name, channel, () -> later(() -> {
            var _ = channel.close();
        }));
        own.hold(bytes);
    }

    /* Any thread. */
    private void later(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException _) {
            // The loop has closed its connections.
        }
    }
}
