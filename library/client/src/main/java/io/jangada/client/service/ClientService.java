// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.Arguments;
import io.jangada.client.internal.Frames;
import io.jangada.client.internal.IoThreads;
import io.jangada.network.HostPort;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TlsContexts;
import io.jangada.network.tls.TlsManagers;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.ResultCodec;
import io.jangada.raftnode.Schema;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.internal.GroupInternals;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the groups of a host to each {@code RaftClient}, on a port of its own. Open one on every host, and {@linkplain #serve add} each
 * group after its start. Without a {@link ClientHook}, a client that can connect may call and read all these groups. Thread-safe.
 */
public final class ClientService implements AutoCloseable {
    private static final ClientHook ADMIT_ALL = command -> Admission.propose(command.body(),
            command.version());

    private final IoThreads threads;
    private final ServedGroups groups;
    private final HostPort address;

    private ClientService(IoThreads threads, ServedGroups groups, HostPort address) {
        this.threads = threads;
        this.groups = groups;
        this.address = address;
    }

    /**
     * A service for the groups of {@code host}.
     *
     * @param listen a TCP address; the port 0 means any free port
     */
    public static Builder builder(RaftHost host, HostPort listen) {
        return new Builder(requireNonNull(host, "host"), Arguments.tcp(listen));
    }

    /**
     * Serves a group until it stops on this host, or until {@link #withdraw}. Replaces an earlier group with the same number. Opens the host
     * if that is only prepared.
     *
     * @param node a group whose state machine has sessions, in memory or on disk
     * @param results encodes the results of commands; the service's thread may call it too
     * @param queries answers a query from the group's state. It runs as in {@link RaftNode#read(Consistency, java.util.function.Supplier)},
     *     so it needs no lock, and should be short. If it throws, the client gets the exception's text, and the group goes on
     * @throws IllegalArgumentException if {@code node} belongs to another host
     */
    public <R> void serve(RaftNode<SessionAnswer<R>> node, ResultCodec<R> results,
            Function<Bytes, Bytes> queries) {
        serve(node, results, queries, ADMIT_ALL);
    }

    /** Like {@link #serve(RaftNode, ResultCodec, Function)}, but {@code hook} sees each command and query first. */
    public <R> void serve(RaftNode<SessionAnswer<R>> node, ResultCodec<R> results,
            Function<Bytes, Bytes> queries, ClientHook hook) {
        groups.add(new ServedGroup<>(requireNonNull(node, "node"),
                requireNonNull(results, "results"), requireNonNull(queries, "queries"),
                requireNonNull(hook, "hook"), threads.loop()));
    }

    /**
     * Like {@link #serve(RaftNode, ResultCodec, Function)}, for the clients of {@code RaftClient.group}.
     *
     * @param schema the one that the node's {@code SessionStateMachine} has
     * @throws IllegalArgumentException if the state machine has another schema or none, or {@code node} belongs to another host
     */
    public <R, Q, A> void serve(RaftNode<SessionAnswer<R>> node, Schema<?, R, Q, A> schema,
            Function<Q, A> queries) {
        serve(node, schema, queries, ADMIT_ALL);
    }

    /** Like {@link #serve(RaftNode, Schema, Function)}, but {@code hook} sees the bytes of each command and query first. */
    public <R, Q, A> void serve(RaftNode<SessionAnswer<R>> node, Schema<?, R, Q, A> schema,
            Function<Q, A> queries, ClientHook hook) {
        requireNonNull(queries, "queries");
        GroupInternals.sessions(node).requireSchema(schema);
        serve(node, schema.results(),
                query -> schema.answers().encode(queries.apply(schema.queries().decode(query))),
                hook);
    }

    /** Stops serving {@code group}, if it is served. Open requests go on; clients send further ones to other hosts. */
    public void withdraw(long group) {
        groups.remove(group);
    }

    /** The address at which the service listens, with the actual port. */
    public HostPort address() {
        return address;
    }

    /** Closes the port and all connections, but not the host. Clients repeat their open requests elsewhere. Waits at most 5 s. Idempotent. */
    @Override
    public void close() {
        threads.close();
    }

    /** The settings of a service. Belongs to one thread. */
    public static final class Builder {
        private final RaftHost host;
        private final HostPort listen;
        private @Nullable Tls tls;
        private boolean demandsCertificates;
        private @Nullable AdminAccess admin;
        private @Nullable Function<Member, HostPort> addresses;
        private int messageBytesMax = 1 << 20;
        private int connectionsMax = 1_024;
        private int openCallsMax = 16_384;

        private interface Tls {
            TlsContexts open(Executor blocking) throws IOException;
        }

        private Builder(RaftHost host, HostPort listen) {
            this.host = host;
            this.listen = listen;
        }

        /**
         * Tells at which address clients reach the service of a member. By default, that is the name in the member's first address, with the
         * port at which this service was told to listen. The service's thread calls the function, which must not block, and may keep its
         * result until the group's members change. If the function throws, clients do not learn of that member.
         */
        public Builder addresses(Function<Member, HostPort> value) {
            addresses = requireNonNull(value, "addresses");
            return this;
        }

        /** Accepts only TLS; by default, only plain TCP. With {@link PeerTls#mutual}, each client needs a certificate. */
        public Builder tls(PeerTls value) {
            demandsCertificates = requireNonNull(value, "tls").trust().provesDialers();
            tls = blocking -> TlsContexts.open(value, blocking, InstantSource.system());
            return this;
        }

        /** Like {@link #tls}, with Java's key stores or key managers. Each client needs a certificate. The later of the two calls counts. */
        public Builder mutualTls(TlsManagers value) {
            requireNonNull(value, "mutualTls");
            demandsCertificates = true;
            tls = blocking -> TlsContexts.open(value, blocking);
            return this;
        }

        /** Lets these callers administer all groups of the host, with an {@code AdminClient} or {@code jangada groups}; by default, nobody. */
        public Builder admin(AdminAccess value) {
            admin = requireNonNull(value, "admin");
            return this;
        }

        /** The longest command, query or result; by default 1 MiB, at most 64 MiB. Use the same value on all hosts. */
        public Builder messageBytesMax(int value) {
            messageBytesMax = Arguments.within("messageBytesMax", value, 1,
                    Frames.MESSAGE_BYTES_MAX);
            return this;
        }

        /** The greatest number of connections; by default 1,024. The service closes further ones at once. */
        public Builder connectionsMax(int value) {
            connectionsMax = Arguments.within("connectionsMax", value, 1, Integer.MAX_VALUE);
            return this;
        }

        /** The greatest number of open calls and reads of one connection; by default 16,384. The client must repeat further ones. */
        public Builder openCallsMax(int value) {
            openCallsMax = Arguments.within("openCallsMax", value, 1, Integer.MAX_VALUE);
            return this;
        }

        /**
         * Begins to listen. Blocks.
         *
         * @throws IOException if the address is unknown or in use, or a file for TLS is missing or invalid
         * @throws IllegalArgumentException if {@link #admin} names certificates, but {@link #tls} demands none
         */
        public ClientService open() throws IOException {
            if (admin != null && admin.needsCertificates()
                    && !demandsCertificates) {
                throw new IllegalArgumentException(
                        "AdminAccess.certificates needs client certificates, but the service does not require them:"
                                + " call tls with PeerTls.mutual");
            }
            ServiceSettings settings = new ServiceSettings(host.clusterId(), host.memberId(),
                    tls != null,
                    messageBytesMax, connectionsMax, openCallsMax);
            IoThreads threads = new IoThreads("client-service");
            try {
                Warnings warnings = new Warnings();
                KnownHosts known = new KnownHosts(host,
                        addresses != null ? addresses : this::atSamePort,
                        warnings);
                ServedGroups groups = new ServedGroups(settings, known);
                TlsContexts contexts = tls == null
                        ? null
                        : tls.open(threads.blocking());
                ServicePort port = new ServicePort(
                        new ServiceParts(settings, threads, groups,
                                new Administration(host, admin, known, warnings,
                                        threads.blocking()),
                                warnings),
                        contexts);
                return new ClientService(threads, groups, port.listen(listen));
            } catch (IOException | RuntimeException e) {
                threads.close();
                throw e;
            }
        }

        private HostPort atSamePort(Member member) {
            if (member.addresses().isEmpty() || listen.port() == 0) {
                throw new IllegalStateException(
                        "cannot determine the member's client address: either the member has no peer address, or"
                                + " this service listens on port 0. Set the client addresses with"
                                + " ClientService.Builder.addresses");
            }
            return new HostPort(member.addresses().getFirst().host(), listen.port());
        }
    }
}
