// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.TlsConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An etcd-compatible cluster in this process, for tests. It has complete server members on ports of
 * the loopback address, with their data in a temporary folder. Any etcd client can connect to
 * {@link #endpoints}.
 *
 * <p>Members can be stopped, started, and disconnected from each other. A {@link #partition} only
 * cuts the members' own traffic; clients still reach every running member. Thread-safe.
 */
public final class EtcdCluster implements AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);
    private static final long LOOK_AGAIN_NANOS = Duration.ofMillis(2).toNanos();

    private final List<EtcdMember> members = new ArrayList<>();
    private final Links links = new Links();
    private final Path folder;
    /** Null without {@link Builder#mutualTls}. */
    private final @Nullable TestCa ca;

    /** Builds a cluster. For one thread. */
    public static final class Builder {
        private static final int MEMBERS_MAX = 7;

        private int members = 1;
        private UnaryOperator<ServerConfig.Builder> options = UnaryOperator.identity();
        private boolean isMutualTls;

        private Builder() {}

        /**
         * The number of members; default: 1.
         *
         * @throws IllegalArgumentException if {@code count} is not from 1 to 7
         */
        public Builder members(int count) {
            if (count < 1 || count > MEMBERS_MAX) {
                throw new IllegalArgumentException(
                        "the member count is " + count + ", must be between 1 and " + MEMBERS_MAX);
            }
            members = count;
            return this;
        }

        /**
         * Additional options for each member. The cluster sets the URLs, names and folders. If the options turn on TLS for clients or
         * peers, those URLs have https, and the certificates must be valid for 127.0.0.1.
         */
        public Builder options(UnaryOperator<ServerConfig.Builder> more) {
            options = more;
            return this;
        }

        /**
         * Turns on mutual TLS for clients and peers, with certificates from a new CA. A client then needs a
         * {@link EtcdCluster#clientCertificate()}.
         */
        public Builder mutualTls() {
            isMutualTls = true;
            return this;
        }

        /**
         * Starts the cluster, and waits until every member serves requests.
         *
         * @throws IOException if the temporary folder cannot be created
         * @throws StartException if a member cannot start
         */
        public EtcdCluster start() throws IOException, StartException {
            EtcdCluster cluster = new EtcdCluster(this);
            try {
                cluster.startAll();
                cluster.awaitReady();
            } catch (StartException | RuntimeException failed) {
                cluster.close();
                throw failed;
            }
            return cluster;
        }
    }

    private EtcdCluster(Builder wanted) throws IOException, StartException {
        folder = Files.createTempDirectory("jangada-testkit");
        try {
            ca = wanted.isMutualTls ? new TestCa(folder.resolve("tls")) : null;
            MemberConfigs
                    .of(wanted.members, folder, ca == null ? TlsConfig.PLAIN : ca.forMembers(),
                            wanted.options)
                    .forEach(config -> members.add(new EtcdMember(links, config)));
        } catch (ConfigException refused) {
            throw new StartException(String.valueOf(refused.getMessage()), refused);
        } finally {
            if (members.isEmpty()) {
                MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        }
    }

    /**
     * Starts a cluster of {@code members} members, as {@link Builder#start} does.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 7
     */
    public static EtcdCluster of(int members) throws IOException, StartException {
        return builder().members(members).start();
    }

    /** Returns a builder. */
    public static Builder builder() {
        return new Builder();
    }

    /** All members in the order of their names, including stopped ones. */
    public List<EtcdMember> members() {
        return List.copyOf(members);
    }

    /** The client URLs of all members. */
    public List<URI> endpoints() {
        return members.stream().map(EtcdMember::endpoint).toList();
    }

    /**
     * The {@link #endpoints}, separated by commas. For another process on this machine, as
     * {@code ETCDCTL_ENDPOINTS} or {@code --endpoints}.
     */
    public String address() {
        return endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
    }

    /**
     * Creates a certificate that lets a client connect, but names no user. With authentication, the client logs in with a password.
     *
     * @throws IllegalStateException without {@link Builder#mutualTls}
     */
    public ClientCertificate clientCertificate() {
        return clientCertificate("");
    }

    /**
     * Creates a certificate with the common name {@code user}. With authentication, its client acts as that user, without a password.
     *
     * @throws IllegalStateException without {@link Builder#mutualTls}
     */
    public ClientCertificate clientCertificate(String user) {
        if (ca == null) {
            throw new IllegalStateException(
                    "this cluster has no CA: start it with EtcdCluster.builder().mutualTls()");
        }
        try {
            return ca.issue(user);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write a certificate into " + folder, failed);
        }
    }

    /**
     * Advances the time of all leases by {@code span}. Leases that expire by this end within a
     * second, unless their clients renew them before. Nothing else is affected.
     *
     * @throws IllegalArgumentException if {@code span} is negative
     * @throws IllegalStateException if there is no leader after 30 s
     */
    public void passLeaseTime(Duration span) {
        if (span.isNegative()) {
            throw new IllegalArgumentException(
                    "the time by which to advance the leases is " + span
                            + ", must not be negative");
        }
        leader().advanceLeases(span);
    }

    /** Starts all stopped members, side by side; see {@link EtcdMember#start}. */
    public void startAll() throws StartException {
        List<CompletableFuture<Void>> starts = members.stream().map(EtcdCluster::beginStart)
                .toList();
        starts.forEach(start -> start.exceptionally(_ -> null).join());
        for (CompletableFuture<Void> start : starts) {
            if (start.isCompletedExceptionally()) {
                switch (start.exceptionNow()) {
                    case StartException refused -> throw refused;
                    case RuntimeException mistake -> throw mistake;
                    case Throwable other -> throw new IllegalStateException(other);
                }
            }
        }
    }

    private static CompletableFuture<Void> beginStart(EtcdMember member) {
        return CompletableFuture.runAsync(() -> {
            try {
                member.start();
            } catch (StartException refused) {
                throw new CompletionException(refused);
            }
        }, task -> new Thread(task, "testkit-start-" + member.name()).start());
    }

    /**
     * Waits until every running member serves requests and votes. A test may then stop a minority.
     *
     * @throws StartException if a member stops before that
     * @throws IllegalStateException if that takes more than 30 s
     */
    public void awaitReady() throws StartException {
        for (EtcdMember member : members) {
            CompletableFuture<Void> ready = member.ready();
            if (ready != null) {
                awaitReady(member, ready);
            }
        }
    }

    private static void awaitReady(EtcdMember member, CompletableFuture<Void> ready)
            throws StartException {
        try {
            ready.get(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException stopped) {
            throw new StartException(member + " stopped: "
                    + stopped.getMessage(), stopped);
        } catch (TimeoutException late) {
            throw new IllegalStateException(
                    member + " did not become ready within " + WAIT_MAX
                            + "; check that a majority of the members is running and connected",
                    late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    /**
     * The leader that is connected to a majority. Waits until there is one.
     *
     * @throws IllegalStateException if there is none after 30 s
     */
    public EtcdMember leader() {
        long endNanos = System.nanoTime() + WAIT_MAX.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            Optional<EtcdMember> leader = followed();
            if (leader.isPresent()) {
                return leader.get();
            }
            LockSupport.parkNanos(LOOK_AGAIN_NANOS);
        }
        throw new IllegalStateException("no leader after " + WAIT_MAX
                + "; check that a majority of the members is running and connected");
    }

    private Optional<EtcdMember> followed() {
        List<RaftStatus> answers = members.stream().map(EtcdMember::status)
                .flatMap(Optional::stream).toList();
        return members.stream().filter(EtcdMember::isRunning).filter(member -> answers.stream()
                .filter(answer -> isLed(answer, member))
                .collect(Collectors.groupingBy(RaftStatus::term, Collectors.counting()))
                .values().stream().anyMatch(followers -> followers > members.size() / 2))
                .findFirst();
    }

    private boolean isLed(RaftStatus answer, EtcdMember leader) {
        long id = answer.memberId();
        return answer.leader() == leader.id() && !links.isCut(leader.id(), id)
                && !links.isCut(id, leader.id());
    }

    /**
     * Disconnects {@code some} from all other members, in both directions, until {@link #heal}.
     * They stay connected with each other. Messages that are on their way between the two sides are
     * lost.
     *
     * @throws IllegalArgumentException if one is not a member of this cluster
     */
    public void partition(EtcdMember... some) {
        for (EtcdMember one : some) {
            if (!members.contains(one)) {
                throw new IllegalArgumentException(one + " is not a member of this cluster");
            }
        }
        Set<Long> inside = Arrays.stream(some).map(EtcdMember::id).collect(Collectors.toSet());
        links.cut(inside, members.stream().map(EtcdMember::id)
                .filter(Predicate.not(inside::contains)).toList());
    }

    /** Ends all partitions. */
    public void heal() {
        links.heal();
    }

    /** Stops all members and deletes their data. Idempotent. */
    @Override
    public void close() {
        members.parallelStream().forEach(EtcdMember::close);
        try {
            if (Files.exists(folder)) {
                MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException left) {
            throw new UncheckedIOException("cannot delete " + folder, left);
        }
    }
}
